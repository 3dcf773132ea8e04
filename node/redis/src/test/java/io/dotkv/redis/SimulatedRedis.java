package io.dotkv.redis;

import io.dotkv.bus.Bus;
import io.dotkv.bus.BusPorts;
import io.dotkv.bus.FarMembers;
import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.redis.blocking.PendingPops;
import io.dotkv.redis.blocking.UnconfirmedPops;
import io.dotkv.redis.blocking.WaitingLines;
import io.dotkv.redis.database.AgreedSettings;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.forward.ForwardingPorts;
import io.dotkv.redis.forward.ProgramForwarder;
import io.dotkv.redis.forward.ProgramHost;
import io.dotkv.redis.forward.grpc.GrpcProgramStreams;
import io.dotkv.redis.forward.grpc.ProgramGrpcService;
import io.dotkv.redis.keys.DataCommands;
import io.dotkv.redis.pubsub.KeyWakeups;
import io.dotkv.redis.pubsub.PubSubCommands;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.CountingNodes;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.batch.BatchingApi;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes with Redis sessions, buses, coordinators and storages, on one thread and on virtual time. There are no
 * sockets, so there are no commands of the packages {@code connection} and {@code script}, except a plain {@code PING},
 * and an {@code EVAL} that calls the verbs of its text, such as {@code incr,get}, on its key.
 */
public final class SimulatedRedis implements AutoCloseable {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final CountingNodes replicas;
    private final SimulatedTime time;
    private final Map<String, ManagedChannel> wires = new HashMap<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<Sessions> nodes = new ArrayList<>();
    private final List<Bus> buses;
    private final Map<String, ProgramGrpcService> programServices = new HashMap<>();
    private final List<FaultyStreams> programLines = new ArrayList<>();
    private final List<ProgramHost> hosts = new ArrayList<>();
    private final int[] operations = new int[NAMES.size()];
    private final Set<Integer> redelivering;
    private final List<UnconfirmedPops> unconfirmed = new ArrayList<>();
    private final List<PendingPops> pending = new ArrayList<>();
    private final Set<String> dead = new HashSet<>();
    private boolean losesNextAnswer;
    private int commits;
    private boolean areBusesStalled;
    private boolean losesNextCommit;
    private boolean refusesSpills;
    private boolean areHostsStopping;
    private int undoneCommit;
    private Predicate<Command> isLost = _ -> false;
    private Predicate<Command> isDelayed = _ -> false;
    private Duration delay = Duration.ZERO;
    private Duration answerDelay = Duration.ZERO;
    private Predicate<Command> isIntruded = _ -> false;
    private @Nullable Command intruder;
    private KeyspaceSettings settings = KeyspaceSettings.DEFAULT;

    public SimulatedRedis() {
        this(Set.of());
    }

    /** @param redelivering the databases that the option {@code --redis-redeliver} names */
    public SimulatedRedis(Set<Integer> redelivering) {
        this(new CountingNodes(), redelivering);
    }

    public SimulatedRedis(CountingNodes replicas, Set<Integer> redelivering) {
        this.replicas = replicas;
        this.time = replicas.time();
        this.redelivering = redelivering;
        buses = NAMES.stream().map(this::newBus).toList();
        for (Bus bus : buses) {
            bus.follow(NAMES.stream().map(SimulatedRedis::member).toList());
            nodes.add(newSessions(nodes.size(), bus));
        }
        time.runFor(10 * SECOND);
    }

    /** A new connection to database 0 of the first node. */
    public SessionClient client() {
        return client(0, 0);
    }

    /** A new connection. The numbers from 0 on stand for the three nodes in turn. */
    public SessionClient client(int node, int database) {
        SessionClient client = new SessionClient(nodes.get(node % nodes.size()), time);
        client.expect("SELECT " + database + " > OK");
        return client;
    }

    /** What the nodes have done so far. */
    public CountingNodes.Cost cost() {
        return replicas.cost();
    }

    /** How many cursors the engines have opened so far. */
    public long cursors() {
        return replicas.cursors();
    }

    /** How many events the first node has. */
    public long events() {
        var clocks = replicas.storage(0).call(new Requests.Clocks(Set.of())).toCompletableFuture();
        var _ = time().runUntil(clocks::isDone, Duration.ofSeconds(1).toNanos());
        return ((Outcome.Done<List<PartitionClock>>) clocks.join())
                .value().stream().mapToLong(each -> each.clock().size()).sum();
    }

    /** How many operations the sessions of a node have given to its client API. */
    public int operations(int node) {
        return operations[node];
    }

    /** How many commits of programs all nodes have begun. */
    public int commits() {
        return commits;
    }

    /** On which the programs of a node travel. */
    public FaultyStreams lines(int node) {
        return programLines.get(node);
    }

    public ProgramHost host(int node) {
        return hosts.get(node);
    }

    public Bus bus(int node) {
        return buses.get(node);
    }

    /** From now on, each bus takes the others for those of other regions. The replicas stay close together. */
    public void separateBuses() {
        for (Bus bus : buses) {
            bus.follow(NAMES.stream().map(SimulatedRedis::member).toList(), new FarMembers(Set.copyOf(NAMES), false));
        }
        time.runFor(SECOND);
    }

