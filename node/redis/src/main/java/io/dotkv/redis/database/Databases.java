package io.dotkv.redis.database;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.program.Announcement;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.Partitioning;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The databases of a node, and the listeners to their changes. Any thread. */
public final class Databases {

    private static final Failure MOVED = new Failure(
            Failure.Reason.CHANGE_IMPOSSIBLE, "The strict database has got another number while the command ran.");

    private static final long MAX_FREE_BYTES = 1 << 20;

    private final ClientApi api;
    private final Clock clock;
    private final RandomSource random;
    private final DatabaseSettings settings;
    private final List<Database> all;
    private final MemoryAccount passes = new MemoryAccount(0);
    private final MemoryAccount declinedLatches = new MemoryAccount(ProgramPath.MAX_LATCHED_GROUPS);
    private final AtomicInteger clients = new AtomicInteger();
    private final Listeners listeners;
    private volatile @Nullable CommandHome home;
    private volatile BiConsumer<Integer, Iterable<Bytes>> programs = (_, _) -> {};

    private volatile IntConsumer unchosenWrites = _ -> {};

    /** The receivers of keyspace notifications and of wake-ups for blocked clients. */
    public record Listeners(ChangeListener changes, Arrivals arrivals) {

        public static final Listeners NONE = of((_, _) -> null);

        public static Listeners of(Arrivals arrivals) {
            return new Listeners(ChangeListener.NONE, arrivals);
        }
    }

    /** Is told when elements were added to a list, sorted set or stream. Any thread. */
    @FunctionalInterface
    public interface Arrivals {

        /** The stage completes when this node's clients that wait for the key are served. Null if none waits. */
        @Nullable
        CompletionStage<?> arrived(int database, Bytes key);

        /**
         * The number of keys for which clients of this node wait. With {@code isOfGroups}, only clients that read
         * through a consumer group count.
         */
        default long awaitedKeys(boolean isOfGroups) {
            return 0;
        }
    }

    public Databases(ClientApi api, Clock clock, RandomSource random, DatabaseSettings settings, Listeners listeners) {
        this.listeners = listeners;
        this.api = api;
        this.clock = clock;
        this.random = random;
        this.settings = settings;
        this.all = IntStream.range(0, DatabaseKeys.COUNT)
                .<Database>mapToObj(
                        number -> number == 0 ? new AvailableDatabase(this, 0) : new NumberedDatabase(this, number))
                .toList();
    }

    public Database get(int number) {
        return all.get(number);
    }

    public int count() {
        return all.size();
    }

    public List<Integer> numbers() {
        return IntStream.range(0, count()).boxed().toList();
    }

    /** The number of the strict database; negative if there is none. */
    public int strictNumber() {
        return settings.agreed().current().strictDatabase();
    }

    /** Throws an error reply unless a caller can use a database now. Running a command makes this check too. */
    public void requireOpen(Requester caller, int number) {
        Failure refusal = number == 0 ? null : enter(caller, number);
        if (refusal != null) {
            Errors.orThrow(new Result.NotApplied<>(refusal));
        }
    }

    /** Notes that a caller uses a database other than 0. Returns why the caller cannot use it, or null if it can. */
    @Nullable
    Failure enter(Requester caller, int number) {
        Failure doubt = settings.agreed().doubtAbout(number);
        if (doubt != null) {
            return doubt;
        } else if (caller.isStrict(number) != (number == strictNumber())) {
            return MOVED;
        }
        caller.uses(number);
        return null;
    }

    /** @throws CommandException if the word is not the number of a database */
    public int numberIn(Bytes word) {
        long number = Argument.integer(word);
        CommandException.unless(number >= 0 && number < count(), "ERR DB index is out of range");
        return (int) number;
    }

    /** What a command would do if its key were absent. Nothing is read or stored. */
    public Executed tryOnAbsentKey(Command command) {
        return new MemoryValue().run(command, clock.wallMillis(), new CommandId(1, 1), settings.maxValueBytes());
    }

    /** Sets where this object looks up the home. Until then, it assumes that there is no home. */
    public void home(CommandHome known) {
        home = known;
    }

    /** Whether these keys of a database have one home now; without keys, whether all have. Programs are then atomic. */
    public boolean hasHome(int database, List<Bytes> keys) {
        CommandHome known = home;
        return known != null && known.exists(settings.level(), database, keys);
    }

    /** Whether these keys of a program have one home now; without keys, whether all that it could use have. */
    boolean hasHome(int database, Scope scope, List<Bytes> keys) {
        if (scope.form() != Scope.Form.TWO_DATABASES) {
            return hasHome(database, keys);
        }
        CommandHome known = home;
        int first = DatabaseKeys.databaseOf(scope.keys().getFirst());
        return known != null && known.existsForStored(settings.level(), first, Lists.transform(keys, Key::new));
    }

