package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.dotkv.proto.storage.v1.GetClocksRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The figures of backups in docs/performance.md. */
@Tag("acceptance")
@Tag("figures")
@Tag("soak")
@EnabledIfSystemProperty(named = "dotkv.figures", matches = "full")
final class BackupFiguresTest {
    private static final int KEYS = Integer.getInteger("dotkv.keys", 1_000_000);

    private final Random random = new Random(1);

    @Test
    void onePercentOfChangesTakesAtMostThreePercentOfTheBytes(@TempDir Path folder) throws IOException {
        String backups = folder.resolve("backups").toString();
        List<HashCode> before;
        try (RunningCluster cluster = new RunningCluster()) {
            String endpoint = cluster.node(1).endpoint();
            load(folder, endpoint, IntStream.range(0, KEYS));
            timed(endpoint, "backup", "create", backups);
            load(folder, endpoint, IntStream.range(0, KEYS).filter(key -> key % 1000 < 9));
            Calls.command(endpoint, "delete", "--prefix", "key/999/", "--yes", "-t", "1m");
            // The restarts retire the actors of the changes, and so remove them from the logs.
            for (RunningNode node : cluster.nodes()) {
                node.kill();
                cluster.repair();
            }
            for (RunningNode node : cluster.nodes()) {
                Calls.await(
                        "the actors are retired",
                        () -> node.storage().getClocks(GetClocksRequest.getDefaultInstance()).getClocksList().stream()
                                .allMatch(clock -> clock.getClock().getFloorsCount() > 0));
            }
            timed(endpoint, "backup", "create", "--incremental", backups);
            before = contents(endpoint);
        }
        long full = size(Path.of(backups, "backup-000001"));
        long changes = size(Path.of(backups, "backup-000002"));
        System.out.printf(
                Locale.ROOT, "full %,d bytes, incremental %,d bytes: %.2f %%%n", full, changes, 100.0 * changes / full);
        assertThat(changes).isLessThanOrEqualTo(full * 3 / 100);
        try (RunningCluster cluster = new RunningCluster(4, RunningNode::start, "--partitions", "64")) {
            timed(cluster.node(1).endpoint(), "restore", backups);
            assertThat(contents(cluster.node(1).endpoint())).isEqualTo(before);
        }
    }

    private void load(Path folder, String endpoint, IntStream keys) throws IOException {
        Path lines = folder.resolve("lines");
        MoreFiles.asCharSink(lines, StandardCharsets.UTF_8).writeLines(keys.mapToObj(key -> {
            byte[] value = new byte[75];
            random.nextBytes(value);
            return "key/" + key % 1000 + "/" + key + "\t" + Base64.getEncoder().encodeToString(value);
        }));
        Calls.command(endpoint, "load", lines.toString());
    }

    private static List<HashCode> contents(String endpoint) {
        return IntStream.range(0, 10)
                .mapToObj(digit -> Hashing.sha256()
                        .hashUnencodedChars(Calls.command(endpoint, "dump", "-t", "1m", "--prefix", "key/" + digit)))
                .toList();
    }

    private static void timed(String endpoint, String... words) {
        long start = System.nanoTime();
        String out = Calls.command(endpoint, words);
        System.out.printf(Locale.ROOT, "%s%s: %.1f s%n", out, words[0], (System.nanoTime() - start) / 1e9);
    }

    private static long size(Path folder) throws IOException {
        return MoreFiles.listFiles(folder).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }
}
