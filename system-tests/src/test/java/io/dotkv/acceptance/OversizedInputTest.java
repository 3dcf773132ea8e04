package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.commands.Reply;
import io.dotkv.launcher.RespClient;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResult;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.grpc.StatusRuntimeException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Several clients at once send a node of the least memory an input beyond a limit. Together the inputs would take more
 * than its heap. Each client gets an error that names the limit, and nothing is stored. An input that announces its
 * size is refused before the client has sent the rest.
 */
@Tag("acceptance")
@Nodes(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OversizedInputTest {
    private static final int CLIENTS = 8;
    private static final int MIB = 1 << 20;

    @AutoClose
    private final RunningCluster cluster =
            new RunningCluster(1, node -> node.withRedis().start(), "--memory-mib=512", "--metrics=127.0.0.1:0");

    private final RunningNode node = cluster.node(1);

    private interface Client {
        void run() throws Exception;
    }

    @AfterEach
    void theNodeServesAndHasStoredNothing() throws Exception {
        assertThat(node.logLines()).noneMatch(line -> line.contains("OutOf") || line.contains(" ERROR "));
        try (RespClient client = node.connectRedis()) {
            assertThat(client.call("GET", "k")).isNull();
        }
        Calls.await(
                "all reservations have returned",
                () -> node.metrics()
                                .lines()
                                .filter(line -> line.matches("dotkv_server_reserved_bytes\\{.*} 0(\\.0)?"))
                                .count()
                        == 2);
    }

    @ParameterizedTest
    @CsvSource({"*3 $3 SET $1 k $500000000", "*100000000 $5 RPUSH $1 k"})
    void aRedisRequestIsRefusedByItsAnnouncedSize(String lines) throws Exception {
        together(() -> {
            try (RespClient client = node.connectRedis()) {
                client.write(lines.replace(" ", "\r\n") + "\r\n");
                assertThat(client.rest()).startsWith("-ERR Protocol error").contains("MiB");
            }
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            SETRANGE;k;600000000;x                                                  | maximum allowed size
            SETBIT;k;99999999999;1                                                  | out of range
            EVAL;return string.rep('x', 2^30);0                                     | OOM
            EVAL;local all = {} while true do all[#all + 1] = {} end;0              | OOM
            EVAL;redis.call('sadd', 's', 1) return redis.call('srandmember', 's', -2^30);0 | the reply needs more than
            """)
    void aShortCommandThatAsksForTooMuchIsRefused(String words, String limit) throws Exception {
        together(() -> {
            try (RespClient client = node.connectRedis()) {
                client.send((Object[]) words.split(";"));
                assertThat(errorOf(client.reply())).contains(limit);
            }
        });
    }

    @Test
    void aTransactionIsDiscardedWhenItsCommandsPassTheLimit() throws Exception {
        byte[] command = RespClient.frame("SET", "k", "x".repeat(MIB));
        together(() -> {
            try (RespClient client = node.connectRedis()) {
                client.call("MULTI");
                Reply reply = Reply.OK;
                for (int sent = 0; sent < 70 && !(reply instanceof Reply.Failed); sent++) {
                    client.write(command);
                    reply = client.reply();
                }
                assertThat(errorOf(reply)).contains("MiB");
                client.send("EXEC");
                assertThat(errorOf(client.reply())).startsWith("EXECABORT");
            }
        });
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            identity, 31, INVALID_ARGUMENT: .*value
            identity, 33, RESOURCE_EXHAUSTED: .*at most 33554432
            identity, 70, RESOURCE_EXHAUSTED: .*at most 33554432
            gzip,     60, INVALID_ARGUMENT: .*value|RESOURCE_EXHAUSTED: .*nothing was done
            gzip,     70, INVALID_ARGUMENT: .*size 67108864|RESOURCE_EXHAUSTED: .*nothing was done
            """)
    void aLargeMessageOfGrpcIsRefused(String compression, int mib, String refusal) throws Exception {
        PutRequest put = PutRequest.newBuilder()
                .setKey("k")
                .setRawValue(ByteString.copyFrom(Collections.nCopies(mib, ByteString.copyFrom(new byte[MIB]))))
                .build();
        Client client = () -> assertThatThrownBy(
                        () -> node.replication().withCompression(compression).put(put))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageFindingMatch(refusal);
        together(client);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            identity, 15, limit of 1048576
            identity, 31, field value has more than
            gzip,     60, field value has more than
            """)
    void aLongTextOfWideCharactersIsRefused(String compression, int mib, String refusal) {
        PutRequest put = PutRequest.newBuilder()
                .setKey("k")
                .setValue("x".repeat(mib * MIB) + "€")
                .build();

        assertThatThrownBy(() -> node.replication().withCompression(compression).put(put))
                .hasMessageContainingAll("INVALID_ARGUMENT", refusal);
    }

    @Test
    void aLargeMessageOfAPipelineIsRefusedByItsAnnouncedSize() throws Exception {
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey("k").setRawValue(ByteString.copyFrom(new byte[40 * MIB]));
        together(() -> {
            var pipeline = ReplicationServiceGrpc.newBlockingV2Stub(node.channel())
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .pipeline();
            pipeline.write(PipelineRequest.newBuilder()
                    .setGet(GetRequest.newBuilder().setKey("k"))
                    .build());
            assertThat(pipeline.read().hasGet()).isTrue();
            pipeline.write(PipelineRequest.newBuilder().setPut(put).build());
            assertThatThrownBy(pipeline::read).hasMessageFindingMatch("ABORTED: .*at most 33554432");
        });
    }

    @Test
    void aCompressedPipelineAnswersEachOperationAlthoughTheyFillTheMemory() throws Exception {
        var pipeline = ReplicationServiceGrpc.newBlockingV2Stub(node.channel())
                .withCompression("gzip")
                .withDeadlineAfter(2, TimeUnit.MINUTES)
                .pipeline();
        PutRequest.Builder put = PutRequest.newBuilder().setValue("x".repeat(MIB));
        for (int id = 0; id < 60; id++) {
            pipeline.write(PipelineRequest.newBuilder()
                    .setId(id)
                    .setPut(put.setKey("piped" + id))
                    .build());
        }
        pipeline.halfClose();

        int answers = 0;
        while (pipeline.read() != null) {
            answers++;
        }
        assertThat(answers).isEqualTo(60);
    }

    @Test
    void aCompressedMessageOfAlmostTheLargestSizeIsTaken() {
        String value = "x".repeat(MIB);
        PutManyRequest.Builder puts = PutManyRequest.newBuilder();
        for (int at = 0; at < 62; at++) {
            puts.addPutsBuilder().setKey("fits" + at).setValue(value);
        }

        assertThat(node.replication()
                        .withDeadlineAfter(2, TimeUnit.MINUTES)
                        .withCompression("gzip")
                        .putMany(puts.build())
                        .getResultsList())
                .hasSize(62)
                .allMatch(PutResult::hasPut);
        assertThat(node.replication()
                        .get(GetRequest.newBuilder().setKey("fits61").build())
                        .getValues(0)
                        .getValue())
                .isEqualTo(value);
    }

    @Test
    void aBodyOfHttpIsRefusedByItsAnnouncedSize() throws Exception {
        together(() -> {
            try (Socket socket = new Socket("localhost", node.port())) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream()
                        .write(("PUT /v1/keys/k HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                                        + "Content-Length: 1000000000\r\n\r\n")
                                .getBytes(StandardCharsets.US_ASCII));
                assertThat(new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                                .readLine())
                        .startsWith("HTTP/1.1 413");
            }
        });
    }

    private static String errorOf(Reply reply) {
        assertThat(reply).isInstanceOf(Reply.Failed.class);
        return ((Reply.Failed) reply).text();
    }

    private static void together(Client client) throws Exception {
        Callable<Boolean> task = () -> {
            client.run();
            return true;
        };
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Boolean>> all = clients.invokeAll(Collections.nCopies(CLIENTS, task));
            for (Future<Boolean> each : all) {
                each.get();
            }
        }
    }
}
