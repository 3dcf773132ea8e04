package io.dotkv.redis.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.bus.Bus;
import io.dotkv.bus.BusPorts;
import io.dotkv.bus.Topic;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.ReplyChannel;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What users with roles for some keys see of channels and notifications. */
final class ChannelRolesTest {

    private final SimulatedTime time = new SimulatedTime(1);
    private final Bus bus = new Bus(
            new BusPorts(new NodeId("a"), time, time, (_, _) -> {
                throw new IllegalStateException("the node is alone");
            }),
            HeapPool.unbounded(),
            4 << 20,
            "AKE");
    private final KeyspaceEvents events = new KeyspaceEvents(bus);
    private final Sessions sessions = new Sessions(new Databases(
            new CheckingApi(),
            time,
            new SeededRandom(1),
            new DatabaseSettings(Consistency.ONE, 1, 1 << 20, Long.MAX_VALUE),
            Databases.Listeners.NONE));
    private final Client reader = new Client(Access.Role.READ, "app/");
    private final Client writer = new Client(Access.Role.WRITE, "");

    ChannelRolesTest() {
        new PubSubCommands(bus, new ByteBudget(100_000)).addTo(sessions.commands());
    }

    private static final class CheckingApi implements ClientApi {

        @Override
        @SuppressWarnings("unchecked") // The commands only ask for authorization.
        public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
            return operation.access().stream().allMatch(context.caller()::has)
                    ? Result.done((R) Boolean.TRUE)
                    : Result.refused(new Failure(Failure.Reason.DENIED, "No."));
        }
    }

    /** A connection, and its user with one role. */
    private final class Client implements ReplyChannel, Principal {

        private final List<String> received = new ArrayList<>();
        private final Access.Role role;
        private final Session session;
        private String prefix;

        Client(Access.Role role, String prefix) {
            this.role = role;
            this.prefix = prefix;
            session = sessions.open(this, time, new RequestContext(this, () -> "", "", "", TraceContext.NONE));
        }

        /** Sends commands, and returns all that has arrived since the last call. */
        List<String> call(String... lines) {
            for (String line : lines) {
                session.submit(new Request(
                        Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList()));
            }
            session.dispatch();
            time.runFor(1);
            List<String> all = List.copyOf(received);
            received.clear();
            return all;
        }

        @Override
        public void send(Reply reply, @Nullable CommandSpec command) {
            received.add(shown(reply));
        }

        private static String shown(Reply reply) {
            return switch (reply) {
                case Reply.Items items ->
                    items.items().stream().map(Client::shown).collect(Collectors.joining(" "));
                case Reply.Bulk(Bytes bytes) -> new String(bytes.array(), StandardCharsets.UTF_8);
                case Reply.Int(long value) -> Long.toString(value);
                case Reply.Failed(String text, var _) -> text.substring(0, text.indexOf(' '));
                case Reply.Status _, Reply.Real _, Reply.Nil _ -> reply.toString();
            };
        }

        @Override
        public void flush() {}

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void close() {
            received.add("closed");
        }

        @Override
        public String name() {
            return "user";
        }

        @Override
        public boolean has(Access access) {
            return access.role() == role && access.key().stream().allMatch(key -> key.startsWith(Bytes.utf8(prefix)));
        }
    }

    private void set(String key) {
        events.listener(sessions.commands()).publish(0, Bytes.utf8(key), KeyEvent.SET, null);
    }

    @Test
    void aChannelIsCheckedLikeAKey() {
        assertThat(reader.call("PUBLISH app/a x", "SUBSCRIBE app/a other", "SSUBSCRIBE other", "SUBSCRIBE app/a"))
                .containsExactly("NOPERM", "NOPERM", "NOPERM", "subscribe app/a 1");
        assertThat(writer.call("SUBSCRIBE app/a", "PSUBSCRIBE *", "PUBSUB CHANNELS", "PUBLISH app/a x"))
                .containsExactly("NOPERM", "NOPERM", "NOPERM", "1");
        assertThat(reader.call()).containsExactly("message app/a x");
    }

    @Test
    void aPatternAndNotificationsShowOnlyWhatTheUserMayRead() {
        assertThat(reader.call("SUBSCRIBE __keyspace@0__:secret")).containsExactly("NOPERM");
        assertThat(reader.call("PSUBSCRIBE *", "SUBSCRIBE __keyevent@0__:set")).hasSize(2);
        set("secret");
        set("app/k");
        writer.call("PUBLISH secret x");
        assertThat(reader.call())
                .containsExactly(
                        "pmessage * __keyspace@0__:app/k set",
                        "message __keyevent@0__:set app/k",
                        "pmessage * __keyevent@0__:set app/k");
    }

    @Test
    void theChannelsOfOthersAreNotListed() {
        new Client(Access.Role.READ, "").call("SUBSCRIBE secret __keyspace@1__:secret app/a");
        assertThat(reader.call("PUBSUB CHANNELS", "PUBSUB NUMSUB __keyspace@1__:secret"))
                .containsExactly("app/a", "NOPERM");
    }

    @Test
    void messagesEndWithTheRole() {
        reader.call("SUBSCRIBE app/a");
        reader.prefix = "other/";
        writer.call("PUBLISH app/a x");
        assertThat(reader.call()).isEmpty();
    }

    @Test
    void aSubscriberThatFallsBehindIsClosedInsteadOfLosingMessages() {
        reader.call("SUBSCRIBE app/a");
        Topic topic = Flavor.CHANNEL.topic(Bytes.utf8("app/a"));
        IntStream.range(0, 3).forEach(_ -> bus.publish(topic, Bytes.wrap(new byte[60_000])));
        assertThat(reader.call()).containsExactly("closed");
        assertThat(bus.count(topic)).isZero();
    }
}
