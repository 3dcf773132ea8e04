package io.dotkv.replication.backup.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.replication.backup.SavedRows;
import io.dotkv.replication.route.KeyText;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.wire.AlgebraCodec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Tells without a cluster whether {@code RestoreRows} takes a row that is sent alone. */
public final class RestorableRows {
    /** The limits of a request, less what it has beside the row. */
    private static final int MAX_BYTES = (64 << 20) - (64 << 10);

    private static final int MAX_FIELDS = 499_900;

    private RestorableRows() {}

    /** Describes the row of an encoded message, if a node would refuse it. */
    public static Optional<String> refusalOf(byte[] encoded) {
        // A row can have 64 MiB, so its contents are not copied.
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(encoded).newCodedInput();
        in.enableAliasing(true);
        try {
            return refusalOf(BackupRow.parseFrom(in));
        } catch (IOException e) {
            return Optional.of("a row that is not valid (" + e.getMessage() + ")");
        }
    }

    private static Optional<String> refusalOf(BackupRow message) {
        try {
            KeyedRow keyed = decode(message);
            // A field has at least two bytes.
            if (message.getSerializedSize() > MAX_BYTES
                    || (message.getSerializedSize() > 2 * MAX_FIELDS && fieldsOf(message) > MAX_FIELDS)) {
                return Optional.of("the key " + KeyText.of(keyed.key()) + ", which is too large for a request");
            } else if (SavedRows.isGroup(keyed.key())) {
                var _ = Proposal.newest(List.of(keyed.row()));
            } else {
                SavedRows.check(keyed);
            }
            return Optional.empty();
        } catch (MalformedException | IllegalArgumentException e) {
            return Optional.of("a row that is not valid (" + e.getMessage() + ")");
        }
    }

    static KeyedRow decode(BackupRow message) throws MalformedException {
        if (message.getAbridged()) {
            throw new MalformedException("a row is abridged");
        }
        return new KeyedRow(
                new Key(AlgebraCodec.decode(message.getKey())),
                new Row(AlgebraCodec.decodeLeaves(message.getLeavesList()), DotSet.EMPTY));
    }

    private static long fieldsOf(Object value) {
        if (value instanceof List<?> repeated) {
            return repeated.stream().mapToLong(RestorableRows::fieldsOf).sum();
        }
        return value instanceof Message message
                ? 1 + fieldsOf(List.copyOf(message.getAllFields().values()))
                : 1;
    }
}