    /** Null if it is not known. */
    public @Nullable Partitioning partitioning() {
        CommandHome known = home;
        return known == null ? null : known.partitioning().orElse(null);
    }

    boolean awaitsHandover(int database) {
        CommandHome known = home;
        return known != null && known.awaitsHandover(settings.level(), database);
    }

    long layoutVersion() {
        CommandHome known = home;
        return known == null ? 0 : known.layoutVersion();
    }

    boolean shareRegion(int first, int second) {
        CommandHome known = home;
        return known != null && known.shareRegion(first, second);
    }

    /** Sets who is told the database and the keys of each writing program that this node has run as a unit. */
    public void onProgram(BiConsumer<Integer, Iterable<Bytes>> listener) {
        programs = listener;
    }

    /** @param used the keys of the program's commands, which its scope need not name */
    void ran(int database, Scope scope, List<Key> used) {
        if (scope.writes() && !scope.isSeparable() && scope.form() != Scope.Form.TWO_DATABASES) {
            programs.accept(database, Iterables.concat(scope.keys(), Lists.transform(used, Key::bytes)));
        }
    }

    /** Sets who is told of each write to a database that is the strict one only by default. */
    public void onUnchosenStrictWrite(IntConsumer listener) {
        unchosenWrites = listener;
    }

    void writesStrictly(int database) {
        if (!settings.agreed().current().isStrictChosen()) {
            unchosenWrites.accept(database);
        }
    }

    public Arrivals arrivals() {
        return listeners.arrivals;
    }

    public Clock clock() {
        return clock;
    }

    public DatabaseSettings settings() {
        return settings;
    }

    /** The deadline of an operation that begins now. */
    public long deadlineNanos() {
        return clock.monotonicNanos() + settings.timeoutNanos();
    }

    /** Counts connections and hosted programs that come or go. */
    public void countClients(int more) {
        clients.addAndGet(more);
    }

    /** Has room for one holder at a time; see {@link ReplyRoom}. */
    MemoryAccount passes() {
        return passes;
    }

    /** Counts the keys of the commands that take latches because their {@link WholeCall} was declined. */
    MemoryAccount declinedLatches() {
        return declinedLatches;
    }

    /** What each client may hold of replies without a reservation, so that small requests never wait for large ones. */
    long freeBytes() {
        return Math.clamp(
                settings.memory().replies().maxBytes() / 4 / Math.max(1, clients.get()),
                ByteBudget.SMALL_BYTES,
                MAX_FREE_BYTES);
    }

    public synchronized Requester newRequester(Scheduler scheduler) {
        return new Requester(api, scheduler, random.fork(), this);
    }

    /**
     * Serves the blocked clients that wait at the keys to which a caller has added elements. The stage completes when
     * they are served. Null if no client waits.
     */
    public @Nullable CompletionStage<?> serveWaiters(Requester caller) {
        SequencedSet<Requester.Place> fed = caller.takeFed();
        if (fed == null) {
            return null;
        }
        CompletionStage<?> all = null;
        for (Requester.Place place : fed) {
            CompletionStage<?> served = listeners.arrivals.arrived(place.database(), place.key());
            if (served != null) {
                all = all == null ? served : all.runAfterBoth(served, () -> {});
            }
        }
        return all;
    }

    /**
     * Tells the caller and the listeners of the change that a command has made, if any.
     *
     * @param origin the name of the client's command of which {@code command} is a step; null if the client has sent
     *     {@code command} itself
     */
    void executed(Requester caller, int database, Command command, Executed executed, @Nullable String origin) {
        if (executed.effect() != Executed.Effect.NONE) {
            announce(caller, changeOf(database, command, executed, origin), executed.copies());
        }
    }

    Announcement.Change changeOf(int database, Command command, Executed executed, @Nullable String origin) {
        return new Announcement.Change(
                database,
                command.key(),
                command.wakesWaiters(),
                listeners.changes.eventsOf(
                        command, executed, origin == null ? command.verb().name() : origin));
    }

    CompletionStage<?> roomForNotifications(Requester caller) {
        return listeners.changes.room(caller.relay());
    }

    /** @param copies how many replicas have confirmed the change */
    void announce(Requester caller, Announcement.Change change, int copies) {
        caller.confirmedBy(copies);
        Bytes key = change.key().bytes();
        if (change.wakesWaiters()) {
            caller.fed(new Requester.Place(change.database(), key));
        }
        for (int at = 0; at < change.events().size(); at++) {
            listeners.changes.publish(change.database(), key, change.events().get(at), caller.relay());
        }
    }
}
