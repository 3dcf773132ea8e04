package io.dotkv.commands.verbs;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Behavior;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The <i>plan</i> of a command such as {@code LPOP} or {@code ZREM}: its reply, and the elements that it would remove.
 * A transaction that has latched the key can act on the reply at once, and remove exactly these elements later.
 *
 * <pre>
 * .plan VERB argument...    replies with reply, deletesKey, hasExpiry and names, or nil if too large. Changes nothing
 * .remove KIND name...      removes the named elements, and replies with how many it has removed
 * </pre>
 *
 * @param names the names of the elements to remove; empty if the command would change nothing
 * @param deletesKey whether the removal leaves the key empty
 */
public record Removal(Reply reply, Kind kind, List<Bytes> names, boolean deletesKey, boolean hasExpiry) {

    private static final int MAX_NAMES = 1_024;
    private static final long MAX_BYTES = 1 << 20;

    static final Verb PLAN = Verb.reader(".plan", -3, Removal::plan);
    static final Verb REMOVE = Verb.writer(".remove", -4, Behavior.CHANGES, Verb.Events.NONE, Removal::remove);

    /** Whether a command does nothing but remove elements from a list, a set or a sorted set. */
    public static boolean canPlan(Command command) {
        return command.verb().removesFrom() != null;
    }

    /** The {@code .plan} command that asks what the given command would do. */
    public static Command planOf(Command command) {
        return new Command(PLAN, command.key(), withFirst(command.verb().name(), command.arguments()));
    }

    /** Reads the reply to the plan of a command. Null for an error, and for a removal that is too large. */
    public static @Nullable Removal of(Command command, Reply plan) {
        if (!(plan instanceof Reply.Items(Reply.Shape _, List<Reply> parts))) {
            return null;
        }
        return new Removal(
                parts.get(0),
                Objects.requireNonNull(command.verb().removesFrom()),
                parts.stream().skip(3).map(name -> ((Reply.Bulk) name).bytes()).toList(),
                parts.get(1).equals(Reply.of(true)),
                parts.get(2).equals(Reply.of(true)));
    }

    /** The command that removes the planned elements. */
    public Command on(Key key) {
        return new Command(REMOVE, key, withFirst(kind.name(), names));
    }

    /** What the planned command has done once this removal is carried out. */
    public Executed executed() {
        Executed.Effect effect = deletesKey ? Executed.Effect.DELETED : Executed.Effect.CHANGED;
        return new Executed(reply, names.isEmpty() ? Executed.Effect.NONE : effect, 0);
    }

    /** Whether a later command may run before this removal, if its reply is then {@linkplain #corrected corrected}. */
    public boolean commutesWith(Command later) {
        Verb verb = later.verb();
        if (verb.equals(Verbs.LPUSH) || verb.equals(Verbs.RPUSH)) {
            return kind == Kind.LIST && !(deletesKey && hasExpiry);
        }
        return verb.equals(kind == Kind.LIST ? Verbs.LLEN : kind == Kind.SET ? Verbs.SCARD : Verbs.ZCARD);
    }

    /** Subtracts the elements of this removal from the size that a commuting command has replied. */
    public Reply corrected(Reply size) {
        return size instanceof Reply.Int(long elements) ? Reply.of(Math.max(0, elements - names.size())) : size;
    }

    private static List<Bytes> withFirst(String first, List<Bytes> rest) {
        return Stream.concat(Stream.of(Bytes.utf8(first)), rest.stream()).toList();
    }

    private static Reply plan(List<Bytes> words, Slot slot) {
        Verb verb = Verbs.find(Argument.shown(words.getFirst()));
        Kind kind = verb == null ? null : verb.removesFrom();
        if (verb == null || kind == null) {
            throw CommandException.syntax();
        } else if (!verb.takes(words.size() - 1)) {
            throw CommandException.arity(verb.name());
        }
        Edit edit = new Edit();
        Slot trial = new Slot(slot.state(), edit, slot.nowMillis(), slot.id(), slot.maxValueBytes(), slot.writer());
        Reply reply;
        try {
            reply = verb.handler().run(words.subList(1, words.size()), trial);
        } catch (CommandException e) {
            return Reply.hasCause(e.reply(), Reply.Cause.TOO_LONG) ? Reply.NIL : e.reply();
        }
        SlotElements elements = new SlotElements(slot, kind, !edit.isEmpty());
        if ((edit.clears() ? elements.size() : edit.elements().size()) > MAX_NAMES) {
            return Reply.NIL;
        }
        List<Reply> parts = new ArrayList<>(List.of(
                reply,
                Reply.of(edit.clears() || (edit.elements().size() == elements.size() && elements.isOnlyKind())),
                Reply.of(slot.state().expiresMillis() != 0)));
        if (edit.clears() && !canRemoveOneByOne(elements)) {
            return Reply.NIL;
        }
        long bytes = 0;
        Iterable<Bytes> names =
                edit.clears() ? namesOf(elements.all()) : edit.elements().sequencedKeySet();
        for (Bytes name : names) {
            bytes += name.length();
            if (bytes > MAX_BYTES) {
                return Reply.NIL;
            }
            parts.add(Reply.of(name));
        }
        return Reply.array(parts);
    }

    /**
     * Whether all elements together are within {@link Allowance#MAX_BYTES}, the most that one command may change. A
     * plan that empties the key is carried out element by element, so the values of list elements count too.
     */
    private static boolean canRemoveOneByOne(SlotElements elements) {
        long bytes = 0;
        for (Iterator<Element> rest = elements.all().iterator(); bytes <= Allowance.MAX_BYTES && rest.hasNext(); ) {
            bytes += rest.next().sizeBytes();
        }
        return bytes <= Allowance.MAX_BYTES;
    }

    private static Iterable<Bytes> namesOf(Iterable<Element> elements) {
        return () -> StreamSupport.stream(elements.spliterator(), false)
                .map(Element::name)
                .iterator();
    }

    private static Reply remove(List<Bytes> words, Slot slot) {
        return new SlotElements(slot, TransferVerbs.kindOf(words.getFirst()))
                .removeNamed(words.subList(1, words.size()));
    }
}
