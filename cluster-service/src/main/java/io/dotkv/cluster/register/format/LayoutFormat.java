package io.dotkv.cluster.register.format;

import static io.dotkv.cluster.register.format.RegisterFields.readMap;
import static io.dotkv.cluster.register.format.RegisterFields.readNumber;
import static io.dotkv.cluster.register.format.RegisterFields.writeMap;

import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/**
 * The compact binary encoding of the layout, as a part of the register's state.
 *
 * <pre>
 * layout    varint version, byte log2 of the partitions, per partition: placement
 * placement byte with the number of current replicas, the phase in bits 4 and 5, 64 when there are former ones, and
 *           128 when the version is not 1; then: varint version;
 *           the numbers as varints; when it moves: varint count, the numbers of the next replicas;
 *           when there are former ones: varint count, per former one: varint number, varint boot
 * </pre>
 */
final class LayoutFormat {
    private static final int MAX_LOG_PARTITIONS = 16;

    /** By number in the encoding. */
    private static final List<Phase> PHASES = List.of(Phase.STABLE, Phase.JOINING, Phase.LEAVING, Phase.RETURNING);

    private static final int PHASE_SHIFT = 4;
    private static final int HAS_FORMER = 64;
    private static final int HAS_VERSION = 128;

    private LayoutFormat() {}

    static void write(ByteWriter writer, NumberedLayout layout) {
        writer.writeVarint(layout.version());
        writer.writeByte(Integer.numberOfTrailingZeros(layout.partitions()));
        for (int partition = 0; partition < layout.partitions(); partition++) {
            writePlacement(writer, layout.placementOf(partition));
        }
    }

    private static void writePlacement(ByteWriter writer, Placement placement) {
        int former = placement.former().isEmpty() ? 0 : HAS_FORMER;
        int version = placement.version() == 1 ? 0 : HAS_VERSION;
        writer.writeByte(
                placement.current().length | PHASES.indexOf(placement.phase()) << PHASE_SHIFT | former | version);
        if (version != 0) {
            writer.writeVarint(placement.version());
        }
        for (int number : placement.current()) {
            writer.writeVarint(number);
        }
        if (placement.isMoving()) {
            writer.writeVarint(placement.next().length);
            for (int number : placement.next()) {
                writer.writeVarint(number);
            }
        }
        if (former != 0) {
            writeMap(writer, placement.former(), RegisterFields::writeNumber, RegisterFields::writeNumber);
        }
    }

    /** A partition is to have as many replicas as the one that has most, unless something else is said. */
    static NumberedLayout read(ByteReader reader) throws MalformedException {
        long version = reader.readVarint();
        Placement[] placements = new Placement[1 << reader.readSize(MAX_LOG_PARTITIONS)];
        int most = 1;
        for (int partition = 0; partition < placements.length; partition++) {
            placements[partition] = readPlacement(reader);
            most = Math.max(most, placements[partition].current().length);
        }
        return new NumberedLayout(version, most, placements);
    }

    private static Placement readPlacement(ByteReader reader) throws MalformedException {
        int header = reader.readByte();
        int phase = header >> PHASE_SHIFT & 3;

        long version = (header & HAS_VERSION) == 0 ? 1 : reader.readVarint();
        int[] current = readNumbers(reader, header & (1 << PHASE_SHIFT) - 1);
        int[] next = phase == 0 ? current : readNumbers(reader, reader.readSize(Formation.MAX_REPLICAS));
        SortedMap<Integer, Integer> former = (header & HAS_FORMER) == 0
                ? Collections.emptySortedMap()
                : readMap(reader, RegisterFields::readNumber, RegisterFields::readNumber);
        return new Placement(version, PHASES.get(phase), current, next, former);
    }

    private static int[] readNumbers(ByteReader reader, int count) throws MalformedException {
        int[] numbers = new int[count];
        for (int index = 0; index < count; index++) {
            numbers[index] = readNumber(reader);
        }
        return numbers;
    }
}
