package io.dotkv.redis.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PopCommandsTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void waitersAreServedInOrderBeforeThePusherIsAnsweredAndOneThatHasGoneTakesNothing(int database) {
        SessionClient pusher = redis.client(0, database);
        SessionClient gone = redis.client(0, database);
        SessionClient mover = redis.client(0, database);
        SessionClient last = redis.client(0, database);
        gone.block("BLPOP {line}in 0");
        mover.block("BLMOVE {line}in {line}out LEFT LEFT 0");
        last.block("BLPOP {line}in 0");
        gone.disconnect();
        pusher.expect("RPUSH {line}in a b c > 3");
        pusher.expect("LRANGE {line}in 0 -1 > [c]");
        assertThat(mover.read()).isEqualTo("a");
        assertThat(last.read()).isEqualTo("[{line}in, b]");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aPushAtAnotherNodeWakesAWaiterBeforeItLooksAgain(int database) {
        SessionClient waiter = redis.client(1, database);
        waiter.block("BLPOP none jobs 0");
        redis.client(2, database).expect("RPUSH jobs job > 1");
        redis.pass(Duration.ofMillis(20));
        assertThat(waiter.hasReply()).isTrue();
        assertThat(waiter.read()).isEqualTo("[jobs, job]");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aPopEndsAtItsTimeoutAndTakesNothingAfterwards(int database) {
        SessionClient waiter = redis.client(0, database);
        waiter.block("BLPOP jobs 3");
        redis.pass(Duration.ofMillis(2_900));
        assertThat(waiter.hasReply()).isFalse();
        redis.pass(Duration.ofMillis(200));
        redis.client(0, database).expect("RPUSH jobs job > 1");
        assertThat(waiter.read()).isEqualTo("null");
        waiter.expect("LLEN jobs > 1");
    }
}
