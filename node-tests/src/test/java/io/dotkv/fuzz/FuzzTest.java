package io.dotkv.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dotkv.kernel.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays the corpora, and under the tag soak fuzzes for seconds. With dotkv.fuzz.seconds, which make fuzz sets, it
 * fuzzes each target.
 */
@Tag("integration")
class FuzzTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    static Stream<FuzzTarget> targets() {
        String names = System.getProperty("dotkv.fuzz.targets", "");
        return names.isEmpty()
                ? Stream.of(FuzzTarget.values())
                : Stream.of(names.split(",", -1)).map(FuzzTarget::named);
    }

    @ParameterizedTest
    @MethodSource("targets")
    void theCorpusHasValidAndInvalidInputsAndNoFinding(FuzzTarget target) throws IOException {
        Set<Boolean> outcomes = new TreeSet<>();
        for (byte[] input : Corpus.of(target)) {
            assertThatCode(() -> outcomes.add(target.accepts(input)))
                    .as(Base64.getEncoder().encodeToString(input))
                    .doesNotThrowAnyException();
        }
        assertThat(outcomes)
                .as("outcomes of the corpus; extend it with make fuzz SAVE=true TARGETS=" + target)
                .containsExactly(false, true);
    }

    @Test
    @Tag("soak")
    void aShortRunOfAllTargetsFindsNothing(@TempDir Path folder) throws Exception {
        List<byte[]> inputs = new ArrayList<>();
        byte selector = 0;
        for (FuzzTarget target : FuzzTarget.values()) {
            Bytes prefix = Bytes.wrap(new byte[] {selector++});
            Corpus.of(target)
                    .forEach(
                            input -> inputs.add(prefix.concat(Bytes.wrap(input)).array()));
        }
        Path corpus = folder.resolve("corpus");
        Corpus.unpack(inputs, corpus);

        Fuzzer.Report report = Fuzzer.run(Fuzzer.ALL, folder, MINUTE, "-seed=1", "-runs=20000", corpus.toString());

        assertThat(report.isClean()).as(report.output()).isTrue();
        assertThat(report.edges()).isGreaterThan(2000);
    }

    @Test
    @Tag("soak")
    void aPlantedDefectIsFound(@TempDir Path folder) throws Exception {
        Fuzzer.Report report = Fuzzer.run(Fuzzer.PLANTED, folder, MINUTE, "-seed=1");

        assertThat(report.isClean()).isFalse();
        assertThat(report.output()).contains("expected false, but got true", "planted defect");
    }

    @ParameterizedTest
    @MethodSource("targets")
    @Tag("soak")
    @EnabledIfSystemProperty(named = "dotkv.fuzz.seconds", matches = "\\d+")
    void aLongRunFindsNothing(FuzzTarget target, @TempDir Path reduced) throws Exception {
        Path folder = Path.of("target", "fuzz", target.toString());
        Path corpus = folder.resolve("corpus");
        Corpus.unpack(Corpus.of(target), corpus);
        Duration budget = Duration.ofSeconds(Long.getLong("dotkv.fuzz.seconds", 0));

        Fuzzer.Report report = Fuzzer.run(target.toString(), folder, budget, corpus.toString());

        String line = String.format(
                Locale.ROOT,
                "%-18s %6d CPU-seconds %6d edges %d findings%n",
                target,
                report.cpu().toSeconds(),
                report.edges(),
                report.isClean() ? 0 : 1);
        System.out.print(line);
        Files.writeString(folder.resolve("runs"), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        assertThat(report.isClean()).as(report.output()).isTrue();
        assertThat(report.edges())
                .as("edges of " + target + "; none means that the time ended before the fuzzing began")
                .isPositive();
        if (Boolean.getBoolean("dotkv.fuzz.save")) {
            Fuzzer.Report merge = Fuzzer.run(
                    target.toString(),
                    folder,
                    MINUTE,
                    "-merge=1",
                    "-use_counters=0",
                    reduced.toString(),
                    corpus.toString());
            assertThat(merge.isClean()).as(merge.output()).isTrue();
            assertThat(reduced).as(merge.output()).isNotEmptyDirectory();
            Corpus.save(target, reduced);
        }
    }
}
