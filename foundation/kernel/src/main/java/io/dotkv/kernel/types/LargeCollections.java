package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.KeyExpiry;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The leaves that tie the {@linkplain ElementRows element rows} of a collection to its key. The key's row has a
 * {@linkplain LeafKind#HEAD head}, whose payload is the clock of its writer. The collection's control row has the clear
 * marks, the <i>swept marks</i>, which say that a replica has freed the deleted elements, and the <i>deadline</i> at
 * which all elements expire. These are not in the key's row, because a client's write could replace them there.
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

    /** The kind of collection that a head stands for; null if the leaf is no head. */
    public static @Nullable Kind headOf(Leaf leaf) {
        byte[] path = leaf.path().array();
        return LeafKind.of(leaf) == LeafKind.HEAD ? ElementLeaves.kindOf(path[1]) : null;
    }

    public static boolean hasHead(Row row) {
        // Each read calls this, so it makes no iterator.
        for (int at = 0; at < row.leaves().size(); at++) {
            if (headOf(row.leaves().get(at)) != null) {
                return true;
            }
        }
        return false;
    }

    /** The kinds of the collections for which a row has heads. */
    public static Set<Kind> kindsWithHeads(Row row) {
        Set<Kind> kinds = Set.of();
        for (Leaf leaf : row.leaves()) {
            Kind kind = headOf(leaf);
            if (kind != null) {
                kinds = kinds.isEmpty() ? EnumSet.noneOf(Kind.class) : kinds;
                kinds.add(kind);
            }
        }
        return kinds;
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
     * The heads of a kind, if they decide when the collection's elements expire. They do so if Redis commands have
     * written all of them. Each such head is returned with the expiry of the whole key, and the deadline in the control
     * row only repeats that expiry for readers of element rows. If any head was not written by a command, and so has an
     * expiry of its own, the result is empty and the deadline decides.
     *
     * @param owner the row of the key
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

    /** When all elements expire: with the last deciding head, or at the deadline if there is none. 0 for never. */
    public static long endMillis(List<Leaf> decidingHeads, Row control) {
        long last = decidingHeads.isEmpty() ? deadlineMillis(control) : 1;
        for (Leaf head : decidingHeads) {
            last = last == 0 || head.expiresMillis() == 0 ? 0 : Math.max(last, head.expiresMillis());
        }
        return last;
    }

    /**
     * The events that the writers of some heads had applied when they wrote the heads, together with the writers' own
     * events up to each head.
     */
    public static DotSet seenBy(List<Leaf> heads) {
        DotSet seen = clocksOf(heads);
        for (Leaf head : heads) {
            seen = seen.union(DotSet.upTo(head.dot().actor(), head.dot().counter()));
        }
        return seen;
    }

    /** A copy of a head without its clock, whose dots would mean nothing in another cluster. */
    public static Leaf withoutClock(Leaf head) {
        return new Leaf(head.dot(), head.path(), head.time(), encode(DotSet.EMPTY), head.expiresMillis());
    }

    /**
     * The leaves of a control row for a restore from a backup: a clear mark for the {@code cleared} dots unless there
     * are none, and a deadline unless it is 0. The dots of these leaves are placeholders, since the restore gives new
     * ones.
     */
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
        return at(control, LeafKind.CLEAR_MARK);
    }

    public static List<Leaf> sweptMarks(Row control) {
        return at(control, LeafKind.SWEPT_MARK);
    }

    /** The dots that the clear marks of a control row have deleted from the element rows. */
    public static DotSet cleared(Row control) {
        return clocksOf(clearMarks(control));
    }

    /** The newest deadline, which wins if concurrent writes have left several. */
    public static Optional<Leaf> deadline(Row control) {
        return control.leaves().isEmpty()
                ? Optional.empty()
                : at(control, LeafKind.DEADLINE).stream().min(Leaf.NEWEST_FIRST);
    }

    /** When the newest deadline of a control row passes; 0 if the row has none. */
    public static long deadlineMillis(Row control) {
        return deadline(control).map(Leaf::expiresMillis).orElse(0L);
    }

    public static boolean isPastDeadline(Row control, long wallMillis) {
        return deadline(control).filter(leaf -> leaf.isExpiredAt(wallMillis)).isPresent();
    }

    /** The union of the clocks in some heads or marks. A clock that cannot be decoded counts as empty. */
    public static DotSet clocksOf(List<Leaf> leaves) {
        DotSet union = DotSet.EMPTY;
        for (Leaf leaf : leaves) {
            union = union.union(decode(leaf.payload()));
        }
        return union;
    }

    private static List<Leaf> at(Row control, LeafKind kind) {
        return control.leaves().stream()
                .filter(leaf -> LeafKind.of(leaf) == kind)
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
