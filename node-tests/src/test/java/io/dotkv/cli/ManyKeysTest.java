package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.replication.v1.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManyKeysTest extends RealNodeTest {
    private final String at = "--endpoint=" + cluster.endpoints();

    @Test
    void eachKeyHasOneLineInTheOrderOfTheArguments() {
        assertThat(expect(0, "put a 0 b 2 a 1").out()).isEqualTo("a  stored\nb  stored\na  stored\n");
        assertThat(expect(1, "get b x a").out()).isEqualTo("b  2\nx  (no value)\na  1\n");
        assertThat(expect(1, "get b x a -o raw").out()).isEqualTo("2\n\n1\n");
        assertThat(expect(0, "get 61 62 --raw-key hex -o json").out()).startsWith("{\"key\":\"a\",\"result\":{");
        assertThat(expect(0, "get --prefix b").out()).isEqualTo("b  2\n");
        assertThat(expect(0, "delete a b").out()).isEqualTo("a  deleted\nb  deleted\n");
        expect(1, "get --prefix b");
    }

    @Test
    void aFileIsSentInSeveralBatches(@TempDir Path folder) throws IOException {
        List<String> keys =
                IntStream.range(0, 250).mapToObj(number -> "k" + number).toList();
        String keyFile = Files.write(folder.resolve("keys"), keys).toString();
        String pairs = keys.stream().map(key -> key + "\t" + key + "\r\n").collect(Collectors.joining());

        assertThat(Run.withInput(ByteString.copyFromUtf8(pairs + "no tab"), "put", "--pairs", "-", at)
                        .err())
                .contains("line 251");
        assertThat(SharedNode.keys()).isEmpty();
        assertThat(Run.withInput(ByteString.copyFromUtf8(pairs), "put", "--pairs", "-", at)
                        .exitCode())
                .isZero();
        assertThat(expect(0, "get -o raw --keys", keyFile).out()).isEqualTo(String.join("\n", keys) + "\n");
        expect(0, "delete --keys", keyFile);
        assertThat(SharedNode.keys()).isEmpty();
        cluster.failWith(Fault.UNAVAILABLE);
        assertThat(expect(4, "delete --keys", keyFile).err()).contains("100 failed, 150 not sent");
    }

    @Test
    void keysThatWereNotAppliedGoToTheNextEndpoint() {
        cluster.kill(1);
        cluster.node(2).faults = key -> key.toStringUtf8().equals("b") ? Fault.UNAVAILABLE : Fault.NONE;

        expect(0, "put a 1 b 2");

        assertThat(SharedNode.keys()).hasSize(2);
    }

    @Test
    void anUnknownOutcomeDeterminesTheExitCode() {
        Map<String, Fault> faults = Map.of("a", Fault.INVALID, "b", Fault.APPLIED_BUT_UNKNOWN);
        cluster.node(1).faults = key -> faults.getOrDefault(key.toStringUtf8(), Fault.NONE);

        Run put = expect(5, "put a 1 b 2 c 3 --request-id mine");

        assertThat(put.out()).contains("a  (failed: ", "b  (unknown outcome: ", "c  stored");
        assertThat(put.err()).contains("1 succeeded, 2 failed", "--request-id mine --repeated.");
        expect(6, "put a 1 c 3");
        expect(0, "put b 2 c 3 --retry");
        cluster.node(2).failWith(Fault.INVALID);
        expect(5, "put b 2 c 3 --retry");
    }

    @Test
    void onlyTheKeysWithAnUnknownOutcomeAreMarkedAsRetries() {
        Map<String, Fault> faults = Map.of("a", Fault.UNAVAILABLE, "b", Fault.APPLIED_BUT_UNKNOWN);
        cluster.node(1).faults = key -> faults.getOrDefault(key.toStringUtf8(), Fault.NONE);

        expect(0, "put a 1 b 2 --retry");

        assertThat(cluster.node(2).received(PutRequest.class))
                .extracting(PutRequest::getRetry)
                .containsExactly(false, true);
    }

    @Test
    void contradictoryArgumentsAreRefused() {
        for (String line : List.of(
                "put a 1 b",
                "put a - b 2",
                "put a 1 b 2 --context c",
                "get a --prefix a",
                "get --prefix a --monotonic",
                "delete a --dry-run",
                "scan --from b --to a",
                "combine union")) {
            expect(2, line);
        }
    }

    @Test
    void aDryRunDeletesNothingAndATerminalShowsProgress() {
        expect(0, "put a1 v a2 v b v");

        assertThat(expect(0, "delete --prefix a --dry-run").out()).isEqualTo("a1\na2\nwould delete  2 keys\n");
        assertThat(expect(0, "delete --prefix a --dry-run --yes -o json").out()).isEqualTo("{\"wouldDelete\":2}\n");
        assertThat(expect(0, "count --limit 2").out()).isEqualTo("2 keys\n");
        expect(0, "put", IntStream.range(0, 2000).mapToObj(Integer::toString).toArray(String[]::new));
        assertThat(Run.atTerminal("", "count", at).err()).contains("1,000 keys counted");
        assertThat(Run.atTerminal("yes\n", "delete", "--prefix=a", at).err()).contains("2 keys deleted");
    }

    @Test
    void theOptionsOfScansAndSetOperationsReachTheNode() {
        expect(0, "put 0 v a v b v c v");
        assertThat(expect(0, "scan --from a --to c --reverse --keys-only").out())
                .isEqualTo("b\na\n");

        expect(0, "update s remove-wins-set add a b", "\u0001");
        expect(0, "update t remove-wins-set add b");
        expect(0, "update s set add other");
        assertThat(expect(0, "combine difference s t --remove-wins").out()).isEqualTo("base64:AQ==\na\n");
    }
}
