package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.simulation.SimulatedCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Programs that together need more memory than their replicas have do not wait for each other for good. */
@Tag("simulation")
class ProgramMemoryTest {
    private static final int CLIENTS = 60;
    private static final int VALUE_BYTES = 4_000;

    @ParameterizedTest
    @CsvSource({"1, 2", "3, 2", "3, 6", "5, 2", "5, 3", "5, 6"})
    void allTransactionsEndThoughTheirFirstWritesFillTheMemory(int nodes, int writes) {
        SimulatedCluster.Setup setup = SimulatedCluster.Setup.of(nodes);
        try (SimulatedCluster c =
                SimulatedCluster.of(setup.with(setup.storage().withUncommittedBytes(16 * VALUE_BYTES)))) {
            RedisSessions sessions = new RedisSessions(c.clientAt("n1"), 30 * SECOND, true);
            IntStream.range(0, CLIENTS * writes).forEach(number -> c.commanded("k" + number));

            List<CompletableFuture<String>> replies = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> ResumedCommandsTest.send(sessions, c.node("n1"), transaction(client, writes)))
                    .toList();

            assertThat(replies.stream().map(c::await).distinct())
                    .containsExactly((VALUE_BYTES + " 0 ").repeat(writes).strip());
        }
    }

    /** A command on two keys makes the transaction run in steps. */
    private static String transaction(int client, int writes) {
        return IntStream.range(client * writes, (client + 1) * writes)
                .mapToObj(at -> "SETRANGE k%d %d x;COPY none%1$d copy%1$d;".formatted(at, VALUE_BYTES - 1))
                .collect(Collectors.joining("", "MULTI;", "EXEC"));
    }
}
