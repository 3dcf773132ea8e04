package io.dotkv.kernel;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The end marks in the row of a key. Such a mark says that a command has found the key or some fields expired. Its
 * payload is the clock of that replica. Each expiry that commands have set within that clock, and that is not after the
 * mark's own, has passed whatever the reader's wall time is. A mark removes nothing, so an expiry that it has not seen
 * still counts.
 */
public record EndMarks(List<Leaf> marks) {
    public static final Bytes PATH = Bytes.wrap(new byte[] {22});

    private static final EndMarks NONE = new EndMarks(List.of());

    /** The marks that are ahead of a wall time. The others tell a reader nothing new. */
    public static EndMarks in(Row ofKey, long wallMillis) {
        for (int at = 0; at < ofKey.leaves().size(); at++) {
            if (Marks.isEnd(ofKey.leaves().get(at))) {
                return new EndMarks(ofKey.leaves().stream()
                        .filter(leaf -> Marks.isEnd(leaf) && !leaf.isExpiredAt(wallMillis))
                        .toList());
            }
        }
        return NONE;
    }

    public boolean areNone() {
        return marks.isEmpty();
    }

    /** The last expiry that a mark can have ended; 0 without marks. */
    public long lastMillis() {
        return marks.stream().mapToLong(Leaf::expiresMillis).max().orElse(0);
    }

    /** The shown leaves that have not ended, of the key's row or the row of a field. */
    public List<Leaf> remaining(List<Leaf> shown, Row stored) {
        if (marks.isEmpty()) {
            return shown;
        }
        Set<Long> passed = new HashSet<>();
        for (Leaf mark : marks) {
            DotSet seen = clockOf(mark);
            for (Leaf leaf : stored.leaves()) {
                if (!leaf.role().isOwn() && leaf.isExpiredAt(mark.expiresMillis()) && leaf.isWithin(seen)) {
                    passed.add(leaf.expiresMillis());
                }
            }
        }
        return shown.stream()
                .filter(leaf -> !passed.contains(leaf.expiresMillis())
                        || !(mayEnd(leaf, stored) || CancelLeaves.isCancel(leaf)))
                .toList();
    }

    /** Whether a command has written a shown leaf. Only the stored leaf is sure to have its role. */
    public static boolean mayEnd(Leaf shown, Row stored) {
        return !stored.leaf(shown.dot()).orElse(shown).role().isOwn();
    }

    /**
     * The payload for a clock. Each floor and each actor has its node, its boot and the number of its bounds in 4 bytes
     * each, and then the bounds of its runs in 8 bytes each. A floor has no bounds.
     */
    public static Bytes payloadOf(DotSet clock) {
        int bounds =
                IntStream.range(0, clock.actorCount()).map(clock::boundCount).sum();
        ByteBuffer out = ByteBuffer.allocate(
                3 * Integer.BYTES * (clock.floors().size() + clock.actorCount()) + Long.BYTES * bounds);
        for (Actor floor : clock.floors()) {
            out.putInt(floor.node()).putInt(floor.boot()).putInt(0);
        }
        for (Actor actor : clock.actors()) {
            long[] runs = clock.runsOf(actor);
            out.putInt(actor.node()).putInt(actor.boot()).putInt(runs.length);
            Arrays.stream(runs).forEach(out::putLong);
        }
        return Bytes.wrap(out.array());
    }

    /** A clock that cannot be decoded counts as empty. */
    public static DotSet clockOf(Leaf mark) {
        ByteBuffer in = ByteBuffer.wrap(mark.payload().array());
        List<Actor> floors = new ArrayList<>();
        List<Actor> actors = new ArrayList<>();
        List<long[]> runs = new ArrayList<>();
        try {
            while (in.hasRemaining()) {
                Actor actor = new Actor(in.getInt(), in.getInt());
                long[] bounds = new long[Math.clamp(in.getInt(), 0, in.capacity())];
                Arrays.setAll(bounds, _ -> in.getLong());
                if (bounds.length == 0) {
                    floors.add(actor);
                } else {
                    actors.add(actor);
                    runs.add(bounds);
                }
            }
            return DotSet.ofRuns(floors, actors, runs);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return DotSet.EMPTY;
        }
    }
}
