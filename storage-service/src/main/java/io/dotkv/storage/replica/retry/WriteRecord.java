package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Addition;
import java.util.ArrayList;
import java.util.List;

/**
 * The record of a write with a request id at one replica.
 *
 * @param key of the write; empty if it is omitted, and in the record of a counter's reset
 * @param tries the events that the write got, a run for each actor that it was given to; more than one when tries were
 *     taken for different writes
 * @param additions what its own try added to counters and has not given back
 * @param epoch under which the additions were noted; see {@link WriteIdTable#distrustAdditions}
 * @param areTriesKept whether all replicas {@linkplain io.dotkv.storage.replica.store.KeptAttempts keep} each try
 *     while another lives. Only a node that took a try knows that
 */
public record WriteRecord(Bytes key, List<Try> tries, List<Addition> additions, int epoch, boolean areTriesKept) {
    static final WriteRecord NONE = new WriteRecord(Bytes.EMPTY, List.of(), List.of(), 0, false);

    /**
     * Begins what is encoded. Records of before began with 0 or the number of their tries and told less: they are read
     * as unknown.
     */
    private static final int LAYOUT = 100;

    /** The same layout, of a record whose tries are kept. */
    private static final int LAYOUT_OF_KEPT = 101;

    private static final int SHORT_KEY_BYTES = 64;

    /** Stands for the epoch in a record whose key is omitted, which has no additions. Format 4 can read that. */
    private static final int KEY_OMITTED = Integer.MAX_VALUE;

    public WriteRecord {
        tries = List.copyOf(tries);
        additions = List.copyOf(additions);
    }

    /**
     * The consecutive events of one try, one for each step.
     *
     * @param past all that it may have replaced, and itself; empty when that is not known here
     */
    public record Try(Actor actor, long first, long last, DotSet past) {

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
    }

    boolean has(Dot dot) {
        for (Try each : tries) {
            if (each.has(dot)) {
                return true;
            }
        }
        return false;
    }

    public boolean hasAll(List<Dot> dots) {
        return dots.stream().allMatch(this::has);
    }

    /** With an event more. An actor gives one name one run of events. */
    public WriteRecord with(Dot dot) {
        List<Try> more = new ArrayList<>(tries.size() + 1);
        long first = dot.counter();
        long last = dot.counter();
        DotSet past = DotSet.EMPTY;
        for (Try each : tries) {
            if (each.actor.equals(dot.actor())) {
                first = Math.min(first, each.first);
                last = Math.max(last, each.last);
                past = each.past;
            } else {
                more.add(each);
            }
        }
        more.add(new Try(dot.actor(), first, last, past));
        return new WriteRecord(key, more, additions, epoch, areTriesKept);
    }

    /** With what the try of an actor may have replaced. What was known of that before is true as well. */
    WriteRecord withPast(Actor actor, DotSet past) {
        Try[] known = new Try[tries.size()];
        for (int index = 0; index < known.length; index++) {
            Try each = tries.get(index);
            known[index] = each.actor.equals(actor)
                    ? new Try(actor, each.first, each.last, each.past.isEmpty() ? past : each.past.intersect(past))
                    : each;
        }
        return new WriteRecord(key, List.of(known), additions, epoch, areTriesKept);
    }

    public WriteRecord withAdditions(List<Addition> newAdditions, int newEpoch) {
        return new WriteRecord(key, tries, newAdditions, newEpoch, areTriesKept);
    }

    WriteRecord withTriesKept(boolean areKept) {
        return new WriteRecord(key, tries, additions, epoch, areKept);
    }

    WriteRecord withKey(Bytes newKey) {
        return new WriteRecord(newKey, tries, additions, newKey.isEmpty() ? KEY_OMITTED : epoch, areTriesKept);
    }

    /** False for the record of a counter's reset, which pulls do not pass on. */
    boolean isOfRequest() {
        return !key.isEmpty() || epoch == KEY_OMITTED;
    }

    /**
     * The record as a node stores it. The key only serves to settle a second try that comes without its row. The node
     * that took the first try can always do that, so the others omit a long key.
     */
    WriteRecord storedAt(int node) {
        boolean omits = key.length() > SHORT_KEY_BYTES
                && tries.size() == 1
                && tries.getFirst().actor.node() != node
                && additions.isEmpty();
        return omits ? withKey(Bytes.EMPTY) : this;
    }

    byte[] encode() {
        ByteWriter writer = new ByteWriter(key.length() + 40);
        writer.writeVarint(areTriesKept ? LAYOUT_OF_KEPT : LAYOUT);
        writer.writeBytes(key);
        writer.writeVarint(tries.size());
        for (Try each : tries) {
            writer.writeVarint(each.actor.node());
            writer.writeVarint(each.actor.boot());
            writer.writeVarint(each.first);
            writer.writeVarint(each.last - each.first);
            Encoding.writeDotSet(writer, each.past);
        }
        if (!additions.isEmpty() || epoch == KEY_OMITTED) {
            writer.writeVarint(epoch);
            for (Addition each : additions) {
                writer.writeBytes(each.path());
                writer.writeVarint(each.step());
                writer.writeLong(each.amount());
            }
        }
        return writer.toByteArray();
    }

    static WriteRecord decode(byte[] encoded) throws MalformedException {
        ByteReader reader = new ByteReader(encoded);
        long layout = reader.readVarint();
        if (layout != LAYOUT && layout != LAYOUT_OF_KEPT) {
            return NONE;
        }
        Bytes key = reader.readBytes();
        List<Try> tries = new ArrayList<>();
        for (long left = reader.readVarint(); left > 0; left--) {
            Dot first = Encoding.readDot(reader);
            int further = reader.readSize((int) Math.min(Integer.MAX_VALUE - 1, Long.MAX_VALUE - 1 - first.counter()));
            tries.add(new Try(first.actor(), first.counter(), first.counter() + further, Encoding.readDotSet(reader)));
        }
        int epoch = reader.remaining() == 0 ? 0 : (int) reader.readVarint();
        List<Addition> additions = new ArrayList<>();
        while (reader.remaining() > 0) {
            Bytes path = reader.readBytes();
            additions.add(new Addition(path, (int) reader.readVarint(), reader.readLong()));
        }
        return new WriteRecord(key, tries, additions, epoch, layout == LAYOUT_OF_KEPT);
    }
}
