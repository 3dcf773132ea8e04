package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.bus.PeerBookmarks;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.Request;
import io.dotkv.redis.blocking.WaitingLines;
import io.dotkv.redis.blocking.WakeUps;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.DeclaredCaches;
import io.dotkv.redis.database.SettingsRegister;
import io.dotkv.redis.keys.DataCommands;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.ReplyChannel;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code WAIT} in a cluster with regions. */
@Tag("simulation")
class WaitForRegionsTest {

    @Test
    void itWaitsForFarReplicasUntilItsTimeout() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            Connection client = new Connection(c, c.node("eu1"));
            assertThat(client.call("WAIT 5 0")).isEqualTo(Reply.of(5));

            assertThat(client.call("SET a 1", "SET b 0", "WAIT 5 0")).isEqualTo(Reply.of(5));
            assertThat(client.call("SET b 0", "WAIT 9 0"))
                    .as("there are no more replicas to wait for")
                    .isEqualTo(Reply.of(5));
            assertThat(client.tookNanos).isBetween(80 * MILLI, 110 * MILLI);

            c.region("us").cutOff();
            assertThat(client.call("MULTI", "INCR a", "SET b 1", "EXEC", "WAIT 1 0"))
                    .isEqualTo(Reply.of(1));
            assertThat(client.call("WAIT 3 300")).isEqualTo(Reply.of(2));
            assertThat(client.tookNanos).isBetween(300 * MILLI, 310 * MILLI);

            client.send("WAIT 4 0");
            c.pass(8 * SECOND);
            assertThat(client.session.isBlocked()).isTrue();
            c.heal();

            assertThat(client.last()).isIn(Reply.of(4), Reply.of(5));
            assertThat(c.node("us1").locally().content("b"))
                    .isEqualTo(c.node("eu1").locally().content("b"));
        }
    }

    @Test
    void itWaitsUntilPullsHaveBroughtAProgramThatHasSpilled() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            Connection client = new Connection(c, c.node("eu1"));

            assertThat(client.call("RPUSH a" + " x".repeat(17_000), "WAIT 5 0")).isEqualTo(Reply.of(5));

            assertThat(client.tookNanos).isLessThan(SECOND);
            assertThat(new Connection(c, c.node("us2")).call("LLEN a")).isEqualTo(Reply.of(17_000));
        }
    }

    @Test
    void itAnswersAtOnceInATransactionAndEndsWithItsConnection() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=1,us=1")) {
            Connection client = new Connection(c, c.node("eu1"));
            c.region("us").cutOff();

            assertThat(client.call("SET a 1", "MULTI", "WAIT 1 0", "EXEC"))
                    .isEqualTo(new Reply.Items(Reply.Shape.ARRAY, List.of(Reply.of(0))));
            assertThat(client.call("WAIT 1 -1")).isEqualTo(new Reply.Failed("ERR timeout is negative"));

            client.send("WAIT 1 0");
            c.pass(SECOND);
            client.session.close();
            c.pass(SECOND);

            assertThat(client.session.isRunning()).isFalse();
        }
    }

    private static final class Connection implements ReplyChannel {
        private final SimulatedCluster cluster;
        private final Session session;
        private final List<Reply> replies = new ArrayList<>();
        private int sent;
        private long tookNanos;

        Connection(SimulatedCluster cluster, ScriptedNode node) {
            this.cluster = cluster;
            cluster.commanded("a", "b");
            Scheduler scheduler = node.machine().endpoint().scheduler();
            SettingsRegister agreed = new SettingsRegister(
                    node.machine().endpoint().services().members(),
                    scheduler,
                    OptionalInt.empty(),
                    DeclaredCaches.NONE);
            agreed.start();
            cluster.pass(MILLI);
            WaitingLines lines = new WaitingLines(WakeUps.NONE);
            Sessions sessions = new Sessions(new Databases(
                    new LocalClientApi(node.replication(), node.machine().clock()),
                    node.machine().clock(),
                    new SeededRandom(1),
                    new DatabaseSettings(
                            Consistency.DEFAULT,
                            5 * SECOND,
                            1 << 20,
                            new ClientMemory(Long.MAX_VALUE, Long.MAX_VALUE),
                            agreed),
                    Databases.Listeners.of(lines)));
            DataCommands.addTo(sessions, lines, PeerBookmarks.NONE, cluster.layout()::replicas);
            this.session = sessions.open(
                    this,
                    scheduler,
                    new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE));
        }

        /** The reply to the last command of a pipeline. */
        Reply call(String... lines) {
            long beganNanos = cluster.nowNanos();
            send(lines);
            Reply reply = last();
            tookNanos = cluster.nowNanos() - beganNanos;
            return reply;
        }

        void send(String... lines) {
            for (String line : lines) {
                session.submit(new Request(
                        Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList()));
                sent++;
            }
            session.dispatch();
        }

        Reply last() {
            cluster.passUntil(() -> replies.size() == sent);
            return replies.getLast();
        }

        @Override
        public void send(Reply reply, @Nullable CommandSpec command) {
            replies.add(reply);
        }

        @Override
        public void flush() {}

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void close() {}
    }
}
