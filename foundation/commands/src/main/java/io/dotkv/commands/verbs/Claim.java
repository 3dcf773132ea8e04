package io.dotkv.commands.verbs;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Behavior;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pop in two steps, between which its reply goes to the client. The first step finds the elements to pop, as a
 * {@link Removal}, and the replica reserves them in its memory. Without the second step, they become free again.
 * Claims serve only while some member does not know a {@link PendingPop}.
 *
 * <pre>
 * .claim TOKEN POP COUNT name...    replies with the Removal that the pop would make, and skips the named elements
 * .endclaim TOKEN POP name...       removes the named elements, and ends the claim
 * </pre>
 *
 * <p>A <i>name</i> identifies an element: it is the member in a sorted set, and a unique id in a list. The replica
 * itself appends the names in {@code .claim}: those of the elements that other claims have reserved.
 *
 * @param token random, and the same for both steps
 * @param pop the name of a verb that pops from one end of a list or sorted set
 */
public record Claim(Bytes token, Bytes pop, Removal removal) {
    static final Verb TAKE = Verb.writer(".claim", -5, Behavior.EXCHANGES, Verb.Events.NONE, Claim::take);
    static final Verb END = Verb.writer(".endclaim", -4, Behavior.CHANGES, Claim::events, Claim::end);

    private static final int POP_AT = 1;
    private static final int NAMES_AT = 2;
    private static final int PASSED_AT = 3;

    /** The command that claims what a pop with a count would take. */
    public static Command of(Bytes token, Command pop) {
        return Command.of(
                TAKE,
                pop.key(),
                token,
                Bytes.utf8(pop.verb().name()),
                pop.arguments().getFirst());
    }

    /** Reads the reply to the first step. Null for an error, and for a pop that is too large to be claimed. */
    public static @Nullable Claim madeBy(Command claiming, Reply reply) {
        if (!(reply instanceof Reply.Items)) {
            return null;
        }
        List<Bytes> words = claiming.arguments();
        Removal removal = Removal.of(Command.of(popIn(words), claiming.key()), reply);
        return new Claim(words.getFirst(), words.get(POP_AT), Objects.requireNonNull(removal));
    }

    /** Whether a command is the first step of a claim. */
    public static boolean isTakenBy(Command command) {
        return command.verb().equals(TAKE) && TAKE.takes(command.arguments().size());
    }

    /** Whether a command is the second step. */
    public static boolean isEndedBy(Command command) {
        return command.verb().equals(END) && END.takes(command.arguments().size());
    }

    public static Bytes tokenOf(Command step) {
        return step.arguments().getFirst();
    }

    /** The first step, extended by the names of the elements of other claims, so that it skips them. */
    public static Command passing(Command claiming, Collection<Claim> others) {
        Stream<Bytes> names = others.stream().flatMap(other -> other.removal.names().stream());
        return new Command(
                TAKE,
                claiming.key(),
                Stream.concat(claiming.arguments().stream(), names).toList());
    }

    /**
     * The second step, for a replica that does not have the claim, for example because the claim has expired. The
     * elements were then not reserved. So this step removes no member of a sorted set: a client may have added the
     * member again, and that addition would be lost. It does remove list elements, because a later push gives its
     * element a new id, even if the value is the same.
     */
    public static Command withoutClaim(Command ending) {
        Verb pop = Verbs.find(Argument.shown(ending.arguments().get(POP_AT)));
        return pop != null && pop.removesFrom() == Kind.LIST
                ? ending
                : new Command(END, ending.key(), ending.arguments().subList(0, NAMES_AT));
    }

    /** The second step, which removes the claimed elements. */
    public Command carriedOut(Key key) {
        return new Command(
                END,
                key,
                Stream.concat(Stream.of(token, pop), removal.names().stream()).toList());
    }

    /** This claim without the values of its elements, which the replica need not keep. */
    public Claim withoutReply() {
        return new Claim(
                token,
                pop,
                new Removal(Reply.NIL, removal.kind(), removal.names(), removal.deletesKey(), removal.hasExpiry()));
    }

    /** The second step in the form that frees the claimed elements and removes none. */
    public Command givenUp(Key key) {
        return Command.of(END, key, token, pop);
    }

    /**
     * Whether a later command may run before the claimed elements are removed. If that command replies with the size of
     * the key, the caller must {@linkplain Removal#corrected subtract} the claimed elements.
     */
    public boolean commutesWith(Command later) {
        if (isTakenBy(later)) {
            Verb other = Verbs.find(Argument.shown(later.arguments().get(POP_AT)));
            return other != null && other.removesFrom() == removal.kind();
        }
        // A write must wait if the key can expire: it might create the key anew, and subtracting the claimed elements
        // from the size in its reply would then be wrong.
        return removal.commutesWith(later)
                && !(removal.hasExpiry() && later.verb().writes());
    }

    private static Verb popIn(List<Bytes> words) {
        return PendingPop.popNamed(words.get(POP_AT));
    }

    private static Reply take(List<Bytes> words, Slot slot) {
        popIn(words);
        return Removal.plan(words.subList(POP_AT, PASSED_AT), words.subList(PASSED_AT, words.size()), slot);
    }

    private static Reply end(List<Bytes> words, Slot slot) {
        Kind kind = Objects.requireNonNull(popIn(words).removesFrom());
        return new SlotElements(slot, kind, slot.state().has(kind)).removeNamed(words.subList(NAMES_AT, words.size()));
    }

    private static List<KeyEvent> events(List<Bytes> words, Executed executed) {
        return popIn(words).events().of(List.of(), executed);
    }
}
