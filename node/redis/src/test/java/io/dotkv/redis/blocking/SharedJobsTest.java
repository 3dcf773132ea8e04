package io.dotkv.redis.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.bus.Bus;
import io.dotkv.bus.BusPorts;
import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.pubsub.KeyWakeups;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.ReplyChannel;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Workers that wait for one list at three nodes, on one thread and on virtual time. */
final class SharedJobsTest {

    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final SimulatedTime time = new SimulatedTime(1);
    private final Map<Key, MemoryValue> values = new HashMap<>();
    private final Map<String, ManagedChannel> wires = new HashMap<>();
    private final List<String> taken = new ArrayList<>();
    private final Node a = new Node("a");
    private final Node b = new Node("b");
    private final Node c = new Node("c");
    private final Client producer = new Client(a, "producer");

    @BeforeEach
    void meet() {
        List<Member> members = Stream.of(a, b, c).map(Node::member).toList();
        Stream.of(a, b, c).forEach(node -> node.bus.follow(members));
    }

    @AfterEach
    void stop() {
        wires.values().forEach(ManagedChannel::shutdownNow);
        Stream.of(a, b, c).forEach(node -> node.server.shutdownNow());
    }

    @Test
    void theLongestWaiterGetsEachJobWhicheverNodeItUses() {
        List<Client> workers = waiting(b, a, a, c, b);
        for (int job = 0; job < 10; job++) {
            producer.call("RPUSH jobs job");
            assertThat(taken).hasSize(job + 1).last().isEqualTo(workers.get(job % 5).name);
            workers.get(job % 5).call("BLPOP jobs 0");
        }
    }

    @Test
    void jobsThatComeTogetherReachAllWaitersWithoutADeferralRunningOut() {
        waiting(c, b, a, c, b, a);
        producer.call("RPUSH jobs 1 2 3 4 5 6");
        assertThat(taken).hasSize(6);
    }

    @Test
    void aJobIsNotLeftToANodeThatHasStoppedAnswering() {
        waiting(c, b);
        c.isStuck = true;
        producer.call("RPUSH jobs job");
        assertThat(taken).isEmpty();

        time.runFor(100 * MILLI);
        assertThat(taken).containsExactly("b1");
    }

    private List<Client> waiting(Node... nodes) {
        List<Client> workers = new ArrayList<>();
        for (Node node : nodes) {
            workers.add(new Client(node, node.name + workers.size()));
            workers.getLast().call("BLPOP jobs 0");
        }
        return workers;
    }

    /** Has a bus of its own, and runs commands on the values that all share. */
    private final class Node implements ClientApi {

        private final String name;
        private final Bus bus;
        private final Server server;
        private final Sessions sessions;
        private boolean isStuck;

        Node(String name) {
            this.name = name;
            bus = new Bus(
                    new BusPorts(new NodeId(name), time, time, (_, to) -> Objects.requireNonNull(wires.get(to))),
                    HeapPool.unbounded(),
                    4 << 20,
                    "");
            String address = InProcessServerBuilder.generateName();
            try {
                server = InProcessServerBuilder.forName(address)
                        .addService(bus.service())
                        .directExecutor()
                        .build()
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            wires.put(
                    name,
                    InProcessChannelBuilder.forName(address).directExecutor().build());
            WaitingLines lines = new WaitingLines(new KeyWakeups(bus, time));
            sessions = new Sessions(new Databases(
                    this,
                    time,
                    new SeededRandom(1),
                    new DatabaseSettings(Consistency.ONE, 1_000 * MILLI, 1 << 20, Long.MAX_VALUE),
                    Databases.Listeners.of(lines)));
            PopCommands.addTo(sessions, lines, null, null);
        }

        Member member() {
            Addresses addresses =
                    new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(name));
            return new Member(new NodeId(name), 1, Health.ALIVE, addresses, name, 0, "", "", 0);
        }

        @Override
        @SuppressWarnings("unchecked") // Pops and pushes only run commands.
        public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
            if (isStuck) {
                return new CompletableFuture<>();
            }
            RunCommands run = (RunCommands) operation;
            return Result.done((R) run.requests().stream()
                    .map(command -> new Result.Done<>(values.computeIfAbsent(command.key(), _ -> new MemoryValue())
                            .run((Command) command, 1, run.id(), 1 << 20)))
                    .toList());
        }
    }

    private final class Client implements ReplyChannel, Principal {

        private final String name;
        private final Session session;

        Client(Node node, String name) {
            this.name = name;
            session = node.sessions.open(this, time, new RequestContext(this, () -> "", "", "", TraceContext.NONE));
        }

        void call(String line) {
            session.submit(
                    new Request(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList()));
            session.dispatch();
            time.runFor(MILLI);
        }

        @Override
        public void send(Reply reply, @Nullable CommandSpec command) {
            if (reply instanceof Reply.Items) {
                taken.add(name);
            }
        }

        @Override
        public void flush() {}

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void close() {}

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean has(Access access) {
            return true;
        }
    }
}
