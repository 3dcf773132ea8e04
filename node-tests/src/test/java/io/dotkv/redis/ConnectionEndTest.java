package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How connections end, and that large pipelines do not end them. */
@ExtendWith(SharedNode.class)
@Tag("integration")
class ConnectionEndTest {

    @Test
    void aBadFrameIsAnsweredAfterTheRequestsBeforeIt() throws IOException {
        try (RespClient client = SharedNode.redis()) {
            client.write("INFO cluster\r\n*1\r\n$999999999\r\nPING\r\n");

            assertThat(client.rest()).endsWith("cluster_enabled:0\r\n\r\n-ERR Protocol error: invalid bulk length\r\n");
        }
    }

    @Test
    void theBodyOfAnHttpRequestIsNotRun() throws IOException {
        for (String head : List.of("POST / HTTP/1.1\r\n", "PUT / HTTP/1.1\r\nhost: localhost\r\n")) {
            try (RespClient browser = SharedNode.redis()) {
                browser.write(head + "\r\nPING\r\n");

                assertThat(browser.rest()).doesNotContain("PONG");
            }
        }
    }

    @Test
    void aClientThatEndsItsOutputGetsItsReplies() throws IOException {
        try (RespClient client = SharedNode.redis()) {
            client.write("INFO cluster\r\n".repeat(20) + "PING\r\n*2\r\n$4\r\nECHO");
            client.socket().shutdownOutput();

            assertThat(client.rest()).endsWith("+PONG\r\n");
        }
    }

    @Test
    void aPipelineThatIsSentWholeBeforeAnyReplyIsReadIsAnswered() {
        byte[] value = new byte[1 << 20];
        new Random(1).nextBytes(value);
        try (RespClient client = SharedNode.redis()) {
            IntStream.range(0, 48).forEach(_ -> client.send("ECHO", value));

            IntStream.range(0, 48).forEach(_ -> assertThat(client.reply()).isEqualTo(Reply.of(Bytes.wrap(value))));
        }
    }
}
