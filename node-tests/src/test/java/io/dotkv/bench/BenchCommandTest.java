package io.dotkv.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.cli.Fault;
import io.dotkv.cli.RealNodeTest;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchCommandTest extends RealNodeTest {
    private final String all = "--endpoint=" + cluster.endpoints();

    @ParameterizedTest
    @CsvSource({"put,stream", "get,stream", "mix50,unary", "mix95,unary"})
    void theLoadIsMeasured(String workload, String path) throws Exception {
        Run bench = expect(
                0,
                "bench --workload",
                workload,
                "--path",
                path,
                "--key-count=50",
                "--value-size=64",
                "--warmup=0",
                "--operations=300",
                "--in-flight=16",
                "--output=json");
        Struct.Builder json = Struct.newBuilder();
        JsonFormat.parser().merge(bench.out(), json);
        assertThat(json.getFieldsOrThrow("operations").getNumberValue()).isEqualTo(300.0);
        assertThat(json.getFieldsOrThrow("failures").getNumberValue()).isZero();
        assertThat(json.getFieldsOrThrow("latencyMillis").getStructValue().getFieldsMap())
                .containsKeys("p50", "p95", "p99", "p99.9", "max");
        assertThat(SharedNode.keys()).as("its keys are removed").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"put", "get"})
    void batchesAreComparedWithSingleCalls(String workload) {
        Run bench =
                expect(0, "bench --batch 10 --key-count 20 --warmup 0 --operations 30 -o json --workload", workload);

        for (String mode : List.of("batch", "concurrent", "sequential")) {
            assertThat(bench.out()).contains("\"" + mode + "\":{\"operations\":3,");
        }
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void keysAreKeptWhenThatIsAskedForAndNothingElseIsRemoved() {
        run("put bench:other v");
        String[] load = {"bench", all, "--workload=get", "--key-count=20", "--warmup=0", "--operations=10"};
        assertThat(Run.of(with(load, "--keep")).exitCode()).isZero();
        assertThat(SharedNode.keys()).hasSize(21);
        assertThat(Run.of(with(load, "--no-preload")).exitCode()).isZero();
        assertThat(SharedNode.keys()).hasSize(21);
        assertThat(Run.of(load).exitCode()).isZero();
        assertThat(SharedNode.keys()).hasSize(1);
    }

    private static String[] with(String[] words, String last) {
        return Stream.concat(Arrays.stream(words), Stream.of(last)).toArray(String[]::new);
    }

    @Test
    void anEndpointThatDoesNotServeIsPassedOver() {
        cluster.node(2).failWith(Fault.UNAVAILABLE);
        cluster.kill(3);
        assertThat(expect(0, "bench --workload=put --key-count=50 --warmup=0 --operations=200 --in-flight=6")
                        .out())
                .contains("200 operations", "0 failed");
    }

    @Test
    void failuresAreCountedByReasonAndAreNoSuccess() {
        cluster.node(2).failWith(Fault.APPLIED_BUT_UNKNOWN);
        assertThat(expect(
                                4,
                                "bench --workload=put --key-count=50 --value-size=64 --warmup=0 --operations=200 --in-flight=6")
                        .out())
                .contains("FAULT_DEADLINE_EXCEEDED: ", "p99.9 ms", "put, zipfian keys of 50");
    }

    @Test
    void getsOfKeysThatCouldNotBePutAreNotMeasured() {
        cluster.failWith(Fault.UNAVAILABLE);
        assertThat(expect(4, "bench --workload=get --key-count=50 --warmup=0 --operations=10")
                        .err())
                .contains("some keys could not be written: {FAULT_UNAVAILABLE=");
    }

    @Test
    void aClusterThatServesNothingIsUnavailable() {
        String endpoints = cluster.endpoints();
        cluster.close();
        assertThat(expect(
                                4,
                                "bench --endpoint",
                                endpoints,
                                "--workload=put",
                                "--key-count=50",
                                "--warmup=0",
                                "--seconds=1")
                        .out())
                .contains("0 operations");
    }
}
