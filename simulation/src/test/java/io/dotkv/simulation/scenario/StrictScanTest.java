package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.strict.StrictScan;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scans of strict keys. */
@Tag("simulation")
class StrictScanTest {
    private final SimulatedCluster c = SimulatedCluster.of(3);
    private final ScriptedNode n1 = c.node("n1");
    private final ScriptedNode n3 = c.node("n3");

    private static Key rowOf(String key) {
        return KeySpace.KEYS.row(KeySpace.groupOf(Bytes.utf8(key)));
    }

    private void write(Key row, Transaction.Change change) {
        c.done(n1.replication().strict().write(row, Transaction.of(change), n1.deadlineNanos()));
    }

    private void put(String key, int valueBytes, long ttlMillis) {
        write(rowOf(key), new Transaction.Put(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]), ttlMillis));
    }

    private static CompletionStage<Result<StrictOperation.Page>> page(
            ScriptedNode node, String prefix, String token, int groups) {
        return new StrictScan(node.replication().strict(), node.replication())
                .page(Bytes.utf8(prefix), token, Bytes.EMPTY, groups, node.deadlineNanos());
    }

    /** Each page comes from another node. */
    private List<List<String>> pages(String prefix, int groups) {
        List<List<String>> pages = new ArrayList<>();
        for (Optional<String> token = Optional.of(""); token.isPresent(); ) {
            StrictOperation.Page page = c.done(page(c.nodes().get(pages.size() % 3), prefix, token.get(), groups));
            pages.add(keysOf(page));
            token = page.next();
        }
        return pages;
    }

    private static List<String> keysOf(StrictOperation.Page page) {
        return page.entries().keySet().stream()
                .map(key -> new String(key.array(), StandardCharsets.UTF_8))
                .toList();
    }

    private List<String> scan(String prefix, int groups) {
        return pages(prefix, groups).stream().flatMap(List::stream).toList();
    }

    private Failure failure(CompletionStage<? extends Result<?>> call) {
        return ((Result.Failed<?>) c.await(call)).failure();
    }

    @Test
    void everyPrefixListsExactlyItsKeysWhereverTheirTagsAre() {
        List<String> keys = List.of(
                "a", "ab", "a{x}1", "a{x}2", "a{y}", "a{}{x}", "a{x", "b{x}", "{x}", "{x}a", "{xy}a", "{x", "~",
                "é{x}");
        keys.forEach(key -> put(key, 1, 0));
        List<String> prefixes = keys.stream()
                .flatMap(key -> IntStream.rangeClosed(0, key.length()).mapToObj(end -> key.substring(0, end)))
                .distinct()
                .toList();
        for (String prefix : prefixes) {
            for (int groups : new int[] {1, 2, 100}) {
                assertThat(scan(prefix, groups))
                        .as("prefix %s in pages of %d", prefix, groups)
                        .containsExactlyInAnyOrderElementsOf(keys.stream()
                                .filter(key -> key.startsWith(prefix))
                                .toList());
            }
        }
        assertThat(scan("a", 100)).containsExactly("a", "ab", "a{x", "a{}{x}", "a{x}1", "a{x}2", "a{y}");
    }

    @Test
    void deletedAndExpiredKeysAndOtherKeySpacesAreNotListed() {
        put("kept", 1, 0);
        put("expired", 1, 1_000);
        put("deleted", 1, 0);
        write(rowOf("deleted"), new Transaction.Delete(Bytes.utf8("deleted")));
        write(KeySpace.LOCKS.row(Bytes.utf8("lock")), new Transaction.Put(Bytes.utf8("lock"), Bytes.EMPTY, 0));
        n1.put("ordinary", "v");
        c.pass(2 * SECOND);
        assertThat(scan("", 1)).containsExactly("kept");
    }

    @Test
    void aNodeThatMissedWritesListsThemWhileAnotherIsDown() {
        put("gone", 1, 0);
        n3.kill();
        put("new", 1, 0);
        write(rowOf("gone"), new Transaction.Delete(Bytes.utf8("gone")));
        n3.start();
        c.awaitReady();
        c.pass(5 * SECOND);
        n1.kill();
        assertThat(keysOf(c.done(page(n3, "", "", 100)))).containsExactly("new");
    }

    @Test
    void pagesAreBoundedInBytesAndSplitNoGroup() {
        List.of("{a}1", "{a}2", "{a}3", "b", "c", "d").forEach(key -> put(key, 600_000, 0));
        List<List<String>> pages = pages("", 100);
        assertThat(pages.stream().flatMap(List::stream)).containsExactly("b", "c", "d", "{a}1", "{a}2", "{a}3");
        assertThat(pages.getFirst()).containsExactly("b", "c");
        assertThat(pages).anySatisfy(page -> assertThat(page).contains("{a}1", "{a}3"));
    }

    @Test
    void aTokenHidesTheGroupsOfOthersAndFitsOnlyItsScan() {
        List.of("theirs/{secret}", "theirs/{z}").forEach(key -> put(key, 1, 0));
        String token = c.done(page(n1, "mine/", "", 1)).next().orElseThrow();
        assertThat(new String(Base64.getUrlDecoder().decode(token), StandardCharsets.ISO_8859_1))
                .doesNotContain("secret");
        assertThat(failure(page(n1, "theirs/", token, 1)).reason()).isEqualTo(Failure.Reason.MALFORMED_TOKEN);
        for (String altered : List.of(token.substring(4), "AAAA", "no base64")) {
            assertThat(failure(page(n1, "mine/", altered, 1)).reason()).isEqualTo(Failure.Reason.MALFORMED_TOKEN);
        }
    }

    @Test
    void withoutAMajorityNoMessageAdvisesALevel() {
        c.node("n2").kill();
        n3.kill();
        c.pass(10 * SECOND);
        Transaction delete = Transaction.of(new Transaction.Delete(Bytes.utf8("k")));
        for (Failure failure : List.of(
                failure(page(n1, "", "", 1)),
                failure(n1.replication().strict().read(rowOf("k"), n1.deadlineNanos())),
                failure(n1.replication().strict().write(rowOf("k"), delete, n1.deadlineNanos())))) {
            assertThat(failure.reason()).isEqualTo(Failure.Reason.TOO_FEW_REPLICAS);
            assertThat(failure.message()).contains("majority").doesNotContain("level", "QUORUM");
        }
    }
}
