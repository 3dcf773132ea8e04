package io.dotkv.cluster.register.format;

import static io.dotkv.cluster.register.format.RegisterFields.readFlag;
import static io.dotkv.cluster.register.format.RegisterFields.readList;
import static io.dotkv.cluster.register.format.RegisterFields.readMap;
import static io.dotkv.cluster.register.format.RegisterFields.readNumber;
import static io.dotkv.cluster.register.format.RegisterFields.writeFlag;
import static io.dotkv.cluster.register.format.RegisterFields.writeMap;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.SortedMap;
import java.util.TreeMap;

/** The encoding of the retirements in a state, as {@link RegisterFormat} lays it out. */
final class RetirementFormat {
    private RetirementFormat() {}

    /** Retirements with the ends of all partitions of the node, also of those that have no dots of it. */
    static Retirements withAllEnds(Retirements retirements, NumberedLayout layout) {
        Retirements complete = retirements;
        for (Retirement pending : retirements.pending().values()) {
            complete = complete.with(pending.within(layout.which(placement -> placement.hasEventsOf(pending.node()))));
        }
        return complete;
    }

    static Retirements readRetirements(ByteReader reader) throws MalformedException {
        SortedMap<Integer, Integer> floors = readMap(reader, RegisterFields::readNumber, RegisterFields::readNumber);
        SortedMap<Integer, Retirement> pending = new TreeMap<>();
        for (Retirement retirement : readList(reader, reader.remaining(), RetirementFormat::readRetirement)) {
            if (pending.put(retirement.node(), retirement) != null) {
                throw new MalformedException("two retirements of node number " + retirement.node());
            }
        }
        return new Retirements(0, floors, pending);
    }

    static void writeRetirement(ByteWriter writer, Retirement retirement, long layout) {
        writer.writeVarint(retirement.first().node());
        writer.writeVarint(retirement.first().boot());
        writer.writeLong(retirement.attempt());
        writer.writeVarint(layout);
        writeFlag(writer, retirement.isCommitted());
        writeMap(
                writer,
                retirement.ends(),
                (to, partition) -> to.writeVarint(partition.number()),
                Encoding::writeDotSet);
    }

    private static Retirement readRetirement(ByteReader reader) throws MalformedException {
        Actor first = new Actor(readNumber(reader), readNumber(reader));
        long attempt = reader.readLong();
        reader.readVarint();
        Retirement.State state = readFlag(reader) ? Retirement.State.COMMITTED : Retirement.State.OPEN;
        return new Retirement(
                first,
                attempt,
                state,
                readMap(reader, each -> new PartitionId(readNumber(each)), Encoding::readDotSet));
    }
}
