package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SocketDelayTest {
    private final EmbeddedChannel socket = new EmbeddedChannel(new SocketDelay(Duration.ofMillis(80)));

    @BeforeEach
    void stopTheClock() {
        socket.freezeTime();
    }

    private void pass(long millis) {
        socket.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        socket.runPendingTasks();
    }

    @Test
    void eachDirectionTakesHalfOfTheRoundTripAndKeepsItsOrder() {
        socket.writeOutbound("first", "second");
        pass(10);
        socket.writeOutbound("third");
        socket.writeInbound("answer");
        pass(29);
        assertThat(socket.outboundMessages()).isEmpty();
        pass(1);
        assertThat(socket.outboundMessages()).containsExactly("first", "second");
        assertThat(socket.inboundMessages()).isEmpty();
        pass(10);
        assertThat(socket.outboundMessages()).containsExactly("first", "second", "third");
        assertThat(socket.inboundMessages()).containsExactly("answer");
    }

    @Test
    void aSocketThatClosesLosesNothing() {
        socket.writeOutbound("goodbye");
        socket.writeInbound("answer");
        assertThat(socket.close().isSuccess()).isTrue();
        assertThat(socket.outboundMessages()).containsExactly("goodbye");
        assertThat(socket.inboundMessages()).containsExactly("answer");
    }
}
