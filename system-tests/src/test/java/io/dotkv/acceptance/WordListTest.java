package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dotkv.launcher.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real word list goes through a cluster of which one node is killed on the way, and comes out line for line. */
@Tag("acceptance")
@Tag("soak")
final class WordListTest {
    private static final Path WORDS = Path.of("/usr/share/dict/american-english");

    /** The short form takes every tenth word. */
    private static final int STEP = Program.SOAK ? 1 : 10;

    @TempDir
    private Path folder;

    @Test
    void aWordListComesOutAsItWentInAlsoFromTheStorageOfTheNodeThatWasAway() throws IOException {
        assumeTrue(Files.exists(WORDS), "the package wamerican is installed");
        List<String> input = input();
        assertThat(input).hasSizeGreaterThanOrEqualTo(100_000 / STEP);
        Path file = Files.write(folder.resolve("words.tsv"), input);
        try (RunningCluster cluster = new RunningCluster()) {
            RunningNode away = cluster.node(3);
            String others = cluster.node(1).endpoint() + "," + cluster.node(2).endpoint();
            CompletableFuture<String> load =
                    CompletableFuture.supplyAsync(() -> Calls.command(others, "load", file.toString()));
            Calls.await("a part of the words is loaded", () -> localLines(away) > 5_000 / STEP);
            away.kill();
            load.join();
            away.start().awaitServing();

            assertThat(dump(cluster.node(2))).isEqualTo(input);

            Calls.await("the node that was away has all words by itself", () -> localLines(away) == input.size());
            cluster.node(1).kill();
            cluster.node(2).kill();
            assertThat(dump(away, "--local")).isEqualTo(input);
        }
    }

    /** Words with their line numbers, in byte order. */
    private static List<String> input() throws IOException {
        List<String> words = new ArrayList<>(Files.readAllLines(WORDS));
        words.sort((left, right) ->
                Arrays.compareUnsigned(left.getBytes(StandardCharsets.UTF_8), right.getBytes(StandardCharsets.UTF_8)));
        List<String> lines = new ArrayList<>(words.size());
        for (int index = 0; index < words.size(); index += STEP) {
            lines.add(words.get(index) + "\t" + (index + 1));
        }
        return lines;
    }

    /** How many entries the node's storage has; 0 when it does not answer in time, which a node under load need not. */
    private static long localLines(RunningNode node) {
        Run dump = Run.of("dump", "--local", "--endpoint", node.endpoint());
        return dump.exitCode() == 0 ? dump.out().lines().count() : 0;
    }

    private static List<String> dump(RunningNode node, String... options) {
        String[] words = Stream.concat(Stream.of("dump", "--format", "tsv", "--timeout", "30s"), Stream.of(options))
                .toArray(String[]::new);
        return Calls.command(node.endpoint(), words).lines().toList();
    }
}
