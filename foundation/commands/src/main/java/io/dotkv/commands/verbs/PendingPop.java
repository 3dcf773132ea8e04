package io.dotkv.commands.verbs;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Behavior;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The record of a pop whose elements have left their key, and may not have reached their client. The replica writes or
 * deletes the record's {@link PopRow} in the same write as the key, so each element is in exactly one of them.
 *
 * <pre>
 * .poptake TOKEN POP COUNT    pops, stores the record and replies with it; nil if the key is empty
 * .popdone TOKEN              deletes the record
 * .popundo TOKEN              deletes the record, pushes its elements back, and replies with the name of that push
 * </pre>
 *
 * <p>If the record exists, the replica {@linkplain #with appends} it to the arguments. A repeated {@code .poptake} then
 * gives the same reply and pops nothing. Without the record, the other two verbs change nothing.
 *
 * <p>The record expires and is deleted with its key, unless it {@linkplain PopRow#outlivesQueue outlives} that key.
 *
 * @param words the popped values, or each member followed by its score
 */
public record PendingPop(Verb pop, List<Bytes> words) {
    static final Verb TAKE = Verb.writer(".poptake", -5, Behavior.POPS, PendingPop::popEvents, PendingPop::runTake);
    static final Verb DONE = Verb.writer(".popdone", -3, Behavior.TRIMS, Verb.Events.NONE, (_, _) -> Reply.OK);
    static final Verb UNDO = Verb.writer(".popundo", -3, Behavior.APPENDS, PendingPop::pushEvents, PendingPop::runUndo);

    /** A pop of more elements is refused as too long, because one write must be able to push them back. */
    private static final int MAX_ELEMENTS = 1_024;

    /** The command that runs a pop with a count, and records it. */
    public static Command take(Bytes token, Command pop) {
        return Command.of(
                TAKE,
                pop.key(),
                token,
                Bytes.utf8(pop.verb().name()),
                pop.arguments().getFirst());
    }

    public static Command done(Bytes token, Key key) {
        return Command.of(DONE, key, token);
    }

    public static Command undo(Bytes token, Key key) {
        return Command.of(UNDO, key, token);
    }

    public static boolean isTakenBy(Command command) {
        return command.verb().equals(TAKE);
    }

    public static boolean isEndedBy(Command command) {
        return command.verb().equals(DONE) || command.verb().equals(UNDO);
    }

    /**
     * Whether a command that has made this edit deletes the pending pops of its key. A {@code DEL} does so even if they
     * have emptied the key. A trim concerns only the elements that it sees, and a move must not lose any.
     */
    public static boolean areDeletedBy(Command command, Edit edit) {
        return edit.clears()
                ? edit.moved() == null && command.verb().removesFrom() == null
                : command.verb().equals(Verbs.DEL) || command.verb().name().equals("unlink");
    }

    /** The key of the record that a command writes or deletes; null for a command of any other verb. */
    public static @Nullable Key rowOf(Command command) {
        return (isTakenBy(command) || isEndedBy(command))
                        && !command.arguments().isEmpty()
                        && command.arguments().getFirst().length() == PopRow.TOKEN_BYTES
                ? new PopRow(command.arguments().getFirst(), command.key()).key()
                : null;
    }

    /** One of the three commands, extended by the expiry and the content of the record of its token. */
    public static Command with(Command command, Leaf stored) {
        return new Command(
                command.verb(),
                command.key(),
                Stream.concat(
                                command.arguments().stream(),
                                Stream.of(Argument.of(stored.expiresMillis()), stored.payload()))
                        .toList());
    }

    /** The items that the pop has replied. */
    public Reply popped() {
        return Reply.array(IntStream.range(0, words.size())
                .<Reply>mapToObj(at -> pop.removesFrom() == Kind.LIST || at % 2 == 0
                        ? Reply.of(words.get(at))
                        : new Reply.Real(Doubles.parse(words.get(at))))
                .toList());
    }

    private Bytes encode() {
        ByteWriter out = new ByteWriter(
                32 + words.stream().mapToInt(word -> word.length() + 4).sum());
        out.writeBytes(Bytes.utf8(pop.name()));
        words.forEach(out::writeBytes);
        return Bytes.wrap(out.toByteArray());
    }

    /** @throws CommandException if the bytes are no record */
    public static PendingPop decode(Bytes stored) {
        ByteReader in = new ByteReader(stored.array());
        try {
            Verb pop = popNamed(in.readBytes());
            List<Bytes> words = new ArrayList<>();
            while (in.remaining() > 0) {
                words.add(in.readBytes());
            }
            return new PendingPop(pop, words);
        } catch (MalformedException e) {
            throw new CommandException("ERR the record of a pop is malformed: " + e.getMessage());
        }
    }

    static Verb popNamed(Bytes name) {
        Verb pop = Verbs.find(Argument.shown(name));
        if (pop == null
                || !List.of(Verbs.LPOP, Verbs.RPOP, Verbs.ZPOPMIN, Verbs.ZPOPMAX)
                        .contains(pop)) {
            throw CommandException.syntax();
        }
        return pop;
    }

    private static void checkToken(List<Bytes> arguments) {
        CommandException.unless(
                arguments.getFirst().length() == PopRow.TOKEN_BYTES, "ERR the token of a pop has 24 bytes");
    }

    private static Reply runTake(List<Bytes> arguments, Slot slot) {
        checkToken(arguments);
        if (arguments.size() > 3) {
            return Reply.of(arguments.getLast());
        }
        Verb pop = popNamed(arguments.get(1));
        if (!(pop.handler().run(arguments.subList(2, 3), slot) instanceof Reply.Items(var _, List<Reply> items))
                || items.isEmpty()) {
            return Reply.NIL;
        }
        CommandException.unless(
                items.size() <= MAX_ELEMENTS * (pop.removesFrom() == Kind.LIST ? 1 : 2), Allowance.CHANGE_TOO_LARGE);
        List<Bytes> words = items.stream()
                .map(item -> item instanceof Reply.Real(double score)
                        ? Bytes.utf8(Doubles.format(score))
                        : ((Reply.Bulk) item).bytes())
                .toList();
        return Reply.of(new PendingPop(pop, words).encode());
    }

    private static Reply runUndo(List<Bytes> arguments, Slot slot) {
        checkToken(arguments);
        if (arguments.size() < 3) {
            return Reply.NIL;
        }
        // The token names the elements of a list. So they merge if two regions undo the same pop.
        ByteBuffer token = ByteBuffer.wrap(arguments.getFirst().array());
        CommandId id = new CommandId(token.getLong(Long.BYTES), token.getLong(2 * Long.BYTES));
        Slot named = new Slot(slot.state(), slot.edit(), slot.nowMillis(), id, Integer.MAX_VALUE, slot.writer());
        return decode(arguments.getLast()).pushBack(named, Argument.integer(arguments.get(arguments.size() - 2)));
    }

    /** The elements are dropped if a key of another type has replaced theirs. */
    private Reply pushBack(Slot slot, long expiresMillis) {
        Kind kind = Objects.requireNonNull(pop.removesFrom());
        if (slot.exists() ? !slot.state().has(kind) : expiresMillis != 0 && expiresMillis <= slot.nowMillis()) {
            return Reply.NIL;
        }
        Verb push = kind != Kind.LIST ? Verbs.ZADD : pop.equals(Verbs.LPOP) ? Verbs.LPUSH : Verbs.RPUSH;
        // In reverse order, the words restore the order of a list, and each score precedes its member.
        List<Bytes> arguments = new ArrayList<>(kind == Kind.LIST ? List.of() : List.of(Bytes.utf8("nx")));
        arguments.addAll(words.reversed());
        var _ = push.handler().run(arguments, slot);
        if (!slot.exists() && expiresMillis != 0) {
            slot.expireAt(expiresMillis);
        }
        return new Reply.Status(push.name());
    }

    private static List<KeyEvent> popEvents(List<Bytes> arguments, Executed executed) {
        return popNamed(arguments.get(1)).events().of(List.of(), executed);
    }

    private static List<KeyEvent> pushEvents(List<Bytes> arguments, Executed executed) {
        return executed.reply() instanceof Reply.Status(String push)
                ? Verbs.named(push).events().of(List.of(), executed)
                : List.of();
    }
}
