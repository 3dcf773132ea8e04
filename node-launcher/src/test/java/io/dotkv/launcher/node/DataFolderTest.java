package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.system.DurableFile;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.Run;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.security.NodeSecurity;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.telemetry.live.LogQueue;
import io.dotkv.telemetry.metrics.NodeMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What a node makes of its data folder at a start, with all of its layers and real files, in this process. */
@Tag("integration")
class DataFolderTest {
    private static final List<String> SMALL_FILES = List.of(
            "cluster/cluster.members",
            "cluster/cluster.agreed",
            "cluster/cluster.acceptor",
            "gossip.generation",
            "storage/identity");

    /** Without these a node can go on: others tell it what was agreed on, and generations follow the clock. */
    private static final List<String> DISPENSABLE = List.of("cluster/cluster.agreed", "gossip.generation");

    @TempDir
    private Path data = Path.of("");

    private NodeSettings settings(String... options) {
        NodeCommand node = new NodeCommand();
        CommandLine command = new CommandLine(node).setCaseInsensitiveEnumValuesAllowed(true);
        List<String> all = new ArrayList<>(List.of("--data", data.toString(), "--listen", "localhost:3906"));
        all.addAll(List.of(options));
        command.parseArgs(all.toArray(String[]::new));
        return node.settings();
    }

    /** A start of a cluster of one, up to the point where its layers are built. */
    private static final class Started implements AutoCloseable {
        private final Ports ports;
        private final Layers layers;

        Started(NodeSettings settings) throws IOException {
            DataFolder.prepare(settings);
            FolderFormat.raise(settings);
            ports = new Ports(
                    1,
                    settings.wireCompression(),
                    NodeSecurity.open(
                            settings.security(),
                            settings.data(),
                            settings.memory().userBytes()),
                    UnaryOperator.identity());
            layers = new Layers(
                    settings,
                    ports,
                    new NodeMetrics(settings.metrics(), "n", ports.loops(), Optional.empty(), (_, _) -> true),
                    failure -> {});
            try {
                layers.build();
            } catch (IOException | EngineException e) {
                close();
                throw e;
            }
        }

        Started work() {
            layers.start();
            LocalReplication replication = Objects.requireNonNull(layers.replication());
            Until.isTrue(Duration.ofMinutes(1), "the node works", () -> {
                ReplicationStatus status = replication.status();
                return status.ready() && status.assigned();
            });
            return this;
        }

        @Override
        public void close() {
            layers.leave();
            layers.close();
            ports.close();
        }
    }

    @Test
    void eachSmallFileThatIsLostEmptyZeroedOrHalvedEndsTheStartWithASentence() throws IOException {
        new Started(settings()).work().close();
        Map<String, UnaryOperator<byte[]>> damages = new TreeMap<>(Map.of(
                "empty", content -> new byte[0],
                "zeroed", content -> new byte[content.length],
                "halved", content -> Arrays.copyOf(content, content.length / 2)));
        for (String name : SMALL_FILES) {
            Path file = data.resolve(name);
            byte[] content = Files.readAllBytes(file);
            for (Map.Entry<String, UnaryOperator<byte[]>> damage : damages.entrySet()) {
                Files.write(file, damage.getValue().apply(content));
                assertThatThrownBy(() -> new Started(settings()))
                        .as("%s %s", name, damage.getKey())
                        .isInstanceOfAny(IOException.class, EngineException.class)
                        .hasMessageContaining(name)
                        .hasMessageContaining("is damaged")
                        .hasMessageContaining("away");
                assertThat(Files.size(file))
                        .as("left as it was")
                        .isEqualTo(damage.getValue().apply(content).length);
            }
            Files.delete(file);
            if (!DISPENSABLE.contains(name)) {
                assertThatThrownBy(() -> new Started(settings()))
                        .as("%s lost", name)
                        .isInstanceOfAny(IOException.class, EngineException.class)
                        .hasMessageContaining("away");
            }
            Files.write(file, content);
        }
        new Started(settings()).work().close();
        for (String name : DISPENSABLE) {
            Files.delete(data.resolve(name));
            new Started(settings()).work().close();
        }
    }

