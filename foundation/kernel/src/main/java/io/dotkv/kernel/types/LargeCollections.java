package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.KeyExpiry;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The leaves that tie the {@linkplain ElementRows element rows} of a collection to its key.
 *
 * <pre>
 * in the key's row     11, type   head: there are element rows. Its payload is the clock of its writer
 * in the control row   12         clear mark: the leaves of element rows that its payload covers are deleted
 *                      13         deadline: all elements end with its expiry
 *                      14         swept mark: a replica with the clock in its payload had no deleted leaves left
 * </pre>
 *
 * Marks and deadlines are not in the key's row, because the context of a client can cover any leaf there.
 */
public final class LargeCollections {

    static final Bytes CLEAR_MARK = Bytes.wrap(new byte[] {12});
    static final Bytes DEADLINE = Bytes.wrap(new byte[] {13});
    static final Bytes SWEPT_MARK = Bytes.wrap(new byte[] {14});

    private static final byte HEAD = 11;

    private LargeCollections() {}

    static Bytes headPath(Kind kind) {
        return Bytes.wrap(new byte[] {HEAD, (byte) kind.pathCode()});
    }

    /** The kind of which a leaf is a head; null for any other leaf. */
    public static @Nullable Kind headOf(Leaf leaf) {
        byte[] path = leaf.path().array();
        return path.length == 2 && path[0] == HEAD ? ElementLeaves.kindOf(path[1]) : null;
    }

    /** Whether the row of a key has a head of any kind. */
    public static boolean hasHead(Row row) {
        for (Leaf leaf : row.leaves()) {
            if (headOf(leaf) != null) {
                return true;
            }
        }
        return false;
    }

    public static List<Leaf> heads(Row row, Kind kind) {
        List<Leaf> heads = new ArrayList<>();
        for (Leaf leaf : row.leaves()) {
            if (headOf(leaf) == kind) {
                heads.add(leaf);
            }
        }
        return heads;
    }

    /**
     * The heads of a kind with the expiry of their key, if commands have written all of them; else none. Then they say
     * when the elements end, and the deadline only repeats that.
     */
    public static List<Leaf> decidingHeads(Row owner, Kind kind) {
        List<Leaf> heads = heads(owner, kind);
        for (Leaf head : heads) {
            if (head.role().isOwn()) {
                return List.of();
            }
        }
        return KeyExpiry.isUniform(owner.leaves()) ? heads : heads(owner.shown(), kind);
    }

    /** When all elements end; 0 for never. */
    public static long endMillis(List<Leaf> decidingHeads, Row control) {
        long last = decidingHeads.isEmpty() ? deadlineMillis(control) : 1;
        for (Leaf head : decidingHeads) {
            last = last == 0 || head.expiresMillis() == 0 ? 0 : Math.max(last, head.expiresMillis());
        }
        return last;
    }

    /** What the writers of some heads had applied when they wrote them, with their own writes. */
    public static DotSet seenBy(List<Leaf> heads) {
        DotSet seen = clocksOf(heads);
        for (Leaf head : heads) {
            seen = seen.union(DotSet.upTo(head.dot().actor(), head.dot().counter()));
        }
        return seen;
    }

    /** The same head without a clock, for another cluster. */
    public static Leaf withoutClock(Leaf head) {
        return new Leaf(head.dot(), head.path(), head.time(), encode(DotSet.EMPTY), head.expiresMillis());
    }

    /** The leaves of a control row, for a restore, which gives them their dots.  */
    public static List<Leaf> control(DotSet cleared, long deadlineMillis, HybridTime time) {
        Actor any = new Actor(1, 1);
        List<Leaf> leaves = new ArrayList<>();
        if (!cleared.isEmpty()) {
            leaves.add(new Leaf(new Dot(any, 1), CLEAR_MARK, time, encode(cleared)));
        }
        if (deadlineMillis != 0) {
            leaves.add(new Leaf(new Dot(any, 2), DEADLINE, time, Bytes.EMPTY, deadlineMillis));
        }
        return leaves;
    }

    public static List<Leaf> clearMarks(Row control) {
        return at(control, CLEAR_MARK);
    }

    public static List<Leaf> sweptMarks(Row control) {
        return at(control, SWEPT_MARK);
    }

    /** The leaves of element rows that are deleted. */
    public static DotSet cleared(Row control) {
        return clocksOf(clearMarks(control));
    }

    /** The newest deadline. */
    public static Optional<Leaf> deadline(Row control) {
        return control.leaves().isEmpty()
                ? Optional.empty()
                : at(control, DEADLINE).stream().min(Leaf.NEWEST_FIRST);
    }

    /** The time of that deadline; 0 if there is none. */
    public static long deadlineMillis(Row control) {
        return deadline(control).map(Leaf::expiresMillis).orElse(0L);
    }

    public static boolean isPastDeadline(Row control, long wallMillis) {
        return deadline(control).filter(leaf -> leaf.isExpiredAt(wallMillis)).isPresent();
    }

    /** The union of the clocks in some heads or marks. One that cannot be decoded is empty. */
    public static DotSet clocksOf(List<Leaf> leaves) {
        DotSet union = DotSet.EMPTY;
        for (Leaf leaf : leaves) {
            union = union.union(decode(leaf.payload()));
        }
        return union;
    }

    private static List<Leaf> at(Row control, Bytes path) {
        return control.leaves().stream()
                .filter(leaf -> leaf.path().equals(path))
                .toList();
    }

    static Bytes encode(DotSet clock) {
        ByteWriter writer = new ByteWriter(32);
        Encoding.writeDotSet(writer, clock);
        return Bytes.wrap(writer.toByteArray());
    }

    private static DotSet decode(Bytes payload) {
        try {
            return Encoding.readDotSet(new ByteReader(payload.array()));
        } catch (MalformedException e) {
            return DotSet.EMPTY;
        }
    }
}
