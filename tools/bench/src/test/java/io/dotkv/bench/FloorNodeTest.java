package io.dotkv.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import io.dotkv.kernel.testkit.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
@Tag("soak")
class FloorNodeTest {
    @ParameterizedTest
    @CsvSource({
        "STREAM,QUORUM,false",
        "UNARY,QUORUM,false",
        "STREAM,ONE,false",
        "STREAM,ALL,false",
        "STREAM,QUORUM,true"
    })
    void theFloorServesEveryWorkload(
            BenchSettings.Path path, Consistency level, boolean isDurable, @TempDir Path folder) throws Exception {
        List<Endpoint> endpoints = Stream.generate(() -> new Endpoint("127.0.0.1", Ports.free(1)))
                .limit(3)
                .toList();
        List<FloorNode> nodes = new ArrayList<>();
        try {
            for (Endpoint endpoint : endpoints) {
                List<Endpoint> peers = endpoints.stream()
                        .filter(other -> !other.equals(endpoint))
                        .toList();
                Path journal = isDurable ? folder.resolve("journal-" + nodes.size()) : null;
                FloorNode node = new FloorNode(endpoint, peers, 100, journal);
                node.start();
                nodes.add(node);
            }
            BenchSettings settings = new BenchSettings(
                    Workload.MIX50,
                    KeyChooser.Spread.ZIPFIAN,
                    100,
                    100,
                    8,
                    Duration.ZERO,
                    Duration.ofMinutes(3),
                    2_000,
                    path,
                    level,
                    Duration.ofMinutes(1));
            try (Bench bench = new Bench(settings, endpoints, Credentials.NONE)) {
                BenchResult result = bench.run(1, List.of(), Bench.Progress.UNTOLD);
                assertThat(result.errors()).isEmpty();
                assertThat(result.operations()).isGreaterThanOrEqualTo(1_990);
                assertThat(result.reads().getTotalCount()).isGreaterThan(500);
                assertThat(result.writes().getTotalCount()).isGreaterThan(500);
            }
        } finally {
            for (FloorNode node : nodes) {
                node.close();
            }
        }
    }
}
