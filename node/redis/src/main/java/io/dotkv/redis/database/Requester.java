package io.dotkv.redis.database;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.system.WorkerThread;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.Partitioning;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client as the databases see it. It is used on its scheduler, where the stages of its calls complete too. While a
 * script of the client runs, a {@link WorkerThread} may call in its place.
 */
public final class Requester {

    private final ClientApi api;
    private final Scheduler scheduler;
    private final RandomSource random;
    private final RandomSource ids;
    private final AgreedSettings agreed;
    private final ReplyRoom room;
    private @Nullable ClientWrites writes;
    private volatile @Nullable RequestContext context;
    private @Nullable LinkedHashSet<Place> fed;
    private @Nullable MessageRelay relay;
    private @Nullable ItemSpool spool;
    private @Nullable HostedCall hostedCall;
    private volatile @Nullable BiConsumer<Operation<?>, Object> onDone;

    /** The thread that is in {@link #withoutYield}. Other threads only compare it with themselves. */
    private @Nullable Thread unyielding;

    private int copies = Integer.MAX_VALUE;
    private int selected;

    /** The strict database as of the beginning of the running command, so that no command mixes two key spaces. */
    private int strictNumber;

    /** One bit for each database that it has used. */
    private int used;

    /** A key of a database. */
    public record Place(int database, Bytes key) {}