    @Test
    void aFolderOfOneEngineIsRefusedToAnotherBeforeAnythingIsTouched() throws IOException {
        new Started(settings()).work().close();
        Map<Path, Long> before = files();
        assertThatThrownBy(() -> new Started(settings("--engine", "memory")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to a node with --engine rocksdb")
                .hasMessageContaining("DOTKV_ENGINE");
        assertThat(files()).isEqualTo(before);
        new Started(settings()).work().close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"storage", "cluster"})
    void aFolderOfANewerFormatIsRefusedAsThatBeforeAnythingIsTouched(String layer) throws IOException {
        new Started(settings()).work().close();
        DurableFile format = new DurableFile(data.resolve(layer).resolve("format"), 1);
        assertThat(format.read().orElseThrow()).containsExactly(FolderFormat.CURRENT);
        assertThat(FolderFormat.CURRENT).isLessThanOrEqualTo(Feature.CURRENT_FORMAT);
        format.write(new byte[] {FolderFormat.CURRENT + 1});
        Map<Path, Long> before = files();
        assertRefusedAsNewer();
        assertThat(files()).isEqualTo(before);

        format.write(new byte[] {FolderFormat.CURRENT - 1});
        new Started(settings()).work().close();
        assertThat(format.read().orElseThrow()).containsExactly(FolderFormat.CURRENT);
    }

    @Test
    void aFileOfANewerVersionIsNotTakenForDamage() throws IOException {
        new Started(settings()).work().close();
        for (String name : List.of("cluster/cluster.agreed", "cluster/cluster.acceptor")) {
            DurableFile file = new DurableFile(data.resolve(name), 2);
            byte[] content = file.read().orElseThrow();
            ByteWriter newer = new ByteWriter(8);
            newer.writeByte(100);
            newer.writeChecksum();
            file.write(newer.toByteArray());
            assertRefusedAsNewer();
            new DurableFile(data.resolve(name), 100).write(content);
            assertRefusedAsNewer();
            file.write(content);
        }
        new Started(settings()).work().close();
    }

    private void assertRefusedAsNewer() {
        assertThatThrownBy(() -> new Started(settings()))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("newer format", "do not move")
                .hasMessageNotContainingAny("is damaged", "away");
        Run recovery = Run.of("cluster", "recover", "--data", data.toString(), "--lost", "other", "--yes");
        assertThat(recovery.exitCode()).isEqualTo(7);
        assertThat(recovery.err()).contains("newer format");
    }

    @Test
    void aNodeInMemoryStartsAgainAndItsFolderIsRefusedToTheEngineOnDisk() throws IOException {
        for (int start = 0; start < 3; start++) {
            new Started(settings("--engine", "memory")).work().close();
        }
        Map<Path, Long> before = files();
        assertThatThrownBy(() -> new Started(settings()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to a node with --engine memory");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aNodeInMemoryKeepsItsDataOverAStartThatFailsAboveTheStorage() throws IOException {
        NodeSettings settings = settings("--engine", "memory");
        new Started(settings).work().close();
        Path dump = data.resolve("storage/memory.data/dump");
        long savedBytes = Files.size(dump);
        Files.write(data.resolve("cluster/cluster.members"), new byte[0]);

        LogQueue log = LogQueue.install(new LoggerContext().getLogger("none"));
        assertThatThrownBy(() -> new Node(settings, log)).isInstanceOf(IOException.class);
        log.stop();

        assertThat(dump).hasSize(savedBytes);
    }

    @Test
    void othersCannotReadWhatANodeHasMadeAlsoIfTheyCouldBefore() throws IOException {
        new Started(settings()).work().close();
        Path members = data.resolve("cluster/cluster.members");
        Files.setPosixFilePermissions(members, PosixFilePermissions.fromString("rw-r--r--"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        new Started(settings()).close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(members)))
                .isEqualTo("rw-------");
    }

    private Map<Path, Long> files() throws IOException {
        Map<Path, Long> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(data)) {
            for (Path path : all.toList()) {
                files.put(path, Files.getLastModifiedTime(path).toMillis());
            }
        }
        return files;
    }
}
