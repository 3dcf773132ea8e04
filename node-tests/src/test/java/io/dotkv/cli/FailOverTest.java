package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.replication.v1.PutRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailOverTest extends RealNodeTest {
    /** @param said parts of what is said on standard error, with semicolons between them */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UNAVAILABLE | NONE        | NONE        | put k v                 | 0 | ''
            NOT_OFFERED | NONE        | NONE        | put k v                 | 0 | ''
            NOT_OFFERED | NONE        | NONE        | get k                   | 0 | ''
            SILENT      | NONE        | NONE        | get k --timeout=3s      | 0 | ''
            UNAVAILABLE | UNAVAILABLE | UNAVAILABLE | put k v                 | 4 | 1 of 3 replicas is reachable
            UNAVAILABLE | UNAVAILABLE | UNAVAILABLE | get k                   | 4 | 1 of 3 replicas is reachable
            NOT_OFFERED | UNAVAILABLE | NOT_OFFERED | put k v                 | 4 | 1 of 3 replicas is reachable
            NOT_OFFERED | NOT_OFFERED | NOT_OFFERED | put k v                 | 6 | does not serve this rpc
            SILENT      | NONE        | NONE        | put k v --timeout=600ms | 5 | did not answer in time;--request-id
            INVALID     | NONE        | NONE        | put k v --retry         | 6 | The value is too long.
            INVALID     | NONE        | NONE        | put k v --retry --request-id refused | 6 | The value is too long.
            """)
    void theNextNodeIsAskedWhereThatIsSafe(Fault n1, Fault n2, Fault n3, String line, int exitCode, String said) {
        expect(0, "put k before");
        cluster.node(1).failWith(n1);
        cluster.node(2).failWith(n2);
        cluster.node(3).failWith(n3);
        assertThat(expect(exitCode, line).err()).contains(said.split(";", -1)).doesNotContain("Exception");
    }

    @Test
    void aNodeThatIsGoneIsPassedOver() {
        cluster.kill(1);
        cluster.kill(2);
        expect(0, "put k v");
        expect(0, "get k");
    }

    @Test
    void whenNobodyIsThereTheEndpointsAreNamed() {
        String endpoints = cluster.endpoints();
        cluster.close();
        assertThat(expect(4, "get k --endpoint", endpoints).err())
                .contains("none of")
                .contains(endpoints.split(",", -1))
                .contains("nothing listens");
        expect(4, "put k v --endpoint", endpoints);
    }

    @Test
    void anUnknownOutcomeIsNotTriedElsewhereAndNamesTheRequestId() {
        cluster.node(1).failWith(Fault.APPLIED_BUT_UNKNOWN);
        assertThat(expect(5, "put k v --request-id my-write").err()).contains("--request-id my-write --repeated");
        assertThat(cluster.putIds()).containsExactly("my-write");
        assertThat(SharedNode.keys()).hasSize(1);
    }

    @Test
    void withRetryAnUnknownOutcomeIsSettledAsTheSameWrite() {
        int[] calls = {0};
        cluster.node(1).faults = key -> calls[0]++ < 3 ? Fault.APPLIED_BUT_UNKNOWN : Fault.NONE;
        expect(0, "put k v --retry");
        assertThat(calls[0]).isEqualTo(4);
        assertThat(Set.copyOf(cluster.putIds())).hasSize(1);
        assertThat(cluster.node(1).received(PutRequest.class))
                .extracting(PutRequest::getRetry)
                .containsExactly(false, true, true, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"put k v", "put a 1 b 2", "delete k", "delete a b", "update k counter add 1"})
    void aRepeatedCommandIsMarkedAndStaysUnknownIfItIsNotApplied(String line) {
        List<Message> sent = new CopyOnWriteArrayList<>();
        cluster.node(1).atOperation = sent::add;
        cluster.failWith(Fault.UNAVAILABLE);

        String said = expect(5, line + " --request-id again --repeated").err();

        assertThat(said).contains("may have been applied", "--request-id again --repeated");
        assertThat(sent).isNotEmpty().allMatch(write -> write.toString().contains("retry: true"));
        sent.clear();
        cluster.failWith(Fault.NONE);
        run(line + " --request-id first --retry");
        assertThat(sent).isNotEmpty().noneMatch(write -> write.toString().contains("retry: true"));
        assertThat(expect(2, line + " --repeated").err()).contains("needs the --request-id");
    }

    @Test
    void aWriteThatWasOnceUnknownStaysUnknownWhenTheRetriesEnd() {
        int[] calls = {0};
        cluster.node(1).faults = key -> calls[0]++ < 1 ? Fault.APPLIED_BUT_UNKNOWN : Fault.UNAVAILABLE;
        String one = "--endpoint=" + cluster.node(1).endpoint();
        expect(5, "put k v", one, "--retry", "--timeout=400ms");
    }

    @Test
    void aMachineThatTakesConnectionsButNeverAnswersIsPassedOverForWritesToo() throws IOException {
        try (ServerSocket deaf = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
            String endpoints = "127.0.0.1:" + deaf.getLocalPort() + "," + cluster.endpoints();
            expect(0, "put k v --endpoint", endpoints, "--timeout=4s");
            assertThat(expect(4, "put k v --endpoint", "127.0.0.1:" + deaf.getLocalPort(), "--timeout=300ms")
                            .err())
                    .contains("did not take the call in time");
        }
    }
}
