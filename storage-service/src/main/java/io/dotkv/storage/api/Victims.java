package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import java.util.List;
import java.util.SortedMap;

/**
 * The keys that a storage has chosen for eviction. The choice ends with the next one.
 *
 * @param isBusy whether the storage is in the middle of its work, and is to be asked again at once
 * @param sizes by database, the bytes in the chosen partitions at the last measurement, less those evicted since
 */
public record Victims(List<Victim> keys, boolean isBusy, SortedMap<Integer, Long> sizes) {

    /** A key, and its {@linkplain #versionOf version} when it was chosen. */
    public record Victim(Key key, Bytes version) {}

    /** The version of a key with these live leaves. Each change writes, removes or renews a leaf. */
    public static Bytes versionOf(List<Leaf> live) {
        ByteWriter writer = new ByteWriter(16 * live.size());
        for (Leaf leaf : live) {
            Encoding.writeDot(writer, leaf.dot());
            Encoding.writeDot(
                    writer, leaf.renewal() == null ? leaf.dot() : leaf.renewal().dot());
        }
        return Element.digestOf(Bytes.wrap(writer.toByteArray()));
    }
}
