package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.system.WorkerThread;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state of one connection. It is used on its {@linkplain #scheduler scheduler}, unless a method says otherwise. */
public final class Session {

    /** The result of a command that has {@linkplain #push sent} its replies itself. Nothing is sent for it. */
    public static final Reply NO_REPLY = new Reply.Items(Reply.Shape.PUSH, List.of());

    private final Sessions node;
    private final ReplyChannel connection;
    private final Requester caller;
    private final @Nullable RemoteClient remoteClient;
    private final Dispatcher dispatcher;
    private final LinkedHashMap<Class<?>, Object> states = new LinkedHashMap<>();
    private final List<Runnable> resets = new ArrayList<>();
    private @Nullable Queueing queueing;
    private @Nullable Consumer<@Nullable Reply> blocked;
    private @Nullable ReadListener reads;
    private @Nullable CompletableFuture<Boolean> nextRequest;
    private SlotShare share = SlotShare.WHOLE;
    private boolean readsAtReplicas;
    private boolean isMonitor;
    private int protocol = 2;
    private boolean isSubscribed;
    private boolean isClosed;

    Session(Sessions node, ReplyChannel connection, Requester caller, @Nullable RemoteClient remoteClient) {
        this.node = node;
        this.remoteClient = remoteClient;
        this.connection = connection;
        this.caller = caller;
        this.dispatcher = new Dispatcher(this, node);
    }

    /** Adds a request to the backlog. */
    public void submit(Request request) {
        dispatcher.submit(request);
        tellOfNextRequest(true);
    }

    /** Gives true when the next request arrives, and false if the session is closed before that. */
    public CompletionStage<Boolean> nextRequest() {
        if (nextRequest == null) {
            nextRequest = new CompletableFuture<>();
        }
        return isClosed ? CompletableFuture.completedFuture(false) : nextRequest;
    }

    private void tellOfNextRequest(boolean hasArrived) {
        CompletableFuture<Boolean> awaited = nextRequest;
        if (awaited != null) {
            nextRequest = null;
            awaited.complete(hasArrived);
        }
    }

    /** Begins the waiting requests that can run now, and flushes the connection. */
    public void dispatch() {
        dispatcher.dispatch();
    }

    /** The memory of the backlog: the requests that have not been answered. */
    public long backlogBytes() {
        return dispatcher.backlogBytes();
    }

    public int unanswered() {
        return dispatcher.unanswered();
    }

    /** Whether all requests have been answered. */
    public boolean isIdle() {
        return dispatcher.isIdle();
    }

    /** Sends a message at once, unless the session is closed. It does not flush. */
    public void push(Reply message) {
        if (!isClosed) {
            connection.push(message);
        }
    }

    /** Closes the connection after the reply to the running command. */
    public void quit() {
        dispatcher.quit();
    }

    /** Ends the session because its connection is gone. Commands that have begun run to their end. No others begin. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            dispatcher.stop();
            unblock(null);
            // The database stays selected, because scripts that their home has refused may yet begin here.
            endModes();
            tellOfNextRequest(false);
        }
    }

    /** Closes the connection after what has been sent, without waiting for the running command. */
    public void disconnect() {
        connection.close();
        close();
    }

    /** Whether the client gets no further messages. */
    public boolean isEnding() {
        return dispatcher.isStopped();
    }

    /** Whether a command has begun, and its reply has not been sent. */
    public boolean isRunning() {
        return dispatcher.isBusy();
    }

    /** Runs an action when the running command has been answered, or has ended without its connection. */
    public void afterReply(Runnable action) {
        dispatcher.afterReply(action);
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Ends the session's transaction and subscriptions, and selects database 0 and RESP2. */
    public void reset() {
        endModes();
        caller.select(0);
        protocol = 2;
    }

    private void endModes() {
        List.copyOf(resets).forEach(Runnable::run);
        queueing = null;
        readsAtReplicas = false;
    }

    /** Adds an action that runs at each {@link #reset}, and when the session closes. */
    public void onReset(Runnable action) {
        resets.add(action);
    }

    /** The object of this type that a feature, such as {@code WATCH}, keeps for the session. Created on first use. */
    public <T> T state(Class<T> type, Supplier<T> first) {
        Object state = states.get(type);
        if (state == null) {
            state = first.get();
            states.put(type, state);
        }
        return type.cast(state);
    }

    /** The object of this type that a feature keeps for the session; empty if none has been created. */
    public <T> Optional<T> state(Class<T> type) {
        return Optional.ofNullable(type.cast(states.get(type)));
    }

    /** Any thread. */
    public Scheduler scheduler() {
        return caller.scheduler();
    }

    /** Any thread. */
    public CommandTable commands() {
        return node.commands();
    }

    public Databases databases() {
        return node.databases();
    }

    public ReplyChannel connection() {
        return connection;
    }

    public Requester caller() {
        return caller;
    }

    /** The client of another node whose program this session runs; otherwise null. Any thread. */
    public @Nullable RemoteClient remoteClient() {
        return remoteClient;
    }

    public boolean isAuthenticated() {
        return caller.context() != null;
    }

    /** The context of the client's requests. The session must have authenticated. */
    public RequestContext context() {
        return Objects.requireNonNull(caller.context());
    }

    /** @param context null if the client has to authenticate again */
    public void authenticate(@Nullable RequestContext context) {
        caller.context(context);
    }

    /** Calls the client API as this client. The stage completes on the scheduler, and never fails. */
    public <R> CompletionStage<Result<R>> execute(Operation<R> operation) {
        return caller.execute(operation);
    }

    /** The version of RESP: 2 or 3. */
    public int protocol() {
        return protocol;
    }

    public void protocol(int version) {
        protocol = version;
    }

    public int database() {
        return caller.selected();
    }

    public boolean isDatabaseFull() {
        return isFull(database());
    }

    /** Whether this node knows that a database takes no more data. */
    public boolean isFull(int database) {
        return node.isFull(database);
    }

    public void select(int number) {
        caller.select(number);
    }

    public boolean isSubscribed() {
        return isSubscribed;
    }

    public void subscribed(boolean hasSubscriptions) {
        isSubscribed = hasSubscriptions;
    }

    public SlotShare share() {
        return share;
    }

    /** Call this before the first request. */
    public void share(SlotShare ofPort) {
        share = ofPort;
    }

    /** Whether the client has sent {@code READONLY}. */
    public boolean readsAtReplicas() {
        return readsAtReplicas;
    }

    public void readsAtReplicas(boolean isOn) {
        readsAtReplicas = isOn;
    }

    public boolean isMonitor() {
        return isMonitor;
    }

    public void monitor(boolean isOn) {
        isMonitor = isOn;
    }

    public @Nullable ReadListener reads() {
        return reads;
    }

    public void reads(@Nullable ReadListener listener) {
        reads = listener;
    }

    /** The monotonic time. Any thread. */
    public long nowNanos() {
        return databases().clock().monotonicNanos();
    }

    /**
     * Tells the node's {@link CommandObserver} that a command begins. If the client keeps copies of what it reads, the
     * session has a {@link ReadListener}, which is told first.
     */
    public void began(CommandObserver.Source source, CommandSpec command, Request request) {
        ReadListener listener = reads;
        if (listener != null) {
            listener.began(source, command, request);
        }
        node.observer().began(this, source, command, request);
    }

    public void ended(CommandObserver.Source source, CommandSpec command, Request request, Reply reply, long nanos) {
        node.observer().ended(this, source, command, request, reply, nanos);
    }

    /** Tells the node's {@link CommandObserver} that a command of a forwarded program has ended at the home. */
    public void endedAtHome(EndedCall call) {
        node.observer().endedAtHome(this, call);
    }

    /** The duration from which this node logs a command as slow; negative if it logs none. */
    public long slowMicros() {
        return node.observer().slowMicros();
    }

    public @Nullable Queueing queueing() {
        return queueing;
    }

    public void queueing(@Nullable Queueing queue) {
        queueing = queue;
    }

    /** How many commands wait for {@code EXEC}; -1 outside a transaction. */
    public int queuedCommands() {
        return queueing == null ? -1 : queueing.size();
    }

    /** @param unblock ends the wait of the running command; null when the command waits no more */
    public void blocked(@Nullable Consumer<@Nullable Reply> unblock) {
        blocked = unblock;
        if (unblock != null) {
            dispatcher.blocked();
        }
    }

    public boolean isBlocked() {
        return blocked != null;
    }

    /** Ends a blocking command with a reply, or with null as if it had timed out. False if no command is blocked. */
    public boolean unblock(@Nullable Reply reply) {
        Consumer<@Nullable Reply> unblock = blocked;
        if (unblock != null) {
            unblock.accept(reply);
        }
        return unblock != null;
    }

    /**
     * Runs a command that a script has called. Any thread. The stage never fails.
     *
     * <p>The command begins in the calling thread if that is a {@link WorkerThread} (a thread that may wait for the
     * disk), the database is an available one, and the command's handler takes the keyspace. The stage is then complete
     * on return, or completes on any thread. In all other cases the command runs on the scheduler, and the stage
     * completes there.
     */
    public CompletionStage<Reply> call(Keyspace keyspace, Request request) {
        CommandSpec command = commands().find(request.words().getFirst());
        Reply refusal = RequestRules.inScript(command, request);
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        CommandSpec known = Objects.requireNonNull(command);
        began(CommandObserver.Source.SCRIPT, known, request);
        long beganNanos = nowNanos();
        CompletionStage<Reply> running =
                WorkerThread.isCurrent() && !keyspace.isTentative() && !(known.handler() instanceof Handler.Local)
                        ? startInside(keyspace, known, request)
                        : CompletableFuture.completedFuture(request)
                                .thenComposeAsync(_ -> runInside(keyspace, known, request), scheduler()::execute);
        return running.handle((given, thrown) -> {
            Reply reply = thrown == null ? given : Errors.of(thrown);
            ended(CommandObserver.Source.SCRIPT, known, request, reply, nowNanos() - beganNanos);
            return reply;
        });
    }

    /**
     * Runs a request as a step of a program. In the strict database a run of a program is <i>tentative</i>: its changes
     * can be dropped, and the program be run again. So there a command with the flag {@code EFFECT}, such as {@code
     * PUBLISH}, which cannot be taken back, is put off until the commit and replies 0.
     */
    public CompletionStage<Reply> runInside(Keyspace keyspace, CommandSpec command, Request request) {
        return caller.guard(() -> startInside(keyspace, command, request));
    }

    /** Works like {@link #runInside}, but the stage may fail, and may complete on any thread. */
    private CompletionStage<Reply> startInside(Keyspace keyspace, CommandSpec command, Request request) {
        keyspace.stepsOf(command.name());
        try {
            return switch (command.handler()) {
                case Handler.OnKey(Verb verb) -> keyspace.call(CommandSpec.commandOf(verb, request));
                case Handler.OnKeys program -> program.run(this, request, keyspace);
                case Handler.TwoWays both
                when keyspace.isTentative() && command.has(CommandSpec.Flag.EFFECT) -> {
                    keyspace.afterCommit(
                            () -> caller.guard(() -> both.alone().run(this, request)), request.sizeBytes());
                    yield CompletableFuture.completedFuture(Reply.of(0));
                }
                case Handler.TwoWays both -> both.nested().run(this, request, keyspace);
                case Handler.Local local -> local.run(this, request);
            };
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Runs a request by itself, outside of any program. */
    public CompletionStage<Reply> run(CommandSpec command, Request request) {
        return switch (command.handler()) {
            case Handler.Local local -> local.run(this, request);
            case Handler.TwoWays both -> both.alone().run(this, request);
            case Handler.OnKey _, Handler.OnKeys _ -> {
                Database selected = databases().get(database());
                Scope scope = command.scopeOf(request);
                KeyProgram program = keyspace -> startInside(keyspace, command, request);
                yield command.has(CommandSpec.Flag.SCRIPT)
                        ? runProgram(new ClientProgram(database(), request), selected, scope, program)
                        : command.has(CommandSpec.Flag.WHOLE)
                                ? selected.runWhole(caller, scope, program)
                                : selected.run(caller, scope, program);
            }
        };
    }

    /**
     * Runs a script or transaction. It may be forwarded to the home if it would hold latches for all its keys, unless
     * another node has already forwarded it to this one.
     *
     * @param program carries the script or transaction out at this node
     */
    public CompletionStage<Reply> runProgram(ClientProgram sent, Database database, Scope scope, KeyProgram program) {
        return remoteClient == null && database.latches(caller, scope)
                ? node.route().run(this, sent, scope, () -> database.run(caller, scope, program))
                : database.run(caller, scope, program);
    }
}