    Requester(ClientApi api, Scheduler scheduler, RandomSource random, Databases databases) {
        this.agreed = databases.settings().agreed();
        this.strictNumber = databases.strictNumber();
        this.room = new ReplyRoom(databases, scheduler);
        this.api = api;
        this.scheduler = scheduler;
        this.random = random;
        this.ids = random.fork();
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public ReplyRoom room() {
        return room;
    }

    /** Null unless the replies of its running commands go to a connection as they are. */
    @Nullable
    ItemSpool spool() {
        return spool;
    }

    public void spool(@Nullable ItemSpool ofConnection) {
        spool = ofConnection;
    }

    public RandomSource random() {
        return random;
    }

    /** The database that it has selected. */
    public int selected() {
        return selected;
    }

    public void select(int database) {
        selected = database;
    }

    /** Whether a number stands for the strict keys in the running command. */
    public boolean isStrict(int database) {
        return database == strictNumber;
    }

    void uses(int database) {
        used |= 1 << database;
    }

    /** Takes the present strict number, between commands. False if a number that it has used has changed its keys. */
    public boolean follow(int number) {
        int before = strictNumber;
        strictNumber = number;
        return before == number || !(hasUsed(before) || hasUsed(number));
    }

    private boolean hasUsed(int database) {
        return database > 0 && (used & (1 << database)) != 0;
    }

    /** A role for a key of a database. Strict keys share the grants of database 0. */
    public Access access(Access.Role role, int database, Bytes key) {
        return role.on(isStrict(database) ? 0 : database, key);
    }

    /** Null until it has authenticated. */
    public @Nullable RequestContext context() {
        return context;
    }

    public void context(@Nullable RequestContext authenticated) {
        context = authenticated;
    }

    /** Takes its messages in place of the bus. Null unless it is the client of another node. */
    public @Nullable MessageRelay relay() {
        return relay;
    }

    public void relay(MessageRelay toItsNode) {
        relay = toItsNode;
    }

    /** Null unless it runs a program that another node has forwarded with a ticket. */
    public @Nullable HostedCall hostedCall() {
        return hostedCall;
    }

    public void hostedCall(HostedCall call) {
        hostedCall = call;
    }

    /** Whether its program is left to the node that has forwarded it. */
    public boolean isGivenBack() {
        return hostedCall != null && hostedCall.isGivenBack();
    }

    /** Sets who sees the value of each operation that is done, on any thread and before its caller does. */
    public void onDone(@Nullable BiConsumer<Operation<?>, Object> listener) {
        onDone = listener;
    }

    /**
     * Whether its scripts must not share a commit. Whoever sees its operations would take all writes of that commit for
     * its own. And a refusal for its rate would undo the scripts on which that rate was spent.
     */
    boolean needsOwnCommits() {
        return onDone != null || hasRateLimit();
    }

    public boolean hasRateLimit() {
        return Objects.requireNonNull(context).caller().hasRateLimit();
    }

    /** Whether somebody sees its operations, and tells its writes from others by their events. */
    boolean needsDeltas() {
        return onDone != null;
    }

    /** Any thread. */
    boolean hasUserOf(Requester other) {
        RequestContext own = context;
        RequestContext its = other.context;
        return own != null
                && its != null
                && own.caller().name().equals(its.caller().name());
    }

    /** Notes a commit that another requester has made for this one too. Any thread. */
    void shared(CommitCommands commit, int confirmedCopies) {
        Partitioning partitioning = agreed.regionalPartitioning();
        if (partitioning != null) {
            writes().done(commit, confirmedCopies, partitioning);
        }
    }

    /** Calls the client API. The stage never fails. */
    public <R> CompletionStage<Result<R>> execute(Operation<R> operation) {
        return inNextTask(begin(operation).handle(Requester::resultOf));
    }

    /**
     * Begins the last requests that a client has sent, on the scheduler. If their first call is answered at once, they
     * go on without a further task, because the client is about to give up its turn anyway.
     */
    public <T> T withoutYield(Supplier<T> begin) {
        unyielding = Thread.currentThread();
        try {
            return begin.get();
        } finally {
            unyielding = null;
        }
    }

    /** Continues in a task of its own, so that other clients get a turn. A worker need not wait for that. */
    <T> CompletionStage<T> inNextTask(CompletableFuture<T> running) {
        boolean goesOn = Thread.currentThread().equals(unyielding);
        if (goesOn) {
            unyielding = null;
        }
        return (goesOn || WorkerThread.isCurrent()) && running.isDone()
                ? running
                : running.thenApplyAsync(value -> value, scheduler::execute);
    }

    /** Calls the client API, and tells the result on the thread that has it first, which may be this one. */
    public <R> void start(Operation<R> operation, Consumer<Result<R>> onEnd) {
        CompletableFuture<Result<R>> running;
        try {
            running = begin(operation);
        } catch (RuntimeException e) {
            running = CompletableFuture.failedFuture(e);
        }
        if (running.state() == Future.State.SUCCESS) {
            onEnd.accept(running.resultNow());
        } else {
            var _ = running.whenComplete((result, thrown) -> onEnd.accept(resultOf(result, thrown)));
        }
    }

    private static <R> Result<R> resultOf(@Nullable Result<R> result, @Nullable Throwable thrown) {
        return result != null ? result : new Result.Unknown<>(Errors.defect(thrown));
    }

    /** A stage that is complete already, or that completes on the scheduler. */
    public <T> CompletionStage<T> onScheduler(CompletableFuture<T> running) {
        return running.isDone() ? running : running.whenCompleteAsync((_, _) -> {}, scheduler::execute);
    }

    private <R> CompletableFuture<Result<R>> begin(Operation<R> operation) {
        RequestContext own = Objects.requireNonNull(context);
        CompletableFuture<Result<R>> running = (hostedCall == null
                        ? api.execute(own, operation)
                        : hostedCall.admit(operation, () -> api.execute(own, operation)))
                .toCompletableFuture();
        BiConsumer<Operation<?>, Object> listener = onDone;
        if (listener != null) {
            running = running.whenComplete((result, _) -> {
                if (result instanceof Result.Done<R>(R value)) {
                    listener.accept(operation, value);
                }
            });
        }
        Partitioning partitioning = agreed.regionalPartitioning();
        if (partitioning != null) {
            running = running.whenComplete((result, _) -> {
                if (result instanceof Result.Done<R>(R value)) {
                    writes().done(operation, value, partitioning);
                }
            });
        }
        return running;
    }

    /**
     * Fails with a {@link CommandException} unless it has a role for all these keys of the selected database. A command
     * of several steps asks first, so that it is not denied half way.
     */
    public CompletionStage<Void> require(Access.Role role, List<Bytes> keys) {
        return require(role, selected, keys);
    }

    public CompletionStage<Void> require(Access.Role role, int database, List<Bytes> keys) {
        Principal principal = Objects.requireNonNull(context).caller();
        return keys.stream()
                .map(key -> access(role, database, key))
                .filter(access -> !principal.has(access))
                .findFirst()
                .map(access -> execute(new Operation.Authorize(List.of(access))).thenAccept(Errors::orThrow))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    public boolean has(Access.Role role, int database, Bytes key) {
        return Objects.requireNonNull(context).caller().has(access(role, database, key));
    }

    /** Whether it may write one of these keys. */
    boolean mayWriteAny(int database, List<Bytes> keys) {
        Principal principal = Objects.requireNonNull(context).caller();
        return keys.stream().anyMatch(key -> principal.has(access(Access.Role.WRITE, database, key)));
    }

    /** Starts something that may throw, or end on any thread. The stage never fails. */
    public CompletionStage<Reply> guard(Supplier<CompletionStage<Reply>> start) {
        CompletableFuture<Reply> started;
        try {
            started = start.get().exceptionally(Errors::of).toCompletableFuture();
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(Errors.of(e));
        }
        return onScheduler(started);
    }

    /** Runs a step until it gives false. The stack does not grow with the steps. */
    public static CompletionStage<Void> repeat(Supplier<CompletionStage<Boolean>> step) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        repeat(step, ended);
        return ended;
    }

    private static void repeat(Supplier<CompletionStage<Boolean>> step, CompletableFuture<Void> ended) {
        CompletableFuture<Boolean> more;
        try {
            do {
                more = step.get().toCompletableFuture();
            } while (more.state() == Future.State.SUCCESS && more.resultNow());
        } catch (RuntimeException e) {
            more = CompletableFuture.failedFuture(e);
        }
        var _ = more.whenComplete((again, thrown) -> {
            if (thrown != null) {
                ended.completeExceptionally(thrown);
            } else if (again) {
                repeat(step, ended);
            } else {
                ended.complete(null);
            }
        });
    }

    /**
     * How many of so many replicas have confirmed its last change: all before the first, a majority of a strict one.
     */
    public int copiesAmong(int replicas) {
        return copies == 0 ? Consistency.QUORUM.required(replicas) : Math.min(copies, replicas);
    }

    /** How many replicas have confirmed its last change: the highest number before the first, and 0 for a majority. */
    public int copies() {
        return copies;
    }

    public void copies(int replicas) {
        copies = replicas;
    }

    /** Takes out what its programs have left here, for the node of its client. */
    public Footprint footprint() {
        ClientWrites.Question own = writes().ask(0);
        SequencedSet<Place> places = takeFed();
        return new Footprint(copies, places == null ? List.of() : List.copyOf(places), own.events(), own.atLeast());
    }

    /** Takes over what a program has left at the home, as if it had run here. */
    public void adopt(Footprint footprint) {
        copies = footprint.copies();
        footprint.fed().forEach(this::fed);
        if (!footprint.writes().isEmpty()) {
            writes().add(footprint.writes(), footprint.writeCopies());
        }
    }

    void confirmedBy(int replicas) {
        copies = replicas;
        if (replicas == 0 && agreed.regionalPartitioning() != null) {
            writes().wroteStrictKey();
        }
    }

    /** What it has written while the cluster has had regions. Any thread. */
    public synchronized ClientWrites writes() {
        if (writes == null) {
            writes = new ClientWrites();
        }
        return writes;
    }

    synchronized CommandId newId() {
        return new CommandId(ids.nextLong(), ids.nextLong());
    }

    void fed(Place place) {
        if (fed == null) {
            fed = new LinkedHashSet<>();
        }
        fed.add(place);
    }

    /** The lists and sorted sets that it has added to since the last call; null if there are none. */
    @Nullable
    SequencedSet<Place> takeFed() {
        LinkedHashSet<Place> taken = fed;
        fed = null;
        return taken;
    }
}
