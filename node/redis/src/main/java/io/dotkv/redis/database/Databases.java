package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.ClientApi;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The databases of a node, and who hears of their changes. Any thread. */
public final class Databases {

    private final ClientApi api;
    private final Clock clock;
    private final RandomSource random;
    private final DatabaseSettings settings;
    private final List<Database> all;
    private final ByteBudget room;
    private final Listeners listeners;

    /** Who hears of changes. */
    public record Listeners(ChangeListener changes, Arrivals arrivals) {

        public static final Listeners NONE = of((_, _) -> null);

        /** Without keyspace notifications. */
        public static Listeners of(Arrivals arrivals) {
            return new Listeners((_, _, _, _) -> {}, arrivals);
        }
    }

    /** Hears that a list or sorted set has got elements. Any thread. */
    @FunctionalInterface
    public interface Arrivals {

        /** Returns when those who wait for the key here have been served; null if nobody does. */
        @Nullable
        CompletionStage<?> arrived(int database, Bytes key);
    }

    public Databases(ClientApi api, Clock clock, RandomSource random, DatabaseSettings settings, Listeners listeners) {
        this.room = new ByteBudget(settings.roomBytes());
        this.listeners = listeners;
        this.api = api;
        this.clock = clock;
        this.random = random;
        this.settings = settings;
        this.all = List.of(new AvailableDatabase(this), new StrictDatabase(this));
    }

    public Database get(int number) {
        return all.get(number);
    }

    public int count() {
        return all.size();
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

    /** The memory of running transactions and of intermediate results. */
    public ByteBudget room() {
        return room;
    }

    public synchronized Requester newRequester(Scheduler scheduler) {
        return new Requester(api, scheduler, random.fork());
    }

    /** Serves those who wait for what a caller has added. Null if there is nothing to wait for. */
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

    /** @param origin null for the command itself */
    void executed(Requester caller, int database, Command command, Executed executed, @Nullable String origin) {
        if (executed.effect() == Executed.Effect.NONE) {
            return;
        }
        caller.confirmedBy(executed.copies());
        String verb = command.verb().name();
        if (command.wakesWaiters()) {
            caller.fed(new Requester.Place(database, command.key().bytes()));
        }
        listeners.changes.changed(database, command, executed, origin == null ? verb : origin);
    }
}
