package io.dotkv.redis.keys;

import com.google.common.math.LongMath;
import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.key.ObjectVerbs;
import io.dotkv.commands.rdb.DumpedValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.rdb.PayloadBudget;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code DUMP} and {@code RESTORE}. A payload is checked whole before the first part of it is written. */
final class DumpCommands {

    /** An internal reply that says that the key must be dumped under a latch. A real dump is never a status reply. */
    private static final Reply NEEDS_LATCH = new Reply.Status("latch");

    private DumpCommands() {}

    static void addTo(CommandTable table) {
        table.add(new CommandSpec(
                "dump",
                2,
                Set.of(Flag.READONLY),
                KeyPositions.FIRST,
                new Handler.TwoWays(DumpCommands::dumpAlone, DumpCommands::dump)));
        table.add(CommandSpec.program("restore", -4, KeyPositions.FIRST, new Restoring(), Flag.WRITE));
    }

    private static CompletionStage<Described> describe(Request request, Keyspace keyspace) {
        return Described.all(KeyPositions.FIRST.in(request), keyspace).thenApply(List::getFirst);
    }

    private static CompletionStage<Described> describeToDump(Request request, Keyspace keyspace) {
        return describe(request, keyspace).thenApply(source -> {
            CommandException.unless(!source.isStringInParts(), Allowance.STRING_TOO_LONG);
            return source;
        });
    }

    /**
     * Carries out {@code DUMP} outside of a program. A small key is read without a latch, which speeds up tools that
     * dump the keys of a database one after the other.
     */
    private static CompletionStage<Reply> dumpAlone(Session session, Request request) {
        Database database = session.databases().get(session.database());
        List<Bytes> keys = KeyPositions.FIRST.in(request);
        Supplier<CompletionStage<Reply>> latched = () -> database.run(
                session.caller(), new Scope(keys, false, false), keyspace -> dump(session, request, keyspace));
        if (database.isStrict()) {
            return latched.get();
        }
        return database.run(
                        session.caller(),
                        new Scope(keys, true, false),
                        keyspace -> dumpAtOnce(session, request, keyspace))
                .thenCompose(reply -> reply.equals(NEEDS_LATCH)
                        ? CompletableFuture.completedFuture(reply)
                                .thenComposeAsync(_ -> latched.get(), session.scheduler()::execute)
                        : CompletableFuture.completedFuture(reply));
    }

    private static CompletionStage<Reply> dumpAtOnce(Session session, Request request, Keyspace keyspace) {
        PayloadBudget budget = new PayloadBudget(session, request.sizeBytes());
        return describeToDump(request, keyspace)
                .thenCompose(source -> source.kind() == null
                        ? CompletableFuture.<Reply>completedFuture(Reply.NIL)
                        : source.readAtOnce(keyspace)
                                .thenApply(all -> all.isEmpty()
                                        ? NEEDS_LATCH
                                        : payloadOf(
                                                source,
                                                all.stream().map(budget::keep).toList(),
                                                budget)))
                .whenComplete((_, _) -> budget.release());
    }

    private static Reply payloadOf(Described source, List<Element> all, PayloadBudget budget) {
        return Reply.of(new DumpedValue(Objects.requireNonNull(source.kind()), all).encode(budget));
    }

    private static CompletionStage<Reply> dump(Session session, Request request, Keyspace keyspace) {
        PayloadBudget budget = new PayloadBudget(session, request.sizeBytes());
        List<Element> all = new ArrayList<>();
        return describeToDump(request, keyspace)
                .thenCompose(source -> source.read(keyspace, page -> {
                            page.forEach(element -> all.add(budget.keep(element)));
                            return CompletableFuture.completedFuture(true);
                        })
                        .thenApply(_ -> all.isEmpty() ? Reply.NIL : payloadOf(source, all, budget)))
                .whenComplete((_, _) -> budget.release());
    }

    private static CompletionStage<Reply> restore(Session session, Request request, Keyspace keyspace) {
        RestoreWords asked = RestoreWords.parse(request.after(3));
        Key key = KeyNames.checked(request.words().get(1));
        PayloadBudget budget = new PayloadBudget(session, request.sizeBytes());
        long token = session.caller().random().nextLong();
        return session.caller()
                .require(Access.Role.WRITE, KeyPositions.FIRST.in(request))
                .thenCompose(_ -> describe(request, keyspace))
                .thenCompose(old -> {
                    CommandException.unless(
                            asked.replaces() || old.kind() == null, "BUSYKEY Target key name already exists.");
                    long expiresMillis = asked.expiry(
                            request.words().get(2), session.databases().clock().wallMillis());
                    DumpedValue value = DumpedValue.decode(request.words().get(3), token, budget);
                    return new Destination(keyspace, key, value.kind(), expiresMillis)
                            .finish(writable(value, session, keyspace.database()));
                })
                .thenCompose(_ -> keyspace.require(asked.setUse(key)))
                .thenApply(_ -> Reply.OK)
                .whenComplete((_, _) -> budget.release());
    }

