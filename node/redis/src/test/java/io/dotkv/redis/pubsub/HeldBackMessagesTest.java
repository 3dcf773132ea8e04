package io.dotkv.redis.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HeldBackMessagesTest {
    private static final Topic BULK = Flavor.CHANNEL.topic(Bytes.utf8("bulk"));
    private static final Topic FILL = Flavor.CHANNEL.topic(Bytes.utf8("fill"));

    @Test
    void aMessageThatATransactionHasCountedIsSentThoughTheBusHasFilledSince() {
        try (SimulatedRedis redis = new SimulatedRedis()) {
            SessionClient subscriber = redis.client();
            SessionClient publisher = redis.client();
            Bus bus = redis.bus(0);
            var _ = redis.bus(1).subscribe(BULK, (_, _) -> {});
            var _ = bus.subscribe(FILL, (_, _) -> fill(bus));
            subscriber.expect("SUBSCRIBE news > [subscribe, news, 1]");
            redis.stallBuses();

            assertThat(publisher.exec("SET k v", "PUBLISH fill now", "PUBLISH news counted"))
                    .isEqualTo("[OK, 1, 1]");

            assertThat(publisher.call("PUBLISH news refused")).contains("OVERLOADED");
            assertThat(subscriber.read()).isEqualTo("[message, news, counted]");
        }
    }

    @Test
    void theReplyOfATransactionComesBeforeItsMessagesToItsOwnClient() {
        try (SimulatedRedis redis = new SimulatedRedis()) {
            SessionClient client = redis.client();
            client.session().protocol(3);
            client.expect("SUBSCRIBE news > [subscribe, news, 1]");

            assertThat(client.exec("PUBLISH news a", "SET k v", "PUBLISH news b"))
                    .isEqualTo("[1, OK, 1]");
            assertThat(client.read()).isEqualTo("[message, news, a]");
            assertThat(client.read()).isEqualTo("[message, news, b]");
        }
    }

    private static void fill(Bus bus) {
        IntStream.range(0, 5).forEach(_ -> bus.publish(BULK, Bytes.wrap(new byte[300_000])));
    }
}
