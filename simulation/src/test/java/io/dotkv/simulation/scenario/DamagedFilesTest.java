package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FileData;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.machine.SimulatedEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file of a real engine is damaged or deleted, again and again. Nothing is lost, and nothing comes back. */
@Tag("simulation")
@Tag("soak")
class DamagedFilesTest {
    private static final int KEYS = 12;

    private final RandomSource random = new SeededRandom(1);
    private final Map<String, List<String>> expected = new TreeMap<>();

    @ParameterizedTest
    @CsvSource({"JOURNAL, journal/.*", "JOURNAL, events/.*", "LOG, [^/]*", "LOG, .*"})
    void theNodeIsMendedFromItsPeers(SimulatedEngine engine, String files) {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withDataLoss().with(engine))) {
            ScriptedNode damaged = c.node("n3");
            for (int round = 0; round < Soak.size(6, 200); round++) {
                write(c.node("n1"), round);
                damaged.restart(disk -> damage(disk, files));
                expected.forEach((key, values) -> {
                    // It may fail, and must not spread what is missing as a delete.
                    var _ = c.await(c.node("n1").at(ALL).beginRead(key));
                    assertThat(c.node("n1").get(key)).isEqualTo(values);
                });
                // What the reads have met is mended by the next start.
                damaged.restart(_ -> {});
                c.passUntil(() -> damaged.machine().isUp() && damaged.machine().isWhole());
            }
            c.settle();
            expected.forEach((key, values) -> c.assertEverywhere(key, values.toArray(String[]::new)));
        }
    }

    private void write(ScriptedNode node, int round) {
        for (int count = 0; count < 30; count++) {
            String key = "k" + random.nextInt(KEYS);
            boolean deletes = random.nextInt(4) == 0;
            expected.put(key, deletes ? List.of() : List.of(round + "." + count));
            if (deletes) {
                node.at(ALL).delete(key);
            } else {
                node.at(ALL).put(key, round + "." + count);
            }
        }
    }

    private void damage(SimulatedDisk machine, String files) {
        MemoryDisk disk = ((FileData) machine.engine()).toDamage();
        List<String> paths = disk.paths().stream()
                .filter(path -> path.matches(files) && disk.sizeOf(path) > 0)
                .toList();
        String path = paths.get(random.nextInt(paths.size()));
        if (random.nextInt(4) == 0) {
            delete(disk, path);
        } else {
            // Most of a journal is padding.
            int size = (int) disk.sizeOf(path);
            disk.flip(path, random.nextInt(path.startsWith("journal/") ? Math.min(size, 64) : size));
        }
    }

    private static void delete(MemoryDisk disk, String path) {
        try {
            Disk folder = disk;
            List<String> names = List.of(path.split("/", -1));
            for (String name : names.subList(0, names.size() - 1)) {
                folder = folder.folder(name);
            }
            folder.delete(names.getLast());
            folder.sync();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