    /** Tools that copy a database send pipelines of small values with {@code REPLACE}, which need no latch. */
    private static final class Restoring implements Handler.Batchable {
        private static final int SMALL_BYTES = 8 << 10;

        @Override
        public CompletionStage<Reply> run(Session session, Request request, Keyspace keyspace) {
            return restore(session, request, keyspace);
        }

        @Override
        public @Nullable Command asCommand(Session session, Request request) {
            if (request.sizeBytes() > SMALL_BYTES || session.caller().isStrict(session.database())) {
                return null;
            }
            PayloadBudget budget = new PayloadBudget(session, request.sizeBytes());
            try {
                RestoreWords asked = RestoreWords.parse(request.after(3));
                Key key = KeyNames.checked(request.words().get(1));
                if (!asked.replaces()
                        || !asked.setUse(key).isEmpty()
                        || !session.caller().has(Access.Role.READ_WRITE, session.database(), key.bytes())) {
                    return null;
                }
                long expiresMillis = asked.expiry(
                        request.words().get(2), session.databases().clock().wallMillis());
                DumpedValue value = DumpedValue.decode(
                        request.words().get(3), session.caller().random().nextLong(), budget);
                Iterator<Element> left =
                        writable(value, session, session.database()).iterator();
                Command load = Destination.load(key, value.kind(), true, expiresMillis, left);
                return left.hasNext() || value.elements().isEmpty() ? null : load;
            } catch (CommandException _) {
                return null;
            } finally {
                budget.release();
            }
        }
    }

    /** Checks the sizes of the elements, so that a refusal comes before the key is replaced. */
    private static List<Element> writable(DumpedValue value, Session session, int database) {
        int maxBytes =
                session.databases().settings().maxCarriedBytes(session.caller().isStrict(database));
        // A string needs no check: it is written in one part, which its replica accepts or refuses as a whole.
        if (value.kind() != Kind.STRING) {
            value.elements().forEach(element -> Slot.checkSizes(value.kind(), element, maxBytes));
        }
        return value.elements();
    }

    /** The options of {@code RESTORE}. A number that is not given is -1. */
    private record RestoreWords(boolean replaces, boolean isAbsolute, long idleSeconds, long frequency) {

        static RestoreWords parse(List<Bytes> words) {
            boolean replaces = false;
            boolean isAbsolute = false;
            long idleSeconds = -1;
            long frequency = -1;
            for (Iterator<Bytes> rest = words.iterator(); rest.hasNext(); ) {
                switch (Argument.option(rest.next())) {
                    case "replace" -> replaces = true;
                    case "absttl" -> isAbsolute = true;
                    case "idletime" ->
                        idleSeconds = number(rest, frequency, Long.MAX_VALUE, "IDLETIME value, must be >= 0");
                    case "freq" -> frequency = number(rest, idleSeconds, 255, "FREQ value, must be >= 0 and <= 255");
                    default -> throw CommandException.syntax();
                }
            }
            return new RestoreWords(replaces, isAbsolute, idleSeconds, frequency);
        }

        /** @param alternative the value of the other option, which excludes this one; -1 if it was not given */
        private static long number(Iterator<Bytes> rest, long alternative, long most, String rule) {
            if (alternative >= 0) {
                throw CommandException.syntax();
            }
            long number = Argument.integer(Argument.next(rest));
            CommandException.unless(number >= 0 && number <= most, "ERR Invalid " + rule);
            return number;
        }

        /** The command that applies {@code IDLETIME} or {@code FREQ} to the key; none if neither was given. */
        List<Command> setUse(Key key) {
            return idleSeconds < 0 && frequency < 0
                    ? List.of()
                    : List.of(Command.of(ObjectVerbs.SET_USE, key, Argument.of(idleSeconds), Argument.of(frequency)));
        }

        long expiry(Bytes word, long nowMillis) {
            long millis = Argument.integer(word);
            CommandException.unless(millis >= 0, "ERR Invalid TTL value, must be >= 0");
            return millis == 0 || isAbsolute ? millis : LongMath.saturatedAdd(nowMillis, millis);
        }
    }
}
