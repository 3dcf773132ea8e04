package io.dotkv.commands.key;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Behavior;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/** The verbs behind {@code OBJECT}, {@code MEMORY USAGE} and eviction. */
public final class ObjectVerbs {
    /** About what a stored value or element takes beside its content: its dot, its time and the framing. */
    public static final int OVERHEAD_BYTES = 24;

    /** The most elements that {@link #MEMORY} looks at. */
    public static final int MAX_SAMPLES = 1_000;

    /** Replies with the name of the encoding that Redis would use for such a value. */
    public static final Verb ENCODING = Verb.inspector(".encoding", 2, (_, slot) -> encoding(slot.state()));

    /** Replies with the estimated bytes of the value. Its argument is the number of elements to look at. */
    public static final Verb MEMORY = Verb.inspector(".memory", 3, ObjectVerbs::memory);

    /**
     * Replies with the seconds since the key's last use. The handler fails for an existing key, because only a replica
     * tracks uses. For an ordinary key, the replica replaces that error with the number. So a client sees the error
     * only in the strict database.
     */
    public static final Verb IDLE_TIME = Verb.inspector(".idletime", 2, ObjectVerbs::untracked);

    /** As {@link #IDLE_TIME}, for the logarithmic counter of uses. */
    public static final Verb FREQUENCY = Verb.inspector(".freq", 2, ObjectVerbs::untracked);

    /**
     * Passes the options {@code IDLETIME} and {@code FREQ} of {@code RESTORE} to the replica, which uses them to choose
     * keys for eviction. An option that was not given is -1.
     */
    public static final Verb SET_USE =
            Verb.writer(".setuse", 4, Behavior.CHANGES, Verb.Events.NONE, (_, slot) -> Reply.of(slot.exists()));

    /**
     * Deletes the key if it still has the version in the argument. A replica runs this verb only on a key that the same
     * replica has chosen for eviction.
     */
    public static final Verb EVICT =
            Verb.writer(".evict", 3, Behavior.TRIMS, (_, _) -> List.of(KeyEvent.EVICTED), ObjectVerbs::evict);

    public static final List<Verb> ALL = List.of(ENCODING, MEMORY, IDLE_TIME, FREQUENCY, SET_USE, EVICT);

    private static final long SAMPLED_BYTES = 1 << 20;

    // The default limits up to which Redis uses its compact encodings.
    private static final int EMBEDDED_BYTES = 44;
    private static final int PACKED_MEMBERS = 128;
    private static final int PACKED_FIELDS = 512;
    private static final int PACKED_INTEGERS = 512;
    private static final int PACKED_ELEMENT_BYTES = 64;
    private static final int PACKED_LIST_BYTES = 8 << 10;

    private ObjectVerbs() {}

    private static Reply evict(List<Bytes> words, Slot slot) {
        boolean isUnchanged = slot.exists() && slot.state().version().equals(words.getFirst());
        if (isUnchanged) {
            slot.edit().clear();
        }
        return Reply.of(isUnchanged);
    }

    private static Reply untracked(List<Bytes> words, Slot slot) {
        CommandException.unless(!slot.exists(), "ERR the use of keys is not tracked in the strict database");
        return Reply.NIL;
    }

    private static Reply memory(List<Bytes> words, Slot slot) {
        KeyState state = slot.state();
        Kind kind = state.kind();
        if (kind == null) {
            return Reply.NIL;
        } else if (kind == Kind.STRING) {
            return Reply.of((long) OVERHEAD_BYTES + state.stringLength());
        }
        int samples = Math.clamp(Argument.integer(words.getFirst()), 1, MAX_SAMPLES);
        return Reply.of(contentBytes(state, kind, samples) + OVERHEAD_BYTES * state.size(kind));
    }

    /** Estimates the bytes that clients have put into a collection, from the sizes of its first elements. */
    private static long contentBytes(KeyState state, Kind kind, int samples) {
        Iterator<Element> elements = state.walk(kind, Range.ALL, false, 0);
        long bytes = 0;
        int count = 0;
        for (; count < samples && bytes < SAMPLED_BYTES && elements.hasNext(); count++) {
            Element element = elements.next();
            bytes += kind == Kind.LIST ? element.value().length() : element.sizeBytes();
        }
        return bytes * state.size(kind) / Math.max(1, count);
    }

    private static Reply encoding(KeyState state) {
        Kind kind = state.kind();
        if (kind == null) {
            return Reply.NIL;
        }
        return Reply.text(
                switch (kind) {
                    case STRING -> encodingOfString(state);
                    case SET ->
                        areAll(
                                        state,
                                        kind,
                                        PACKED_INTEGERS,
                                        each -> Argument.asInteger(each.name()).isPresent())
                                ? "intset"
                                : areAll(state, kind, PACKED_MEMBERS, ObjectVerbs::isShort) ? "listpack" : "hashtable";
                    case HASH -> areAll(state, kind, PACKED_FIELDS, ObjectVerbs::isShort) ? "listpack" : "hashtable";
                    case SORTED_SET ->
                        areAll(state, kind, PACKED_MEMBERS, ObjectVerbs::isShort) ? "listpack" : "skiplist";
                    case LIST ->
                        contentBytes(state, kind, PACKED_MEMBERS) + 2 * state.size(kind) < PACKED_LIST_BYTES
                                ? "listpack"
                                : "quicklist";
                    case STREAM -> "stream";
                });
    }

    private static String encodingOfString(KeyState state) {
        return state.stringLength() > EMBEDDED_BYTES
                ? "raw"
                : Argument.asInteger(state.string()).isPresent() ? "int" : "embstr";
    }

    private static boolean areAll(KeyState state, Kind kind, int most, Predicate<Element> test) {
        if (state.size(kind) > most) {
            return false;
        }
        for (Iterator<Element> rest = state.walk(kind, Range.ALL, false, 0); rest.hasNext(); ) {
            if (!test.test(rest.next())) {
                return false;
            }
        }
        return true;
    }

    private static boolean isShort(Element element) {
        return Math.max(element.name().length(), element.value().length()) <= PACKED_ELEMENT_BYTES;
    }
}
