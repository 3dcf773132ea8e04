package io.dotkv.storage.api.strict;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;

/**
 * The names of pages. A page is a group without keys that holds chosen receipts of another group, in the same
 * partition. Its name is a hash of that group's row, and a number. {@code
 * docs/internals/decisions/0050-receipts-in-pages.md} has the protocol.
 */
public final class ReceiptPages {
    private static final int HASH_BYTES = 16;

    private ReceiptPages() {}

    /** What the rows of all pages of a group begin with. */
    public static Bytes prefixOf(Key group) {
        byte[] hash = Hashing.sha256().hashBytes(group.bytes().array()).asBytes();
        return KeySpace.RECEIPTS.prefix().concat(Bytes.wrap(Arrays.copyOf(hash, HASH_BYTES)));
    }

    /** The row of a new page: the first from a random number on that lies in the partition of the group. */
    public static Key newRow(Key group, long random, Function<Key, PartitionId> partitionOf) {
        Bytes prefix = prefixOf(group);
        PartitionId partition = partitionOf.apply(group);
        for (long number = random; ; number++) {
            Key row = new Key(prefix.concat(Bytes.wrap(Longs.toByteArray(number))));
            if (partitionOf.apply(row).equals(partition)) {
                return row;
            }
        }
    }

    /** Whether a row is that of a page. */
    public static boolean isPage(Key row) {
        Bytes prefix = KeySpace.RECEIPTS.prefix();
        return row.bytes().startsWith(prefix) && row.bytes().length() == prefix.length() + HASH_BYTES + Long.BYTES;
    }

    /** A hash of an id and its group, given the row of one of the group's pages or their prefix. */
    public static long hash(Bytes page, TransactionId id) {
        return ByteBuffer.wrap(page.array()).getLong(KeySpace.RECEIPTS.prefix().length()) ^ id.client();
    }
}
