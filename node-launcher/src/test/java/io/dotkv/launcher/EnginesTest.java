package io.dotkv.launcher;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.implement;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.simulated.CrashingEngine;
import io.dotkv.storage.simulated.HeapEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing but an engine and its provider knows which engines there are. */
class EnginesTest {
    /** Names of engines that are also words, which a text or a JSON key may use. */
    private static final List<String> WORDS = List.of("log", "memory");

    @Test
    void theDefaultComesFirst() {
        assertThat(EngineProvider.all())
                .extracting(EngineProvider::name)
                .startsWith(EngineProvider.DEFAULT)
                .contains("memory")
                .doesNotHaveDuplicates();
    }

    @Test
    void eachEngineIsWhatItsProviderSaysAndOwnsOnlyTheFolderThatItWasOpenedIn(@TempDir Path data) throws IOException {
        for (EngineProvider provider : EngineProvider.all()) {
            Path storage = data.resolve("of " + provider.name());
            assertThat(provider.openExisting(provider.placeIn(storage))).isEmpty();
            assertThat(storage).doesNotExist();
            try (Engine engine = provider.open(EngineSettings.in(provider.placeIn(storage)))) {
                assertThat(engine.name()).isEqualTo(provider.name());
                assertThat(engine.isDurable()).isEqualTo(provider.isDurable());
            }
            assertThat(EngineProvider.all())
                    .filteredOn(each -> each.owns(storage))
                    .extracting(EngineProvider::name)
                    .containsExactly(provider.name());
            Optional<Engine> left = provider.openExisting(provider.placeIn(storage));
            left.ifPresent(Engine::close);
            assertThat(left.isPresent()).isEqualTo(provider.isDurable());
        }
    }

    @Test
    void theHelpAndTheRefusalOfAnUnknownEngineListThoseThatThereAre() {
        assertThat(Run.of("node", "--help").out())
                .containsIgnoringWhitespaces(
                        "Storage engine: rocksdb, log, memory. Default: rocksdb. memory loses all data when the process is killed.");
        Run refused = Run.of("node", "--engine", "tape");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(refused.err()).contains("--engine is one of: rocksdb, log, memory; not 'tape'");
    }

    @Test
    void onlyEnginesAndProvidersUseTheClassesOfAnEngine() {
        DescribedPredicate<JavaClass> ofAnEngine = resideInAnyPackage("io.dotkv.engine..", "org.rocksdb..")
                .or(belongToAnyOf(HeapEngine.class))
                .or(implement(EngineProvider.class));
        noClasses()
                .that(not(ofAnEngine))
                .and()
                .doNotBelongToAnyOf(CrashingEngine.class)
                .and()
                .resideOutsideOfPackage("io.dotkv.simulation.machine")
                .should()
                .dependOnClassesThat(ofAnEngine)
                .check(MainCode.ALL);
    }

    /** The sources are read, because classes do not show where a text comes from. */
    @Test
    void onlyEnginesAndTheDefaultSpellTheNameOfAnEngine() throws IOException {
        Pattern names = Pattern.compile(
                EngineProvider.all().stream()
                        .map(EngineProvider::name)
                        .map(name -> WORDS.contains(name)
                                ? "(?<!put\\(|with\\(|name\\()\"" + name + "\"|--engine " + name
                                : name)
                        .collect(Collectors.joining("|")),
                Pattern.CASE_INSENSITIVE);
        List<String> spelling = new ArrayList<>();
        Matcher modules = Pattern.compile(
                        "<module>(?!engines/|proto<|node/logging<|node-tests<|system-tests<)(.*)</module>")
                .matcher(Files.readString(Path.of("../pom.xml")));
        while (modules.find()) {
            try (Stream<Path> files = Files.walk(Path.of("..", modules.group(1), "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (names.matcher(Files.readString(file)).find()) {
                        spelling.add(file.getFileName().toString());
                    }
                }
            }
        }
        // The test kit does not carry the native library of RocksDB, and looks for it among the jars of its user.
        // MEMORY is also a command of Redis, and a section of its INFO.
        assertThat(spelling)
                .containsExactlyInAnyOrder(
                        "EngineProvider.java",
                        "HeapEngine.java",
                        "NodeJars.java",
                        "ObjectCommands.java",
                        "ServerSurvey.java");
    }
}
