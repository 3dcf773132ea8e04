package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.launcher.RespClient;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.wire.ReplyCodec;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A script and a transaction have each run twice in a cluster of a release. The first runs were acknowledged. The
 * second ones were tentative at the home n1 when all nodes were killed.
 */
@Tag("acceptance")
final class ReleasedProgramsTest {
    private final int seed = RunningNode.freePort();

    @TempDir
    private Path folder = Path.of("");

    @ParameterizedTest
    @MethodSource(Release.SINCE_SIXTH)
    void eachTentativeProgramEndsWholeOrNotAtAll(Release release) throws IOException, MalformedException {
        release.unpack("tentative.tar.gz", folder);
        try (RunningNode home = opened("n1", seed)) {
            Calls.await("the home lists two programs", () -> unreplicated(home).size() == 2);
            for (Reply each : unreplicated(home)) {
                CommittedProgram program = CommittedProgram.decode(((Reply.Bulk) each).bytes());
                assertThat(program.isTentative()).isTrue();
                assertThat(program.writes().keys()).hasSize(2);
            }
            try (RunningNode second = opened("n2", RunningNode.freePort());
                    RunningNode third = opened("n3", RunningNode.freePort())) {
                List.of(home, second, third).forEach(RunningNode::awaitServing);
                Calls.await("both are decided", () -> unreplicated(home).isEmpty());
                home.command("cluster", "converge", "--wait", "--timeout", "3m");

                assertWholeAndWritable(second);
                home.command("cluster", "converge", "--wait", "--timeout", "3m");
                assertThat(home.command("dump", "--local"))
                        .isEqualTo(second.command("dump", "--local"))
                        .isEqualTo(third.command("dump", "--local"));
            }
        }
    }

    private RunningNode opened(String name, int port) {
        return new RunningNode(name, port, folder, "--seeds", "localhost:" + seed, "--expect", "3", "--accept-copy")
                .withRedis()
                .startInThisJvm();
    }

    /** Either outcome is right, because no client has got a reply. The first epoch after the start decides. */
    private static void assertWholeAndWritable(RunningNode node) throws IOException {
        try (RespClient client = node.connectRedis()) {
            assertThat(RedisRetries.read(client, "GET", "ids") + " "
                            + RedisRetries.read(client, "LRANGE", "jobs", 0, -1))
                    .isIn("1 [1]", "2 [1, 2]");
            assertThat(RedisRetries.read(client, "GET", "ann") + " "
                            + RedisRetries.read(client, "HGET", "accounts", "ben"))
                    .isIn("93 7", "86 14");
            Calls.await(
                    "their keys take writes",
                    () -> client.text("MSET", "ids", 9, "ann", 9).equals("OK"));
        }
    }

    /** The records of the programs that a storage has committed, and that no second replica is known to have. */
    private static List<Reply> unreplicated(RunningNode node) {
        var storage = node.storage();
        ExchangeRequest.Builder request = ExchangeRequest.newBuilder();
        request.addCallsBuilder()
                .setId(1)
                .getExecuteBuilder()
                .setPlacement(
                        storage.describe(DescribeRequest.getDefaultInstance()).getPlacement())
                .addCommandsBuilder()
                .setVerb(".unreplicated")
                .setKey(ByteString.copyFromUtf8("home"));
        List<io.dotkv.proto.storage.v1.Reply> replies = new ArrayList<>();
        ClientCalls.blockingServerStreamingCall(
                        node.channel(),
                        StorageServiceGrpc.getExchangeMethod(),
                        storage.getCallOptions(),
                        request.build())
                .forEachRemaining(response -> replies.addAll(response.getRepliesList()));
        if (!replies.getFirst().hasExecuted()) {
            throw Status.UNAVAILABLE.withDescription(replies.toString()).asRuntimeException();
        }
        try {
            return ((Reply.Items) ReplyCodec.decode(
                            replies.getFirst().getExecuted().getExecutions(0).getReply()))
                    .items();
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }
}
