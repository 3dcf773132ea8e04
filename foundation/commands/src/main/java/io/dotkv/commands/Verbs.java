package io.dotkv.commands;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table of all verbs. */
public final class Verbs {

    /** Takes or renews the latch of its key, for a transaction, and replies with the replica's wall time. */
    public static final Verb HOLD = Verb.latch(".hold", (_, slot) -> Reply.of(slot.nowMillis()));

    /** The same with the latch of the key's {@code {tag}}, or of the key if it has none. */
    public static final Verb HOLD_TAG = Verb.latch(".holdtag", (_, _) -> Reply.OK);

    /** Gives up the latch of its key. */
    public static final Verb RELEASE = Verb.latch(".release", (_, _) -> Reply.OK);

    /** Gives up the latch that {@link #HOLD_TAG} took. */
    public static final Verb RELEASE_TAG = Verb.latch(".releasetag", (_, _) -> Reply.OK);

    /**
     * Replies with {@link io.dotkv.kernel.collections.KeyState#version}. The database adds a stamp, which tells of
     * changes that were undone.
     */
    public static final Verb VERSION =
            Verb.reader(".version", 2, (_, slot) -> Reply.of(slot.state().version()));

    private static final LinkedHashMap<String, Verb> BY_NAME = new LinkedHashMap<>();

    static {
        Stream.of(
                        List.of(HOLD, HOLD_TAG, RELEASE, RELEASE_TAG, VERSION),
                        TransferVerbs.ALL,
                        KeyVerbs.ALL,
                        StringVerbs.ALL,
                        SubstringVerbs.ALL,
                        CounterVerbs.ALL,
                        HashVerbs.ALL,
                        SetVerbs.ALL,
                        ScoreVerbs.ALL,
                        RangeVerbs.ALL,
                        ListVerbs.ALL,
                        ListSearchVerbs.ALL,
                        ScanVerbs.ALL)
                .flatMap(List::stream)
                .forEach(verb -> BY_NAME.put(verb.name(), verb));
    }

    // The verbs of which other modules make commands.
    public static final Verb LOAD = named(".load");

    private Verbs() {}

    /** The verb with a name in lower case, if there is one. */
    public static @Nullable Verb find(String name) {
        return BY_NAME.get(name);
    }

    /** The same for a name that the code knows. */
    public static Verb named(String name) {
        return Objects.requireNonNull(find(name), name);
    }

    public static List<Verb> all() {
        return List.copyOf(BY_NAME.sequencedValues());
    }
}
