package io.dotkv.redis.blocking;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.blocking.EndPop.End;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.redis.stream.StreamRequest;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The commands that pop from one of several keys, move an element, or read streams, with and without waiting. */
public final class PopCommands {

    private static final KeyPositions TWO = KeyPositions.range(1, 2, 1);

    /** Longer waits are as long as this: 100 years. */
    private static final long MAX_WAIT_NANOS = TimeUnit.DAYS.toNanos(36_500);

    private final CommandTable table;
    private final WaitingLines lines;
    private final @Nullable PendingPops pending;
    private final @Nullable UnconfirmedPops unconfirmed;

    private PopCommands(
            CommandTable table,
            WaitingLines lines,
            @Nullable PendingPops pending,
            @Nullable UnconfirmedPops unconfirmed) {
        this.unconfirmed = unconfirmed;
        this.pending = pending;
        this.table = table;
        this.lines = lines;
    }

    /** @param unconfirmed null if a reply counts as arrived when it has left the node */
    public static void addTo(
            Sessions sessions,
            WaitingLines lines,
            @Nullable PendingPops pending,
            @Nullable UnconfirmedPops unconfirmed) {
        PopCommands pops = new PopCommands(sessions.commands(), lines, pending, unconfirmed);
        pops.addBoth("lmove", 5, TWO, MovePop::of);
        pops.addBoth("rpoplpush", 3, TWO, words -> MovePop.of(words, End.RIGHT, End.LEFT));
        pops.addBoth("lmpop", -4, KeyPositions.counted(1), words -> EndPop.counted(words, true));
        pops.addBoth("zmpop", -4, KeyPositions.counted(1), words -> EndPop.counted(words, false));
        pops.addRead("xread", -4, Flag.READONLY);
        pops.addRead("xreadgroup", -7, Flag.WRITE);
        for (End end : End.values()) {
            pops.addBlocking("b" + end.pop, -3, KeyPositions.range(1, -2, 1), words -> EndPop.of(words, end, 0));
        }
    }

    private void addBoth(String name, int arity, KeyPositions keys, Function<List<Bytes>, Pop> read) {
        Handler.OnKeys handler =
                (session, request, keyspace) -> read.apply(request.after(0)).takeFromFirst(session, keyspace);
        table.add(new CommandSpec(name, arity, flags(keys, Flag.WRITE), keys, handler));
        addBlocking(
                "b" + name, arity + Integer.signum(arity), keys.countAt() > 0 ? KeyPositions.counted(2) : keys, read);
    }

    /** The time-out is the first word of those with a count of keys, and the last of the others. */
    private void addBlocking(String name, int arity, KeyPositions keys, Function<List<Bytes>, Pop> read) {
        boolean isFirst = keys.countAt() > 0;
        Function<Request, Pop> pop = request -> read.apply(
                isFirst
                        ? request.after(1)
                        : request.words().subList(1, request.words().size() - 1));
        Function<Request, Bytes> timeout =
                request -> isFirst ? request.words().get(1) : request.words().getLast();
        Handler.Local alone = (session, request) ->
                waiter(session, request, pop.apply(request)).start(nanosOf(timeout.apply(request)));
        Handler.OnKeys nested = (session, request, keyspace) -> {
            Pop once = pop.apply(request);
            nanosOf(timeout.apply(request));
            return once.takeFromFirst(session, keyspace);
        };
        table.add(new CommandSpec(
                name, arity, flags(keys, Flag.WRITE, Flag.BLOCKING), keys, new Handler.TwoWays(alone, nested)));
    }

    private void addRead(String name, int arity, Flag effect) {
        Handler.Local alone = (session, request) -> {
            StreamRequest asked = StreamRequest.of(request);
            StreamRead read = new StreamRead(asked);
            return asked.blockMillis() < 0
                    ? session.databases()
                            .get(session.database())
                            .run(
                                    session.caller(),
                                    read.scopeOf(read.sources()),
                                    keyspace -> read.takeFromFirst(session, keyspace))
                    : waiter(session, request, read)
                            .start(Math.min(MAX_WAIT_NANOS, TimeUnit.MILLISECONDS.toNanos(asked.blockMillis())));
        };
        Handler.OnKeys nested = (session, request, keyspace) ->
                new StreamRead(StreamRequest.of(request)).takeFromFirst(session, keyspace);
        KeyPositions keys = KeyPositions.STREAMS;
        table.add(new CommandSpec(
                name, arity, flags(keys, effect, Flag.BLOCKING), keys, new Handler.TwoWays(alone, nested)));
    }

    private Waiter waiter(Session session, Request request, Pop pop) {
        CommandSpec command = Objects.requireNonNull(table.find(request.words().getFirst()));
        return new Waiter(session, lines, pop, command.name(), new Delivery(session, command, pending, unconfirmed));
    }

    private static Set<Flag> flags(KeyPositions keys, Flag first, Flag... more) {
        Set<Flag> flags = EnumSet.of(first, more);
        if (!keys.equals(TWO)) {
            flags.add(Flag.SEPARABLE);
        }
        return flags;
    }

    private static long nanosOf(Bytes timeout) {
        double millis = Math.ceil(1_000 * Doubles.parse(timeout, "ERR timeout is not a float or out of range"));
        CommandException.unless(millis < 0x1p63, "ERR timeout is out of range");
        CommandException.unless(millis >= 0, "ERR timeout is negative");
        return Math.min(MAX_WAIT_NANOS, TimeUnit.MILLISECONDS.toNanos((long) millis));
    }
}
