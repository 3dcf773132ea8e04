package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Data types and siblings on three processes. */
@Tag("acceptance")
final class DataTypesTest extends OnSharedCluster {
    private static final int CLIENTS = 6;
    private static final int ROUNDS = Program.SOAK ? 50 : 15;
    private static final int WRITERS = 10;
    private static final int PUTS = Integer.getInteger("dotkv.rounds", Program.SOAK ? 1_000 : 200);

    @Test
    void additionsThroughAllNodesAtOnceSumUpAndRetriesCountOnce() throws Exception {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<?>> all = new ArrayList<>();
            for (int client = 0; client < CLIENTS; client++) {
                int number = client;
                all.add(clients.submit(() -> count(number)));
            }
            for (Future<?> each : all) {
                each.get();
            }
        }
        for (RunningNode node : cluster.nodes()) {
            Content content = Calls.read(node, "views", Consistency.QUORUM);
            assertThat(content.getCounter().getValue()).as("on %s", node.name()).isEqualTo((long) CLIENTS * ROUNDS);
            assertThat(content.getSet().getElementsCount()).isEqualTo(CLIENTS);
        }
    }

    /** Every update is sent twice, through two nodes. */
    private void count(int client) {
        for (int round = 0; round < ROUNDS; round++) {
            String update = "key: 'views' counter { add: 1 } set { add: 'client " + client + "' } request_id: '"
                    + client + "-" + round + "' consistency: ALL";
            for (int attempt = 0; attempt < 2; attempt++) {
                Calls.update(cluster.node(1 + (client + attempt) % 3), update);
            }
        }
    }

    @Test
    void whatAReplicaMissedReachesItAndARestartKeepsAll() {
        visit(1, 1);
        cluster.node(3).kill();
        visit(2, 10);
        visit(1, 100);
        cluster.node(3).start().awaitServing();
        Calls.await("n3 has it all", () -> visits(Calls.read(cluster.node(3), "user", Consistency.ONE)) == 111);
        visit(3, 1000);
        assertThat(visits(Calls.answered("all answer", () -> Calls.read(cluster.node(1), "user", Consistency.ALL))))
                .isEqualTo(1111);
    }

    private void visit(int node, int times) {
        Calls.update(
                cluster.node(node),
                "key: 'user' map { fields { key: 'visits' value { counter { add: " + times + " } } } }");
    }

    private static long visits(Content content) {
        return content.getMap()
                .getFieldsOrDefault("visits", Content.getDefaultInstance())
                .getCounter()
                .getValue();
    }

    @Test
    void theCommandsSayWhatTheyDid() {
        assertThat(Calls.command(cluster.node(1).endpoint(), "update", "cart", "set", "add", "apples", "pears"))
                .contains("updated", "cart", "on ");
        assertThat(Calls.command(cluster.node(1).endpoint(), "update", "cart", "set", "remove", "pears"))
                .contains("updated");
        assertThat(Calls.command(cluster.node(1).endpoint(), "update", "cart", "counter", "add", "--field", "visits"))
                .contains("updated");
        assertThat(Calls.command(cluster.node(1).endpoint(), "read", "cart"))
                .containsPattern("set +apples")
                .containsPattern("visits counter +1")
                .doesNotContain("pears");
    }

    @Test
    void twoPutsWithTheSameContextThroughDifferentNodesLeaveExactlyTwoSiblings() {
        PutResponse first = Calls.put(cluster.node(1), "basket", "3 apples");
        Calls.put(cluster.node(1), "basket", "4 apples", first.getContext(), Consistency.ALL);
        Calls.put(cluster.node(2), "basket", "5 pears", first.getContext(), Consistency.ALL);
        for (RunningNode node : cluster.nodes()) {
            assertThat(Calls.values(Calls.get(node, "basket", Consistency.ALL)))
                    .as("on %s", node.name())
                    .containsExactlyInAnyOrder("4 apples", "5 pears");
        }
        String context =
                Calls.get(cluster.node(3), "basket", Consistency.QUORUM).getContext();
        Calls.put(cluster.node(3), "basket", "9 fruits", context, Consistency.ALL);
        for (RunningNode node : cluster.nodes()) {
            assertThat(Calls.values(Calls.get(node, "basket", Consistency.ALL)))
                    .as("on %s", node.name())
                    .containsExactly("9 fruits");
        }
    }

    @Test
    void interleavedReadModifyWriteNeverLeavesMoreSiblingsThanClients() throws Exception {
        try (ExecutorService clients = Executors.newFixedThreadPool(WRITERS)) {
            List<Future<Integer>> most = new ArrayList<>();
            for (int client = 0; client < WRITERS; client++) {
                int number = client;
                most.add(clients.submit(() -> readModifyWrite(number)));
            }
            for (Future<Integer> each : most) {
                assertThat(each.get()).isLessThanOrEqualTo(WRITERS);
            }
        }
    }

    private int readModifyWrite(int client) {
        RunningNode node = cluster.node(1 + client % 3);
        int most = 0;
        for (int round = 0; round < PUTS / WRITERS; round++) {
            GetResponse read = Calls.get(node, "contended", Consistency.QUORUM);
            most = Math.max(most, read.getValuesCount());
            Calls.put(node, "contended", client + ":" + round, read.getContext(), Consistency.QUORUM);
        }
        return most;
    }
}
