package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scan, count, dump and load of strict keys, and the hints at the other key space. */
@Tag("acceptance")
final class StrictToolsTest extends OnSharedCluster {
    private Run run(int exitCode, String line) {
        Run run = Run.of((line + " -t 30s -e " + cluster.endpoints()).split(" "));
        assertThat(run.exitCode()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        return run;
    }

    private String ok(String line) {
        return run(0, line).out().strip();
    }

    @Test
    void scanAndCountShowOneKeySpace() {
        Stream.of("listed/b", "listed/a", "listed/{t}c", "unlisted/{t}d")
                .forEach(key -> ok("strict put " + key + " v"));
        ok("put listed/ordinary v");

        assertThat(ok("scan --strict --prefix listed/ -o raw").lines())
                .containsExactly("listed/a", "listed/b", "listed/{t}c");
        assertThat(ok("scan --strict --prefix listed/a")).isEqualTo("listed/a  v");
        assertThat(ok("scan --strict --prefix listed/a -o json")).contains("\"value\":\"v\"", "\"version\":");
        assertThat(ok("scan --strict --prefix listed/a -o json --keys-only")).isEqualTo("{\"key\":\"listed/a\"}");
        assertThat(run(0, "scan --strict --prefix listed/ --limit 2").err()).contains("there are more keys");
        assertThat(ok("count --strict --prefix listed/ -o raw")).isEqualTo("3");
        assertThat(ok("count --prefix listed/ -o raw")).isEqualTo("1");
        for (String line : List.of("scan --strict -c one", "count --strict --from a", "dump --strict --siblings all")) {
            assertThat(run(2, line).err()).contains("does not apply to strict keys");
        }
    }

    @Test
    void aDumpIsLoadedWithItsBytesAndItsExpiry(@TempDir Path folder) throws IOException {
        Path tsv = Files.write(
                folder.resolve("in.tsv"),
                IntStream.range(0, 40)
                        .mapToObj(key -> "dumped/" + (key % 2 == 0 ? "{g}" : "") + key + "\tv" + key)
                        .toList());
        assertThat(ok("load --strict -o raw " + tsv)).isEqualTo("40");
        ok("strict put dumped/ttl v --ttl 2h");
        ok("strict put dumped/bytes --file " + Files.write(folder.resolve("bytes"), new byte[] {-1, 0}));

        String dump = ok("dump --strict --prefix dumped/ --page-size 7");
        Path file = Files.writeString(folder.resolve("dump.jsonl"), dump.replace("dumped/", "loaded/"));
        assertThat(ok("load --strict -o raw " + file)).isEqualTo("42");

        assertThat(ok("dump --strict --prefix loaded/").lines())
                .hasSize(42)
                .containsAll(Files.readAllLines(file).stream()
                        .filter(line -> !line.contains("expiresAt"))
                        .toList())
                .contains("{\"key\":\"loaded/bytes\",\"rawValue\":\"/wA=\"}");
        assertThat(ok("strict get loaded/ttl -o json")).containsPattern("\"seconds\": [67]\\d{3}");
        assertThat(ok("count --prefix loaded/ -o raw")).isEqualTo("0");
    }

    @Test
    void linesThatNoStrictKeyCanHoldAreRefusedAndTheOthersLoaded(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("in.jsonl"), """
                {"key":"mixed/siblings","content":{"register":{"values":[{"value":"a"},{"value":"b"}]}}}
                {"rawKey":"/w==","value":"v"}
                {"key":"mixed/good","value":"v"}
                """);
        assertThat(run(6, "load --strict " + file).err()).contains("no siblings", "is text");
        assertThat(ok("scan --strict --prefix mixed/ -o raw")).isEqualTo("mixed/good");
    }

    @Test
    void theBenchmarkWritesOneStrictKeyAndRemovesIt() {
        String bench = "bench --workload strict --key-count 1 --value-size 16 --warmup 0 --operations 300 -o json";
        assertThat(ok(bench + " --seconds 100 --keep")).contains("\"failures\":0");
        assertThat(ok("scan --strict --prefix bench: -o raw")).isEqualTo("bench:0000000000");
        ok(bench + " --seconds 100");
        assertThat(ok("count --strict --prefix bench: -o raw")).isEqualTo("0");
    }

    @Test
    void aNameThatOnlyTheOtherKeySpaceHasIsToldApart() {
        ok("strict put only-strict v");
        ok("put only-ordinary v");
        for (String command : List.of("get", "read", "ttl")) {
            Calls.await("the hint", () -> run(1, command + " only-strict").err().contains("dotkv strict get"));
            assertThat(run(1, command + " in-neither").err()).doesNotContain("strict");
        }
        Calls.await(
                "the hint",
                () -> run(1, "get in-neither only-ordinary only-strict")
                        .err()
                        .contains("2 keys have no plain value. There is a strict key only-strict"));
        assertThat(run(1, "get in-neither only-ordinary").err()).doesNotContain("strict");
        Calls.await("the hint", () -> run(1, "strict get only-ordinary").err().contains("an ordinary key"));
    }
}
