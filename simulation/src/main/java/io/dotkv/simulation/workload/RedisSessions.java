package io.dotkv.simulation.workload;

import io.dotkv.bus.PeerBookmarks;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.Request;
import io.dotkv.redis.blocking.PendingPops;
import io.dotkv.redis.blocking.WaitingLines;
import io.dotkv.redis.blocking.WakeUps;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.forward.ForwardingPorts;
import io.dotkv.redis.forward.ProgramForwarder;
import io.dotkv.redis.forward.ProgramHost;
import io.dotkv.redis.keys.DataCommands;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.ReplyChannel;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.simulation.machine.NodeProcess;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.queue.JobScripts;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.simulation.regional.TrimScript;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The Redis sessions of the nodes, without sockets and the encoding of the protocol. */
final class RedisSessions {

    private static final long OPERATION_NANOS = 2_500 * ClientPorts.MILLI;
    private static final RequestContext ANYBODY =
            new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE);

    private final ClientPorts ports;
    private final long operationNanos;
    private final boolean forwards;
    private final Map<NodeId, Port> byNode = new TreeMap<>();
    private final LinkedHashMap<List<Bytes>, Long> lackedHomeNanos = new LinkedHashMap<>();

    private Predicate<NodeId> isUsed = _ -> true;
    private boolean sweepsPops;

    private record Port(NodeProcess process, Sessions sessions, ProgramHost host) {}

    RedisSessions(ClientPorts ports) {
        this(ports, OPERATION_NANOS, true);
    }

    /** @param forwards whether scripts and transactions travel to their home */
    RedisSessions(ClientPorts ports, long operationNanos, boolean forwards) {
        this.operationNanos = operationNanos;
        this.forwards = forwards;
        this.ports = ports;
    }

    /**
     * Lets all nodes undo the blocking pops of failed ones, even without clients. Call it before the first pipeline.
     */
    void sweepPops() {
        sweepsPops = true;
        ports.nodes().stream().filter(node -> node.isUp() && node.isMember()).forEach(this::portOf);
        ports.client().in(1_000 * ClientPorts.MILLI, this::sweepPops);
    }

    /** From now on, all nodes but these refuse the pipelines that they get. */
    void useOnly(Set<NodeId> nodes) {
        isUsed = nodes::contains;
    }

    /**
     * Tells for a time whether these keys of database 0 have had one home at each node of the formed cluster, whenever
     * a pipeline began or ended since then. Call it before the first pipeline.
     */
    LongPredicate hadOneHomeSince(List<String> keys) {
        List<Bytes> watched = keys.stream().map(Bytes::utf8).toList();
        lackedHomeNanos.putIfAbsent(watched, -1L);
        return nanos -> Objects.requireNonNull(lackedHomeNanos.get(watched)) < nanos;
    }

    private void lookForHome() {
        lackedHomeNanos.replaceAll((keys, nanos) -> haveOneHome(keys) ? nanos : ports.nowNanos());
    }

    private boolean haveOneHome(List<Bytes> keys) {
        return ports.nodes().stream()
                .filter(node ->
                        node.isUp() && node.isMember() && node.replication().layoutVersion() > 0)
                .allMatch(node -> node.replication().home().exists(ports.place().levelAt(node), 0, keys));
    }

    /** Sends a pipeline to a random node, on a new connection. */
    void send(ClientPorts from, Pipeline pipeline, Consumer<PipelineAnswer> taker) {
        String what = "database " + pipeline.database() + " " + pipeline.lines();
        from.call(what, 3 * operationNanos, (node, _) -> run(node, pipeline), replies -> {
            lookForHome();
            PipelineAnswer answer = replies.map(PipelineAnswer::of).orElse(PipelineAnswer.NONE);
            ports.world().trace().event("redis", what + " answers " + answer);
            if (answer.words().stream()
                    .anyMatch(word -> word.endsWith("(INTERNAL)") || word.startsWith("ERR unknown command"))) {
                ports.world().defect(what + " failed by a defect");
            }
            taker.accept(answer);
        });
    }

    private CompletionStage<List<Reply>> run(SimulatedNode node, Pipeline pipeline) {
        if (!isUsed.test(node.id())) {
            return CompletableFuture.completedFuture(List.of(Reply.Failed.notApplied("The node is not used.")));
        }
        lookForHome();
        Replies replies = new Replies(pipeline.requests().size(), pipeline.faulted());
        var _ = replies.all.thenAccept(all -> pipeline.left().accept(PipelineAnswer.of(all)));
        return run(node, pipeline.requests(), replies);
    }

    /** Gives requests to a node on a new connection. The stage never ends if the node dies first. */
    CompletionStage<List<Reply>> run(SimulatedNode node, List<Request> requests) {
        return run(node, requests, new Replies(requests.size(), () -> {}));
    }

    private CompletionStage<List<Reply>> run(SimulatedNode node, List<Request> requests, Replies replies) {
        Session session = portOf(node).sessions.open(replies, node.endpoint().scheduler(), ANYBODY);
        requests.forEach(session::submit);
        session.dispatch();
        return replies.all.whenCompleteAsync((_, _) -> session.close(), session.scheduler()::execute);
    }

    /** Gives a pipeline to a node, on a connection whose replies never leave that node. */
    void stall(SimulatedNode node, Pipeline pipeline) {
        Replies replies = new Replies(Integer.MAX_VALUE, () -> {});
        replies.isStalled = true;
        var _ = run(node, pipeline.requests(), replies);
    }

    List<CommandSpec> commandsOf(SimulatedNode node) {
        return portOf(node).sessions.commands().all();
    }

    private Port portOf(SimulatedNode node) {
        Port port = byNode.get(node.id());
        if (port == null || !port.process.isAlive()) {
            WaitingLines lines = new WaitingLines(WakeUps.NONE);
            Sessions sessions = new Sessions(new Databases(
                    new LocalClientApi(node.replication(), node.clock()),
                    node.clock(),
                    ports.random().fork(),
                    new DatabaseSettings(ports.place().levelAt(node), operationNanos, 1 << 20, Long.MAX_VALUE)
                            .spillingAt(ports.spillWrites()),
                    Databases.Listeners.of(lines)));
            sessions.databases().home(node.replication().home());
            LocalReplication replication = node.replication();
            PendingPops pops = new PendingPops(
                    replication,
                    sessions.databases(),
                    new PendingPops.Members(node.id(), replication::view),
                    node.endpoint().scheduler(),
                    ports.random());
            if (sweepsPops) {
                pops.start();
            }
            DataCommands.addTo(
                    sessions,
                    lines,
                    pops,
                    null,
                    PeerBookmarks.NONE,
                    ports.world().profile()::replicas);
            JobScripts.addTo(sessions.commands());
            TrimScript.addTo(sessions.commands());
            ForwardingPorts forwarding = new ForwardingPorts(
                    node.id(),
                    replication.home(),
                    new SimulatedProgramStreams(
                            ports.world().network(), node, ports.nodes(), home -> portOf(home).host),
                    node.endpoint().scheduler(),
                    null);
            if (forwards) {
                sessions.route(new ProgramForwarder(forwarding, sessions.databases()));
            }
            ProgramHost host = new ProgramHost(
                    sessions, forwarding, () -> replication.status().ready());
            port = new Port(node.endpoint(), sessions, host);
            byNode.put(node.id(), port);
        }
        return port;
    }

    private static final class Replies implements ReplyChannel {

        final CompletableFuture<List<Reply>> all = new CompletableFuture<>();
        private final List<Reply> sent = new ArrayList<>();
        private final int expected;

        private final Runnable onFault;
        private boolean isStalled;

        Replies(int expected, Runnable onFault) {
            this.onFault = onFault;
            this.expected = expected;
        }

        @Override
        public void send(Reply reply, @Nullable CommandSpec command) {
            sent.add(reply);
            if (Reply.isFault(reply)) {
                onFault.run();
            }
        }

        @Override
        public void flush() {
            if (sent.size() == expected) {
                all.complete(sent);
            }
        }

        @Override
        public CompletionStage<Boolean> sent() {
            return isStalled ? new CompletableFuture<>() : ReplyChannel.super.sent();
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void close() {
            all.cancel(false);
        }
    }
}
