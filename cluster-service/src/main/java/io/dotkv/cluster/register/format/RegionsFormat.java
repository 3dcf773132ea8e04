package io.dotkv.cluster.register.format;

import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.TreeSet;

/**
 * The encoding of the regions.
 *
 * <pre>
 * regions  varint members, per member: varint number, text region;
 *          varint counts, per count: text region, varint replicas;
 *          varint regions that were given up, per region: text name
 * </pre>
 */
public final class RegionsFormat {
    private RegionsFormat() {}

    public static void write(ByteWriter writer, Regions regions) {
        RegisterFields.writeMap(writer, regions.byNode(), RegisterFields::writeNumber, RegisterFields::writeText);
        RegisterFields.writeList(writer, regions.replicas().counts(), (to, count) -> {
            RegisterFields.writeText(to, count.region());
            to.writeVarint(count.replicas());
        });
        RegisterFields.writeList(writer, regions.givenUp(), RegisterFields::writeText);
    }

    public static Regions read(ByteReader reader) throws MalformedException {
        return new Regions(
                RegisterFields.readMap(reader, RegisterFields::readNumber, RegionsFormat::readName),
                new RegionReplicas(RegisterFields.readList(
                        reader,
                        PartitionId.MAX_REPLICAS,
                        from -> new RegionReplicas.Count(readName(from), RegisterFields.readNumber(from)))),
                new TreeSet<>(RegisterFields.readList(reader, reader.remaining(), RegionsFormat::readName)));
    }

    private static String readName(ByteReader reader) throws MalformedException {
        return RegisterFields.readText(reader, Regions.MAX_NAME_LENGTH);
    }
}
