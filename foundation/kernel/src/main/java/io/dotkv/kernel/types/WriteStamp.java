package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * Names a write inside a payload, so that it outlives the dot of the leaf and a restore. Stamps are ordered as the
 * leaves of their writes are.
 */
public record WriteStamp(HybridTime time, Actor actor) implements Comparable<WriteStamp> {
    static WriteStamp of(Leaf leaf) {
        return new WriteStamp(leaf.time(), leaf.dot().actor());
    }

    /** This stamp, with a later time if it is not above the other. */
    WriteStamp above(@Nullable WriteStamp other) {
        return other == null ? this : new WriteStamp(time.above(other.time), actor);
    }

    @Override
    public int compareTo(WriteStamp other) {
        int order = time.compareTo(other.time);
        return order != 0 ? order : actor.compareTo(other.actor);
    }

    void write(ByteWriter writer) {
        writer.writeLong(time.packed());
        Encoding.writeActor(writer, actor);
    }

    static WriteStamp read(ByteReader reader) throws MalformedException {
        return new WriteStamp(new HybridTime(reader.readLong()), Encoding.readActor(reader));
    }
}