    /** From now on, no bus asks another one for further messages. */
    public void stallBuses() {
        areBusesStalled = true;
    }

    /** All nodes learn at once that another number has the strict keys. */
    public void moveStrictDatabase(int number) {
        settings = new KeyspaceSettings(number, settings.caches(), settings.strictOptions(), settings.regions());
    }

    /** From now on, a call with such a command has an unknown outcome. */
    public void loseCommands(Predicate<Command> chosen) {
        isLost = chosen;
    }

    /** After so many further commits of programs, one is undone as by a change of the home. */
    public void undoCommitAfter(int others) {
        undoneCommit = commits + others + 1;
    }

    /** From now on, the nodes tell their forwarded programs that they serve no more. */
    public void stopHosts() {
        areHostsStopping = true;
    }

    /** From now on, homes have no room for the segments of large programs. */
    public void refuseSpills() {
        refusesSpills = true;
    }

    /** The next commit of a program does not arrive, and has an unknown outcome. */
    public void loseNextCommit() {
        losesNextCommit = true;
    }

    /** Runs a command before the next call with a chosen one, as if a fault had ended the latches of that call. */
    public void intrude(Command command, Predicate<Command> chosen) {
        intruder = command;
        isIntruded = chosen;
    }

    public SimulatedTime time() {
        return time;
    }

    /** Lets virtual time pass. */
    public void pass(Duration duration) {
        time.runFor(duration.toNanos());
    }

    /** The next operation with a chosen command begins so much later. */
    public void delayCommands(Predicate<Command> chosen, Duration by) {
        isDelayed = chosen;
        delay = by;
    }

    /** The next operation with commands runs at once, and its answer comes so much later. */
    public void delayNextAnswerOfCommands(Duration by) {
        answerDelay = by;
    }

    /** From now on all storages refuse what clients add. */
    public void fillStorages() {
        IntStream.range(0, NAMES.size()).forEach(replicas::fill);
        time.runFor(2 * SECOND);
    }

    /** The node renews its lease on unconfirmed pops no more, and the others take it for dead, as after a crash. */
    public void endLease(int node) {
        unconfirmed.get(node).stop();
        takeForDead(node, true);
    }

    /** Sets what the sweeps of pending pops believe of a node. */
    public void takeForDead(int node, boolean isDead) {
        var _ = isDead ? dead.add(NAMES.get(node)) : dead.remove(NAMES.get(node));
    }

    /** A new process of the node sweeps the pending pops. */
    public void restartSweeps(int node) {
        var _ = pending.get(node).stop();
        var _ = startPendingPops(node, nodes.get(node).databases());
    }

    /** The next operation with commands runs, and has an unknown outcome. */
    public void loseNextAnswerOfCommands() {
        losesNextAnswer = true;
    }

    private PendingPops startPendingPops(int node, Databases databases) {
        PendingPops.Members members = new PendingPops.Members(
                new NodeId(NAMES.get(node)), () -> replicas.layer(node).view().map(this::withoutDead));
        PendingPops pops =
                new PendingPops(replicas.layer(node), databases, members, time, new SeededRandom(pending.size()));
        pops.start();
        return pops;
    }

    private ClusterView withoutDead(ClusterView view) {
        return new ClusterView(
                view.self(),
                view.expect(),
                view.agreement(),
                view.members().stream()
                        .filter(each -> !dead.contains(each.node().name()))
                        .toList());
    }

    private Sessions newSessions(int node, Bus bus) {
        ClientApi api = losing(node, new BatchingApi(replicas.api(node), new ByteBudget(64 << 20)));
        WaitingLines lines = new WaitingLines(new KeyWakeups(bus, time));
        Sessions sessions = new Sessions(new Databases(
                api,
                time,
                new SeededRandom(node),
                new DatabaseSettings(
                        Consistency.QUORUM, 5 * SECOND, 1 << 20, new ClientMemory(1L << 40, 1L << 40), new Agreed()),
                Databases.Listeners.of(lines)));
        sessions.databases().home(replicas.layer(node).home());
        UnconfirmedPops pops = null;
        if (!redelivering.isEmpty()) {
            pops = new UnconfirmedPops(
                    replicas.layer(node), sessions.databases(), redelivering, time, new SeededRandom(node));
            pops.start();
            unconfirmed.add(pops);
        }
        pending.add(startPendingPops(node, sessions.databases()));
        DataCommands.addTo(sessions, lines, pending.getLast(), pops, bus.bookmarks(), NAMES::size);
        new PubSubCommands(bus, new ByteBudget(1 << 20)).addTo(sessions.commands());
        sessions.commands().add(CommandSpec.local("ping", 1, Handler.immediate((_, _) -> new Reply.Status("PONG"))));
        sessions.commands()
                .add(CommandSpec.program(
                        "eval", -4, KeyPositions.counted(2), SimulatedRedis::callVerbs, CommandSpec.Flag.SCRIPT));
        letProgramsTravel(node, sessions, bus);
        return sessions;
    }

