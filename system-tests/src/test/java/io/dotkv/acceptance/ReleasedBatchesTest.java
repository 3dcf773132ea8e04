package io.dotkv.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.launcher.RespClient;
import io.dotkv.proto.storage.v1.CallBatchRequest;
import io.dotkv.proto.storage.v1.CallBatchResponse;
import io.dotkv.proto.storage.v1.HeldBatch;
import io.dotkv.proto.storage.v1.ListHeldBatches;
import io.dotkv.storage.api.CommandBatch;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two groups of keys have each got two commands, two scripts and a transaction in a cluster of a release, and a counter
 * has got an increment. All have run twice. The first runs were acknowledged. The second ones were in batches when all
 * nodes were killed:
 *
 * <ul>
 *   <li>The group {@code acknowledged}: the home n1 has replied. Node n2 only holds the batches, and n3 lacks them.
 *   <li>The counter {@code forwarded}: the same, but its client at n3 has no reply, and its batch has a receipt.
 *   <li>The group {@code lone}: only n1 holds the batches, and no client has a reply.
 * </ul>
 */
@Tag("acceptance")
final class ReleasedBatchesTest {
    private static final List<String> GROUPS = List.of("acknowledged", "lone");
    private static final List<String> KEYS = List.of("count", "todo", "done", "ids", "jobs", "long", "ann", "accounts");

    private final int seed = RunningNode.freePort();

    @TempDir
    private Path folder = Path.of("");

    /** The node that starts first, a group whose batches it holds, and the node that starts last. */
    static Stream<Arguments> starts() {
        return Release.sinceSeventh().stream()
                .flatMap(release -> Stream.of(
                        Arguments.of(release, "n1", "lone", "n2"), Arguments.of(release, "n2", "acknowledged", "n1")));
    }

    @ParameterizedTest
    @MethodSource("starts")
    void eachCommandAndProgramEndsWholeOrNotAtAllAndNoAcknowledgedOneIsLost(
            Release release, String firstName, String heldGroup, String lastName)
            throws IOException, MalformedException {
        release.unpack("batches.tar.gz", folder);
        try (RunningNode first = opened(firstName, seed)) {
            assertHolds(first, heldGroup);
            try (RunningNode second = opened("n3", RunningNode.freePort())) {
                List<String> decided = outcomes(second.awaitServing());
                try (RunningNode last = opened(lastName, RunningNode.freePort())) {
                    assertAllAgree(List.of(first, second, last.awaitServing()), decided);
                    assertWritable(last);
                }
            }
        }
    }

    private RunningNode opened(String name, int port) {
        return new RunningNode(name, port, folder, "--seeds", "localhost:" + seed, "--expect", "3", "--accept-copy")
                .withRedis()
                .startInThisJvm();
    }

    /** A node that is alone can decide nothing, so it shows what the release has left. */
    private static void assertHolds(RunningNode node, String group) throws MalformedException {
        List<String> keys = new ArrayList<>();
        boolean hasReceipts = false;
        for (HeldBatch held : Calls.answered("the list of batches", () -> held(node))) {
            CallBatchResponse fetched = call(node, CallBatchRequest.newBuilder().setFetch(held.getName()));
            CommandBatch batch = CommandBatch.decode(
                    Bytes.wrap(fetched.getFetched().getBatch().getRecord().toByteArray()));
            batch.writes()
                    .forEach(write ->
                            keys.add(new String(write.delta().key().bytes().array(), UTF_8)));
            hasReceipts |= !batch.receipts().isEmpty();
        }
        assertThat(keys).containsAll(keysOf(group));
        if (group.equals("acknowledged")) {
            assertThat(keys).contains("forwarded").doesNotContainAnyElementsOf(keysOf("lone"));
            assertThat(hasReceipts).as("the forwarded call has a receipt").isTrue();
        }
    }

    private static void assertAllAgree(List<RunningNode> nodes, List<String> decided) throws IOException {
        for (RunningNode node : nodes) {
            Calls.await(node.name() + " holds no batch", () -> held(node).isEmpty());
        }
        nodes.getFirst().command("cluster", "converge", "--wait", "--timeout", "3m");
        String dump = nodes.getFirst().command("dump", "--local");
        for (RunningNode node : nodes) {
            assertThat(node.command("dump", "--local")).isEqualTo(dump);
            assertThat(outcomes(node)).as("what two nodes have decided").isEqualTo(decided);
        }
    }

    /** What each command and program has left. It must be the result of one run or of two. */
    private static List<String> outcomes(RunningNode node) throws IOException {
        List<String> once = List.of("1", "[b] [a]", "1 [1]", hundreds(1), "93 7");
        List<String> twice = List.of("2", "[] [a, b]", "2 [1, 2]", hundreds(2), "86 14");
        List<String> all = new ArrayList<>();
        try (RespClient client = node.connectRedis()) {
            for (String group : GROUPS) {
                List<String> found = outcomes(client, group + ":");
                if (group.equals("acknowledged")) {
                    assertThat(found).isEqualTo(twice);
                }
                for (int index = 0; index < found.size(); index++) {
                    assertThat(found.get(index)).as(group).isIn(once.get(index), twice.get(index));
                }
                all.addAll(found);
            }
            all.add(read(client, "GET", "forwarded"));
            assertThat(all.getLast()).isIn("1", "2");
        }
        return all;
    }

    private static List<String> outcomes(RespClient client, String prefix) {
        return List.of(
                read(client, "GET", prefix + "count"),
                list(client, prefix + "todo") + " " + list(client, prefix + "done"),
                read(client, "GET", prefix + "ids") + " " + list(client, prefix + "jobs"),
                list(client, prefix + "long"),
                read(client, "GET", prefix + "ann") + " " + read(client, "HGET", prefix + "accounts", "ben"));
    }

    private static String hundreds(int runs) {
        return IntStream.range(0, 100 * runs)
                .mapToObj(index -> index % 100 + 1)
                .toList()
                .toString();
    }

    private static String list(RespClient client, String key) {
        return read(client, "LRANGE", key, 0, -1);
    }

    private static String read(RespClient client, Object... words) {
        return String.valueOf(RedisRetries.read(client, words));
    }

    private static void assertWritable(RunningNode node) throws IOException {
        try (RespClient client = node.connectRedis()) {
            for (String group : GROUPS) {
                for (String key : keysOf(group)) {
                    Calls.await(
                            key + " takes a write",
                            () -> client.text("SET", key, "new").equals("OK"));
                }
            }
        }
    }

    private static List<String> keysOf(String group) {
        return KEYS.stream().map(key -> group + ":" + key).toList();
    }

    private static List<HeldBatch> held(RunningNode node) {
        return call(node, CallBatchRequest.newBuilder().setListHeld(ListHeldBatches.getDefaultInstance()))
                .getHeld()
                .getBatchesList();
    }

    private static CallBatchResponse call(RunningNode node, CallBatchRequest.Builder request) {
        CallBatchResponse response = node.storage().callBatch(request.build());
        if (response.hasRefusal()) {
            throw Status.UNAVAILABLE.withDescription(response.toString()).asRuntimeException();
        }
        return response;
    }
}
