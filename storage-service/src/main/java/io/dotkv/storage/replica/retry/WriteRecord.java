package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The record of a write with a request id at one replica.
 *
 * <pre>
 * record  varint layout, bytes key, varint tries; for each: its first dot, varint further events, and then
 *         in layout 102 byte 0, or byte 1 and its facts; in the layouts 100 and 101 a dot set
 * </pre>
 *
 * @param key of the write; empty if it is omitted
 * @param tries one for each actor that has run the write
 */
public record WriteRecord(Bytes key, List<Try> tries) {
    static final WriteRecord NONE = new WriteRecord(Bytes.EMPTY, List.of());

    private static final int LAYOUT = 102;

    /** The formats 4 and 5 have these two layouts. Records of any other layout are read as unknown. */
    private static final int FIRST_OLD_LAYOUT = 100;

    private static final int SHORT_KEY_BYTES = 64;

    public WriteRecord {
        tries = List.copyOf(tries);
    }

    /**
     * The consecutive events of one attempt, one for each step.
     *
     * @param facts null if a node of format 5 or earlier has run the attempt or passed it on, or its first event is
     *     still to come
     */
    public record Try(
            Actor actor, long first, long last, @Nullable AttemptFacts facts) {
        int length() {
            return (int) (last - first + 1);
        }

        public Dot dot(int step) {
            return new Dot(actor, first + step);
        }

        public List<Dot> dots() {
            List<Dot> dots = new ArrayList<>(length());
            for (int step = 0; step < length(); step++) {
                dots.add(dot(step));
            }
            return dots;
        }

        private boolean has(Dot dot) {
            return actor.equals(dot.actor()) && first <= dot.counter() && dot.counter() <= last;
        }

        /** Facts belong to the first event. */
        private Try with(long counter, @Nullable AttemptFacts told) {
            boolean takesTold = counter < first || (counter == first && facts == null);
            return new Try(actor, Math.min(first, counter), Math.max(last, counter), takesTold ? told : facts);
        }
    }

    public boolean hasAll(List<Dot> dots) {
        return dots.stream().allMatch(dot -> tries.stream().anyMatch(each -> each.has(dot)));
    }

    /**
     * With one event more. An actor gives one name one run of events.
     *
     * @param facts those of the attempt that begins with this event, if one does
     */
    WriteRecord with(Dot dot, @Nullable AttemptFacts facts) {
        List<Try> more = new ArrayList<>(tries);
        for (int index = 0; index < more.size(); index++) {
            if (more.get(index).actor.equals(dot.actor())) {
                more.set(index, more.get(index).with(dot.counter(), facts));
                return new WriteRecord(key, more);
            }
        }
        more.add(new Try(dot.actor(), dot.counter(), dot.counter(), facts));
        return new WriteRecord(key, more);
    }

    /**
     * The record as a node stores it. The key only serves to settle a second try that comes without its row. The node
     * that took the first try can always do that, so the others omit a long key.
     */
    WriteRecord storedAt(int node) {
        boolean omits = key.length() > SHORT_KEY_BYTES
                && tries.size() == 1
                && tries.getFirst().actor.node() != node;
        return omits ? new WriteRecord(Bytes.EMPTY, tries) : this;
    }

    byte[] encode() {
        ByteWriter writer = new ByteWriter(key.length() + 40);
        writer.writeVarint(LAYOUT);
        writer.writeBytes(key);
        writer.writeVarint(tries.size());
        for (Try each : tries) {
            Encoding.writeDot(writer, each.dot(0));
            writer.writeVarint(each.last - each.first);
            writer.writeByte(each.facts == null ? 0 : 1);
            if (each.facts != null) {
                AttemptEncoding.write(writer, each.facts);
            }
        }
        return writer.toByteArray();
    }

    static WriteRecord decode(byte[] encoded) throws MalformedException {
        ByteReader reader = new ByteReader(encoded);
        long layout = reader.readVarint();
        if (layout < FIRST_OLD_LAYOUT || layout > LAYOUT) {
            return NONE;
        }
        Bytes key = reader.readBytes();
        List<Try> tries = new ArrayList<>();
        for (long left = reader.readVarint(); left > 0; left--) {
            Dot first = Encoding.readDot(reader);
            int further = reader.readSize((int) Math.min(Integer.MAX_VALUE - 1, Long.MAX_VALUE - 1 - first.counter()));
            AttemptFacts facts = null;
            if (layout != LAYOUT) {
                Encoding.readDotSet(reader);
            } else if (reader.readSize(1) == 1) {
                facts = AttemptEncoding.read(reader);
            }
            tries.add(new Try(first.actor(), first.counter(), first.counter() + further, facts));
        }
        // In an old layout, such a record notes the reset of a counter, and belongs to no request.
        boolean isOfReset = layout != LAYOUT && key.isEmpty() && reader.remaining() == 0;
        return isOfReset ? NONE : new WriteRecord(key, tries);
    }
}
