package io.dotkv.simulation;

import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.simulation.history.ClientRead;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.simulation.machine.NodeNetwork;
import io.dotkv.simulation.machine.NodeProcess;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.storage.api.Mutation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * A client that puts, gets, deletes and scans, with and without contexts, changes data types, at all levels, one
 * request after the other and each through any node. Some of its reads are given the context of its last answer about
 * the key, and some are monotonic.
 */
final class SimulatedClient {
    private final String name;
    private final World world;
    private final RandomSource random;
    private final TypedClient typed;
    private final NodeProcess endpoint;
    private final Map<Key, ContextToken> contexts = new TreeMap<>();
    private boolean over;
    private boolean busy;
    private final Map<Key, Session> sessions = new TreeMap<>();

    /** The region through whose nodes it sends most requests; empty without regions. */
    private final String home;

    private final boolean marksRetries;

    private String region = "";

    private Optional<SimulatedNode> called = Optional.empty();
    private int requests;
    private int reads;
    private long acknowledged;
    private long answered;

    /** A context with the events that its answer showed or made, and the region that gave the answer. */
    private record Session(ContextToken context, List<Dot> seen, String region) {}

    SimulatedClient(String name, World world) {
        this.name = name;
        this.world = world;
        this.random = world.random().fork();
        this.marksRetries = random.nextInt(4) > 0;
        this.typed = new TypedClient(this);
        this.endpoint = world.outsider(name, random);
        this.home =
                world.shape().regions().isNone() ? "" : world.anyNode(random).region();
    }

    String name() {
        return name;
    }

    World world() {
        return world;
    }

    RandomSource random() {
        return random;
    }

    NodeProcess endpoint() {
        return endpoint;
    }

    /** Whether it marks its retries. A client of an older release does not. */
    boolean marksRetries() {
        return marksRetries;
    }

    void begin() {
        think();
    }

    /** Begins no further request. */
    void end() {
        over = true;
    }

    /** Whether it begins no further request. */
    boolean isOver() {
        return over;
    }

    /** Whether no request is under way. */
    boolean isIdle() {
        return !busy;
    }

    long acknowledged() {
        return acknowledged;
    }

    long answered() {
        return answered;
    }

    /** Begins the next request after a while. */
    void think() {
        busy = false;
        long nanos = Long.remainderUnsigned(random.nextLong(), 2 * world.shape().thinkNanos() + 1);
        endpoint.in(nanos, this::act);
    }

    private void act() {
        if (over) {
            return;
        }
        busy = true;
        if (typed.isNext()) {
            typed.act();
            return;
        }
        int choice = random.nextInt(100);
        Key key = Key.of("k" + random.nextInt(world.shape().keys()));
        if (choice < 35) {
            read(key);
        } else if (choice < 38) {
            scan();
        } else {
            boolean isDelete = choice >= 88;
            boolean withContext = random.nextInt(2) == 0;
            String id = nextId();
            Mutation<ContextToken> body = new Mutation.Replace<>(
                    isDelete ? Optional.empty() : Optional.of(Bytes.utf8("v" + id)),
                    withContext ? Optional.ofNullable(contexts.get(key)) : Optional.empty());
            new SimulatedWrite(this, id, key, body, level()).attempt();
        }
    }

    /** A request id. */
    String nextId() {
        requests++;
        return name + "-" + requests;
    }

