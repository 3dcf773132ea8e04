package io.dotkv.redis.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Blocked clients whose nodes take each other for far. All cases end before the poll of a waiter. */
final class FarWakeupsTest {

    private final SimulatedRedis redis = new SimulatedRedis();
    private final SessionClient pusher = redis.client(0, 0);
    private final SessionClient far = redis.client(1, 0);

    FarWakeupsTest() {
        redis.separateBuses();
        far.block("BLPOP jobs 0");
        redis.pass(Duration.ofMillis(500));
    }

    @AfterEach
    void stop() {
        redis.close();
    }

    @Test
    void aPushWakesAClientOfAnotherRegion() {
        pusher.expect("RPUSH jobs a > 1");
        redis.pass(Duration.ofMillis(50));
        assertThat(far.hasReply()).isTrue();
        assertThat(far.read()).isEqualTo("[jobs, a]");
    }

    @Test
    void aFarWakeUpIsRepeatedForElementsThatComeAfterIt() {
        AtomicInteger looks = new AtomicInteger();
        SimulatedTime time = new SimulatedTime(1);
        var _ = new KeyWakeups(redis.bus(1), time).watch(0, Key.of("late"), looks::incrementAndGet, () -> {});
        redis.pass(Duration.ofMillis(1));
        time.runFor(Duration.ofSeconds(1).toNanos());
        assertThat(looks.getAndSet(0))
                .as("for pushes that came before the interest")
                .isEqualTo(4);
        pusher.expect("RPUSH late a > 1");
        time.runFor(Duration.ofSeconds(1).toNanos());
        assertThat(looks).hasValue(4);
    }

    @Test
    void noElementIsLeftToAFarClientThatHasWaitedLonger() {
        SessionClient near = redis.client(0, 0);
        near.block("BLPOP jobs 0");
        pusher.expect("RPUSH jobs a > 1");
        assertThat(near.hasReply()).isTrue();
        assertThat(near.read()).isEqualTo("[jobs, a]");
    }
}