    private static CompletionStage<Reply> callVerbs(Session session, Request request, Keyspace keyspace) {
        CompletionStage<Reply> last = CompletableFuture.completedFuture(Reply.NIL);
        for (String verb : Argument.shown(request.words().get(1)).split(",", -1)) {
            Request call = new Request(List.of(Bytes.utf8(verb), request.words().get(3)));
            last = last.thenCompose(_ -> session.call(keyspace, call));
        }
        return last;
    }

    private void letProgramsTravel(int node, Sessions sessions, Bus bus) {
        NodeId self = new NodeId(NAMES.get(node));
        GrpcProgramStreams streams = new GrpcProgramStreams(self, (_, to) -> Objects.requireNonNull(wires.get(to)));
        streams.follow(NAMES.stream().map(SimulatedRedis::member).toList());
        FaultyStreams lines = new FaultyStreams(streams, replicas.layer(node).home());
        ForwardingPorts ports = new ForwardingPorts(self, lines, lines, time, bus);
        sessions.route(new ProgramForwarder(ports, sessions.databases()));
        programLines.add(lines);
        hosts.add(new ProgramHost(sessions, ports, () -> !areHostsStopping));
        Objects.requireNonNull(programServices.get(self.name())).serve(hosts.getLast());
    }

    private ClientApi losing(int node, ClientApi api) {
        return new ClientApi() {
            @Override
            public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
                operations[node]++;
                if (refusesSpills && operation instanceof SpillCommands) {
                    @SuppressWarnings("unchecked") // A spill gives a Boolean.
                    R isSpilled = (R) Boolean.FALSE;
                    return Result.done(isSpilled);
                }
                commits += operation instanceof CommitCommands ? 1 : 0;
                if (operation instanceof CommitCommands commit && commits == undoneCommit) {
                    commit.epochs().broken();
                    return Result.refused(new Failure(Failure.Reason.REFUSED_BY_REPLICAS, "It was undone."));
                }
                if (operation instanceof RunCommands run && hasCommand(run, isDelayed)) {
                    isDelayed = _ -> false;
                    return CompletableFuture.supplyAsync(() -> operation, task -> time.schedule(task, delay.toNanos()))
                            .thenCompose(late -> execute(context, late));
                }
                if (operation instanceof RunCommands && !answerDelay.isZero()) {
                    long nanos = answerDelay.toNanos();
                    answerDelay = Duration.ZERO;
                    return api.execute(context, operation)
                            .thenApplyAsync(result -> result, task -> time.schedule(task, nanos));
                }
                if (operation instanceof RunCommands && losesNextAnswer) {
                    losesNextAnswer = false;
                    return api.execute(context, operation)
                            .thenApply(
                                    _ -> new Result.Unknown<>(new Failure(Failure.Reason.DEADLINE, "No answer came.")));
                }
                Command first = intruder;
                if (first != null && operation instanceof RunCommands run && hasCommand(run, isIntruded)) {
                    intruder = null;
                    return api.execute(context, run.with(List.of(first), new CommandId(1, 1), run.holder()))
                            .thenCompose(_ -> execute(context, operation));
                }
                boolean isLostCommit = losesNextCommit && operation instanceof CommitCommands;
                losesNextCommit &= !isLostCommit;
                return isLostCommit || (operation instanceof RunCommands run && hasCommand(run, isLost))
                        ? CompletableFuture.completedFuture(
                                new Result.Unknown<>(new Failure(Failure.Reason.DEADLINE, "No answer came.")))
                        : api.execute(context, operation);
            }
        };
    }

    private Bus newBus(String name) {
        Bus bus = new Bus(
                new BusPorts(new NodeId(name), time, time, (_, to) -> Objects.requireNonNull(wires.get(to))),
                HeapPool.unbounded(),
                4 << 20,
                "");
        String address = InProcessServerBuilder.generateName();
        try {
            servers.add(InProcessServerBuilder.forName(address)
                    .addService(bus.service())
                    .addService(programServices.computeIfAbsent(name, _ -> new ProgramGrpcService(() -> time)))
                    .directExecutor()
                    .build()
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        wires.put(
                name,
                InProcessChannelBuilder.forName(address)
                        .intercept(new Stalling())
                        .directExecutor()
                        .build());
        return bus;
    }

    private static boolean hasCommand(RunCommands run, Predicate<Command> test) {
        return run.requests().stream().anyMatch(request -> request instanceof Command command && test.test(command));
    }

    private final class Agreed implements AgreedSettings {

        @Override
        public KeyspaceSettings current() {
            return settings;
        }
    }

    private final class Stalling implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void request(int count) {
                    if (!areBusesStalled) {
                        super.request(count);
                    }
                }
            };
        }
    }

    private static Member member(String name) {
        Addresses addresses = new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(name));
        return new Member(new NodeId(name), 1, Health.ALIVE, addresses, name, 0, "", "", 0);
    }

    @Override
    public void close() {
        wires.values().forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::shutdownNow);
    }
}
