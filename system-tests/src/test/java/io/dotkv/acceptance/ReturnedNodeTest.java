package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.ScanRequest;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that was away takes writes the moment it serves again. */
@Tag("acceptance")
final class ReturnedNodeTest extends OnSharedCluster {
    private static final int KEYS = Program.SOAK ? 5_000 : 1_000;

    @Test
    void aLoadThroughItLeavesNoSiblingsAndARetryThroughItCountsOnce() {
        RunningNode n3 = cluster.node(3);
        String add = "key: 'retried' counter { add: 5 } consistency: ALL request_id: 'before the kill'";
        Calls.answered("the addition is acknowledged", () -> Calls.update(n3, add));
        load(cluster.node(1), "first");
        n3.kill();
        load(cluster.node(1), "while it is away");
        n3.start().awaitServing();

        load(n3, "as it comes back");
        Calls.answered("the retry is acknowledged", () -> Calls.update(n3, add));

        ScanRequest scan = ScanRequest.newBuilder()
                .setPrefix("returned/")
                .setConsistency(Consistency.ALL)
                .setPageSize(10_000)
                .build();
        assertThat(Calls.answered("all answer", () -> n3.replication().scan(scan))
                        .getEntriesList())
                .hasSize(KEYS)
                .allMatch(entry -> entry.getValuesCount() == 1
                        && entry.getValues(0).getValue().equals("as it comes back"));
        assertThat(Calls.read(n3, "retried", Consistency.ALL).getCounter().getValue())
                .isEqualTo(5);
    }

    private static void load(RunningNode node, String value) {
        String lines = IntStream.range(0, KEYS)
                .mapToObj(number -> "returned/" + number + "\t" + value + "\n")
                .collect(Collectors.joining());
        Run load = Run.withInput(ByteString.copyFromUtf8(lines), "load", "-", "--endpoint", node.endpoint());
        assertThat(load.exitCode()).as(load.err()).isZero();
    }
}