    /** A level that is drawn. */
    Consistency level() {
        if (!home.isEmpty()) {
            return switch (random.nextInt(12)) {
                case 0 -> Consistency.ONE;
                case 1, 2 -> Consistency.QUORUM;
                case 3 -> Consistency.EACH_QUORUM;
                case 4, 5, 6 -> Consistency.DEFAULT;
                default -> Consistency.LOCAL_QUORUM;
            };
        }
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> Consistency.ONE;
            case 3 -> Consistency.TWO;
            case 4 -> Consistency.ALL;
            default -> Consistency.QUORUM;
        };
    }

    /** A level for a read. EACH_QUORUM is for writes. */
    Consistency readLevel() {
        Consistency level = level();
        return level == Consistency.EACH_QUORUM ? Consistency.LOCAL_QUORUM : level;
    }

    /** How many replicas must answer. */
    int required(Consistency level) {
        return world.promises().required(level);
    }

    long timeoutNanos() {
        return (100 + random.nextInt(random.nextInt(3) == 0 ? 300 : 3_000)) * World.MILLI;
    }

    /** Calls any node, which is given the deadline by its own clock. The answer is awaited a little longer. */
    <T> CompletionStage<T> call(
            String what, long timeoutNanos, BiFunction<Replication, Long, CompletionStage<T>> request) {
        NodeNetwork.Handler<T> handler =
                there -> request.apply(there.replication(), there.clock().monotonicNanos() + timeoutNanos);
        List<SimulatedNode> near = home.isEmpty() || random.nextInt(6) == 0 ? world.nodes() : world.nodesIn(home);
        SimulatedNode node = SimulatedNode.anyCalled(near, world.nodes(), random);
        region = node.region();
        called = Optional.of(node);
        return world.network()
                .call(endpoint, node.host().address(), what, timeoutNanos + timeoutNanos / 4, false, handler);
    }

    /** The region of the node that it called last. */
    String region() {
        return region;
    }

    /** A write was acknowledged. */
    void wrote(Key key, ContextToken context, Optional<Dot> dot) {
        acknowledged++;
        sessions.put(key, new Session(context, dot.stream().toList(), region));
        if (random.nextInt(2) == 0) {
            contexts.put(key, context);
        }
    }

    /** A read of data types was answered. */
    void sawContent() {
        answered++;
    }

    private void read(Key key) {
        Consistency level = readLevel();
        reads++;
        boolean monotonic = reads % 4 == 1;
        Optional<Session> session = reads % 3 == 0 ? Optional.ofNullable(sessions.get(key)) : Optional.empty();
        long beganNanos = world.time().monotonicNanos();
        String what = "get " + TraceText.of(key) + " at " + level + (monotonic ? " monotonic" : "")
                + (session.isPresent() ? " with a context" : "");
        Optional<ContextToken> context = session.map(Session::context);
        call(
                        what,
                        timeoutNanos(),
                        (node, deadlineNanos) ->
                                node.read(new Operation.Read(key, level, context, monotonic, deadlineNanos)))
                .whenComplete((result, failure) -> {
                    if (result instanceof Result.Done<PlainValues>(PlainValues plain)) {
                        // The writes of a region that is given up may never reach another.
                        List<Dot> seen = session.filter(earlier -> earlier.region.equals(region)
                                        || !world.promises().isGivenUp(earlier.region))
                                .map(Session::seen)
                                .orElse(List.of());
                        saw(key, level, beganNanos, seen, monotonic, plain.values(), plain.context());
                    } else {
                        world.trace().event(name, "get " + TraceText.of(key) + " fails");
                    }
                    think();
                });
    }

    private void saw(
            Key key,
            Consistency level,
            long beganNanos,
            List<Dot> session,
            boolean monotonic,
            List<Leaf> values,
            ContextToken context) {
        answered++;
        contexts.put(key, context);
        sessions.put(key, new Session(context, values.stream().map(Leaf::dot).toList(), region));
        world.trace().event(name, "got " + TraceText.of(key) + " at " + level + ": " + TraceText.of(values));
        world.read(new ClientRead(
                name,
                key,
                required(level),
                world.promises().readIn(level, region),
                beganNanos,
                world.time().monotonicNanos(),
                session,
                monotonic,
                isAtRemovedNode(),
                values));
    }

    private boolean isAtRemovedNode() {
        return called.flatMap(SimulatedNode::departure)
                .filter(departure -> departure.how() == DepartedMember.How.REMOVED)
                .isPresent();
    }

    private void scan() {
        Consistency level = readLevel();
        long beganNanos = world.time().monotonicNanos();
        long timeoutNanos = timeoutNanos();
        int size = 1 + random.nextInt(30);
        call(
                        "scan at " + level,
                        timeoutNanos,
                        (node, deadlineNanos) -> node.scan(
                                new Operation.Scan(Bytes.EMPTY, Optional.empty(), size, level, deadlineNanos)))
                .whenComplete((result, failure) -> {
                    if (result instanceof Result.Done<ScanPage>(ScanPage scanned)) {
                        scanned(scanned, level, beganNanos);
                    }
                    think();
                });
    }

    private void scanned(ScanPage scanned, Consistency level, long beganNanos) {
        Map<Key, ScanPage.Entry> entries = new TreeMap<>();
        scanned.entries().forEach(entry -> entries.put(entry.key(), entry));
        entries.forEach((key, entry) -> saw(key, level, beganNanos, List.of(), false, entry.values(), entry.context()));
        if (scanned.next().isEmpty()) {
            long nowNanos = world.time().monotonicNanos();
            for (Key key : world.history().keys()) {
                if (!entries.containsKey(key)) {
                    world.read(new ClientRead(
                            name,
                            key,
                            required(level),
                            world.promises().readIn(level, region),
                            beganNanos,
                            nowNanos,
                            List.of(),
                            false,
                            isAtRemovedNode(),
                            List.of()));
                }
            }
        }
    }
}
