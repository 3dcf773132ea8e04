package io.dotkv.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.arguments.OptionsFile;
import io.dotkv.kernel.testkit.Ports;
import io.dotkv.launcher.node.NodeCommand;
import io.dotkv.server.limits.MachineShare;
import io.dotkv.server.limits.OwnMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Which options the start script gives to Java. Mostly that is a script, which prints them. */
@Tag("integration")
class StartScriptTest {
    @TempDir
    private Path folder;

    private Distribution program;

    @BeforeEach
    void install() throws IOException {
        program = Distribution.in(folder);
        Files.writeString(folder.resolve("dist/lib/library.jar"), "classes");
        program.script("java/release", "JAVA_VERSION=\"25.0.1\"\n");
        program.script("java/bin/java", """
                #!/bin/sh
                for word; do
                  echo "$word"
                  case $word in -XX:AOTCacheOutput=*) echo "$@" >"${word#*=}" ;; esac
                done
                """);
    }

    private Run shown(String lines) throws Exception {
        Run run = program.run("export JAVA_HOME=$PWD/java; " + lines);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private List<String> options(String lines) throws Exception {
        return shown(lines).out().lines().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"DOTKV_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void aCollectorFromTheEnvironmentIsTheOnlyOne(String variable) throws Exception {
        assertThat(options(variable + "=-XX:+UseG1GC dotkv get k")).doesNotContain("-XX:+UseSerialGC");
        assertThat(options(variable + "='-XX:+UseContainerSupport -XX:MaxGCPauseMillis=9' dotkv get k"))
                .contains("-XX:+UseSerialGC");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            JAVA_TOOL_OPTIONS=-XX:+NoSuchThing                                    | NoSuchThing
            _JAVA_OPTIONS="-Xlog:gc -XX:+NoSuchThing -XX:ArchiveClassesAtExit=a"  | NoSuchThing
            JDK_JAVA_OPTIONS=-javaagent:missing.jar=x                             | the agent missing.jar
            rm dist/lib/dotkv.jar;                                                | without
            """)
    void aJavaThatCannotStartDoesNotLookLikeAMissingKey(String before, String cause) throws Exception {
        Run run = program.run(before + " dotkv version");
        assertThat(run.exitCode()).isEqualTo(7);
        assertThat(run.err()).contains(cause, "dotkv: Java does not start");
    }

    @Test
    void optionsThatAreMeantForLargerProgramsDoNoHarm() throws Exception {
        Run run = program.run("JAVA_TOOL_OPTIONS='-XX:+UseG1GC -Xms1g -Xmx1g' dotkv version");
        assertThat(run.out()).as(run.err()).startsWith("dotkv ");
        for (String sizes : List.of("_JAVA_OPTIONS=-Xms1g", "DOTKV_JAVA_OPTS=-Xms1g", "JAVA_TOOL_OPTIONS=-Xmn512m")) {
            assertThat(options(sizes + " dotkv get k")).noneMatch(option -> option.startsWith("-Xmx"));
        }
    }

    @Test
    void theClassCacheYieldsToOptionsThatExcludeIt() throws Exception {
        shown("DOTKV_JAVA_OPTS=-Xshare:off dotkv --make-class-cache");
        assertThat(folder.resolve("dist/lib/dotkv.aot")).content().doesNotContain("-Xshare");
        assertThat(shown("JAVA_TOOL_OPTIONS=-Xss1m dotkv get k").out()).contains("-XX:AOTCache=");
        for (String excluding : List.of(
                "JAVA_TOOL_OPTIONS=-Xshare:auto",
                "_JAVA_OPTIONS=-XX:SharedArchiveFile=other.jsa",
                "DOTKV_JAVA_OPTS=-XX:DumpLoadedClassList=list",
                "JDK_JAVA_OPTIONS=@options")) {
            assertThat(shown(excluding + " dotkv get k").out()).doesNotContain("AOTCache", "cached.jar");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aNodeOutlivesAHangUpAndIsFoundThroughTheEnvironment() throws Exception {
        int port = Ports.free(1);
        Run run =
                program.run("export DOTKV_LISTEN=127.0.0.1:" + port + " DOTKV_ENDPOINT=127.0.0.1:" + port + "\n" + """
                printf '\\xef\\xbb\\xbf--engine memory\\r\\n--partitions 1\\r\\n--memory-mib 600\\r\\n' >options
                export DOTKV_JAVA_OPTS='-XX:TieredStopAtLevel=1 -Dlogback.configurationFile=logback.xml'
                env --default-signal=HUP dotkv node @options >log 2>&1 & node=$!
                trap 'cat log >&2; kill -KILL $node' EXIT
                logs() { until grep -q "$1" log; do kill -0 $node && ((SECONDS < 200)) || exit 9; sleep 0.1; done; }
                logs 'serves requests'; kill -HUP $node; logs 'ignores SIGHUP'
                dotkv health --timeout-ms 60000
                kill $node; wait $node
                """);
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).isEqualTo("127.0.0.1:" + port + ": SERVING\n");
    }

    @Test
    void aCopyKeepsItsClassCacheWhichHasNoMachineCode() throws Exception {
        shown("dotkv --make-class-cache && cp -R dist copy && touch -t 203001010000 copy/lib/*");
        assertThat(folder.resolve("dist/lib/dotkv.aot"))
                .content()
                .contains("-XX:-AOTAdapterCaching", "-XX:-AOTRecordTraining");
        assertThat(options("copy/bin/dotkv version"))
                .contains("-XX:AOTCache=" + folder.toRealPath().resolve("copy/lib/commands.aot"));
        assertThat(options("copy/bin/dotkv node"))
                .contains("-XX:AOTCache=" + folder.toRealPath().resolve("copy/lib/dotkv.aot"));
        for (String jar : List.of("dotkv.jar", "library.jar")) {
            FileTime made = Files.getLastModifiedTime(folder.resolve("dist/lib/" + jar));
            assertThat(Files.getLastModifiedTime(folder.resolve("copy/lib/" + jar)))
                    .isEqualTo(made);
        }
    }

    @Test
    void theNodesThatRecordProfilesOptimizeTheirCode() throws Exception {
        shown("dotkv --make-class-cache --profiles");

        String words = Files.readString(folder.resolve("dist/lib/dotkv.aot"));
        String ofNodes = words.substring(0, words.indexOf("ClassCacheTraining profiles"));
        assertThat(ofNodes).doesNotContain("-XX:-AOTRecordTraining");
        assertThat(ofNodes.substring(ofNodes.lastIndexOf("TieredStopAtLevel"))).startsWith("TieredStopAtLevel=4");
    }

    @Test
    void theNodesThatTrainTheClassCacheGetNoOptionsOfTheCaller() throws Exception {
        program.script("java/bin/java", """
                #!/bin/sh
                for word; do
                  case $word in -XX:AOTCacheOutput=*) env >"${word#*=}" ;; esac
                done
                """);
        shown("DOTKV_SEEDS=localhost:1 dotkv --make-class-cache");
        assertThat(folder.resolve("dist/lib/dotkv.aot"))
                .content()
                .contains("PATH=")
                .doesNotContain("DOTKV_SEEDS");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "printf CLASSES >dist/lib/library.jar; touch -t 203001010000 dist/lib/*",
                "echo 'JAVA_VERSION=\"26\"' >java/release"
            })
    void aClassCacheThatDoesNotFitIsLeftOutAndReported(String change) throws Exception {
        Run run = shown("dotkv --make-class-cache; " + change + "; dotkv version");
        assertThat(run.out()).doesNotContain("AOTCache");
        assertThat(run.err()).contains("the class cache does not fit", "--make-class-cache");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--memory-mib 600\r\n--zone east\r\n",
                "--zone east\r--memory-mib\r600\r",
                "\uFEFF--memory-mib=600",
                "--memory-mib 600\n# --memory-mib 2000\n",
                "--memory-mib 600 # it's not --memory-mib 2000\n",
                "--zone '#1 --memory-mib 2000' --memory-mib \"600\"\n",
                "--memory-mib=\"600\" \\\n  --zone *\n",
                "--memory-mib\u00A0600\n",
                "--memory-mib 2000\n--sloppy\nMemory_MiB = '600' # memory-mib = 2000\n",
                "export DOTKV_MEMORY_MIB=600\r\nzone: east\r\n",
                "  memory-mib: 600\n--zone\nengine=7d",
                "--memory-mib 2000\n@INNER\n"
            })
    void theScriptAndTheNodeReadTheSameMemoryFromAFileOfOptions(String text) throws Exception {
        Path file = folder.resolve("options");
        Path inner = Files.writeString(folder.resolve("inner"), "--memory-mib 600 @" + file);
        Files.writeString(file, text.replace("INNER", inner.toString()));
        assertThat(options("dotkv node @" + file)).contains("-Ddotkv.memoryMib=600", "-Xmx225m");
        String words = String.join(
                "=", OptionsFile.expand(List.of("@" + file), new CommandLine(new NodeCommand()).getCommandSpec()));
        assertThat(words.substring(words.lastIndexOf("--memory-mib"))).matches("--memory-mib=600(=--zone=.*)?");
        assertThat(words).startsWith("--");
    }

    @Test
    void largeValuesGetTheHeapThatTheyNeedUnlessTheMemoryIsGiven() throws Exception {
        assertThat(options("dotkv node --memory-mib 2048 --engine memory")).contains("-Xmx384m");
        assertThat(options("DOTKV_ENGINE=memory dotkv node --memory-mib 512")).contains("-Xmx176m");
        assertThat(options("dotkv node --max-value-bytes 16777216")).contains("-Xmx536m");
        assertThat(options("DOTKV_MAX_VALUE_BYTES=16777216 dotkv node")).contains("-Xmx536m");
        assertThat(options("dotkv node --max-value-bytes=16777216 --memory-mib 0600"))
                .contains("-Xmx225m");
    }

    @Test
    void onlyANodeWithManyCoresAndMuchMemoryCollectsInParallel() throws Exception {
        Files.writeString(folder.resolve("large"), "cores = 08\nmemory-mib: 4096\n");
        assertThat(options("dotkv node @large"))
                .contains("-XX:ActiveProcessorCount=8", "-XX:+UseParallelGC")
                .doesNotContain("-XX:+UseSerialGC");
        assertThat(options("dotkv node @large --cores=2")).contains("-XX:+UseSerialGC");
        assertThat(options("DOTKV_CORES=32 dotkv node")).contains("-XX:ActiveProcessorCount=32", "-XX:+UseSerialGC");
        assertThat(options("DOTKV_JAVA_OPTS=-XX:+UseG1GC dotkv node @large")).doesNotContain("-XX:+UseParallelGC");
        assertThat(options("dotkv node --cores many")).noneMatch(option -> option.contains("ActiveProcessorCount"));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theScriptAndTheNodeMeanTheSameByAutomaticMemory() throws Exception {
        assertThat(options("dotkv node --memory-mib auto"))
                .contains("-Ddotkv.memoryMib=" + (MachineShare.autoBytes(OwnMemory.usual(), OwnMemory.total()) >> 20));
    }
}
