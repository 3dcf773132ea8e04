package io.dotkv.engine.journal.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.simulated.HeapEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Starts on a folder without event files, on damaged files, and behind a rebuilt engine. */
class EventRecoveryTest {
    private static final int PARTITIONS = 3;

    private static EventRig rig(long seed) {
        return new EventRig(new SeededRandom(seed), EventSettings.tiny());
    }

    /** Replicas with a row, and so many log records and names each. */
    private static void fill(Engine engine, int events) {
        Engine.Batch batch = new Engine.Batch();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            batch.put(EventRig.keysOf(partition).replica(), new byte[] {1});
            batch.put(EventRig.key(partition, EventRig.ROW, 0, 0), new byte[] {2});
            for (int event = 0; event < events; event++) {
                batch.put(EventRig.key(partition, EventRig.LOG, 1, event), new byte[] {3});
                batch.put(EventRig.key(partition, EventRig.NAME, 1, event), new byte[] {4});
            }
        }
        engine.write(batch, true);
    }

    private static List<String> partition(View view, int number) {
        return EventRig.entries(
                view, EventRig.keysOf(number).start(), EventRig.keysOf(number).end());
    }

    private static List<String> leftOut(int partition) {
        return List.of(HexFormat.of().formatHex(EventRig.keysOf(partition).catchingUp()) + "=01");
    }

    private static List<String> withoutNames(List<String> entries) {
        return entries.stream().filter(entry -> !entry.startsWith("0a", 4)).toList();
    }

    @Test
    void theMigrationSurvivesACrashAtEveryOperationAndLeavesNoEventBehind() {
        boolean hasCrashed = true;
        int operations = 0;
        for (; hasCrashed; operations++) {
            EventRig rig = rig(operations);
            fill(rig.behind, 14);
            List<String> before = EventRig.entries(rig.behind);
            rig.disk.crashAfter(operations);
            try {
                rig.open();
                hasCrashed = false;
            } catch (EngineException e) {
                assertThat(rig.disk.isCrashed()).isTrue();
            }
            rig.losePower();

            assertThat(EventRig.entries(rig.open())).isEqualTo(before);
            assertThat(EventRig.entries(rig.behind)).hasSize(2 * PARTITIONS + 1);
        }
        assertThat(operations).isGreaterThan(50);
    }

    @Test
    void theMigrationAsksForTheSpaceBack() {
        List<String> reclaimed = new ArrayList<>();
        Engine behind = new ForwardingEngine(new HeapEngine()) {
            @Override
            public void reclaim(byte[] from, byte[] to) {
                assertThat(EventRig.entries(this, from, to)).isEmpty();
                reclaimed.add(HexFormat.of().formatHex(from));
            }
        };
        fill(behind, 14);

        EventFiles.open(behind, rig(1).disk, EventSettings.tiny()).close();

        assertThat(reclaimed).containsExactly("000002", "00000a", "000102", "00010a", "000202", "00020a");
    }

    @Test
    void aFlippedByteIsNeverReadAsAnAnswerAndTheNextStartHealsIt() {
        Set<String> outcomes = new TreeSet<>();
        for (int file = 0; file < 2; file++) {
            for (long position = 0; ; position += 29) {
                EventRig rig = rig(1);
                fill(rig.files(), 10);
                Engine.Snapshot whole = filled(10);
                String path = rig.disk.paths().get(file);
                if (position >= rig.disk.sizeOf(path)) {
                    break;
                }
                rig.disk.flip(path, position);
                readAll(rig.files(), whole);
                readAll(rig.open(), null);

                EventFiles healed = rig.open();
                String outcome = outcome(healed, whole);
                outcomes.add(file + ": "
                        + outcome.chars().sorted().mapToObj(Character::toString).toList());
                healed.write(eventOfAnotherPartition(), true);
                assertThat(rig.open().isDamaged()).isFalse();
            }
        }
        assertThat(outcomes)
                .as("partitions that are whole, left out or without names, by the file")
                .containsExactly("0: [l, l, l]", "0: [l, w, w]", "1: [n, n, n]", "1: [n, w, w]", "1: [w, w, w]");
    }

    private static Engine.Batch eventOfAnotherPartition() {
        Engine.Batch batch = new Engine.Batch();
        batch.put(EventRig.key(PARTITIONS, EventRig.NAME, 1, 1), new byte[0]);
        return batch;
    }

    private static Engine.Snapshot filled(int events) {
        HeapEngine engine = new HeapEngine();
        fill(engine, events);
        return engine.snapshot();
    }

    private static void readAll(EventFiles files, @Nullable View whole) {
        try {
            List<String> entries = EventRig.entries(files);
            if (whole != null) {
                assertThat(entries).isEqualTo(EventRig.entries(whole));
            }
        } catch (DamagedDataException e) {
            assertThat(files.isDamaged()).isTrue();
        }
    }

    private static String outcome(View healed, View whole) {
        StringBuilder outcome = new StringBuilder();
        for (int number = 0; number < PARTITIONS; number++) {
            List<String> all = partition(whole, number);
            List<List<String>> allowed = List.of(all, leftOut(number), withoutNames(all));
            assertThat(partition(healed, number)).isIn(allowed);
            outcome.append("wln".charAt(allowed.indexOf(partition(healed, number))));
        }
        return outcome.toString();
    }

    @Test
    void aLookupInADamagedBlockFailsAndWritesGoOn() {
        EventRig rig = rig(1);
        fill(rig.files(), 10);
        rig.disk.flip(rig.disk.paths().get(1), 5);

        for (int batch = 0; batch < 8; batch++) {
            rig.files().write(eventOfAnotherPartition(), true);
        }

        assertThat(rig.files().isDamaged()).as("found by a merge").isTrue();
        assertThatThrownBy(() -> rig.files().get(EventRig.key(0, EventRig.NAME, 1, 0)))
                .isInstanceOf(DamagedDataException.class);
        assertThat(outcome(rig.open(), filled(10))).isEqualTo("nww");
    }

    @Test
    void aMissingFileCostsOnlyThePartitionsThatStillHadRecordsInIt() throws IOException {
        for (int operations = 0; operations < 10; operations++) {
            EventRig rig = rig(operations);
            fill(rig.files(), 10);
            rig.write(to -> to.deleteRange(EventKind.LOG.start(1), EventKind.LOG.end(1)));
            List<String> spared = partition(rig.files(), 1);
            rig.disk.delete(rig.disk.paths().getFirst());
            rig.disk.sync();
            rig.disk.crashAfter(operations);
            try {
                rig.open();
            } catch (EngineException e) {
                assertThat(rig.disk.isCrashed()).isTrue();
            }
            rig.losePower();

            assertThat(partition(rig.open(), 1)).isEqualTo(spared);
            assertThat(partition(rig.files(), 0)).isEqualTo(leftOut(0));
            assertThat(partition(rig.files(), 2)).isEqualTo(leftOut(2));
        }
    }

    @Test
    void aFileThatCannotBeOpenedFailsTheStartAndIsNoDamage() {
        EventRig rig = rig(1);
        fill(rig.files(), 10);
        Disk withoutDescriptors = Reflection.newProxy(Disk.class, (_, method, arguments) -> {
            if (method.getName().equals("open")) {
                throw new IOException("Too many open files");
            }
            return method.invoke(rig.disk, arguments);
        });

        assertThatThrownBy(() -> EventFiles.open(rig.behind, withoutDescriptors, EventSettings.tiny()))
                .hasMessageContaining("Too many open files");

        assertThat(outcome(rig.open(), filled(10))).isEqualTo("www");
    }

    @Test
    void aStartOnAFullDiskDeletesWhatAnUnfinishedMergeHasLeft() {
        EventRig rig = new EventRig(new SeededRandom(1), new EventSettings(0, 128, 2, 256, 24));
        fill(rig.files(), 40);
        fill(rig.files(), 1);
        List<String> entries = EventRig.entries(rig.files());
        List<String> withUnfinished = rig.disk.paths();
        rig.disk.restart();
        rig.disk.limitTo(0);

        assertThat(EventRig.entries(rig.open())).isEqualTo(entries);
        assertThat(rig.disk.paths()).isSubsetOf(withUnfinished).hasSizeLessThan(withUnfinished.size());
    }

    @Test
    void withoutTheManifestAllPartitionsAreLeftOut() {
        EventRig rig = rig(1);
        fill(rig.files(), 10);
        Engine.Batch loss = new Engine.Batch();
        loss.delete(EventManifest.key());
        rig.behind.write(loss, true);

        assertThat(outcome(rig.open(), filled(10))).isEqualTo("lll");
        assertThat(rig.disk.paths()).isEmpty();
    }

    @Test
    void theEventsOfAPartitionThatARebuildHasLeftOutGoToo() {
        EventRig rig = rig(1);
        fill(rig.files(), 10);
        Engine.Batch rebuild = new Engine.Batch();
        rebuild.deleteRange(EventRig.keysOf(1).start(), EventRig.keysOf(1).end());
        rebuild.put(EventRig.keysOf(1).catchingUp(), RebuildKeys.leftOut());
        rig.behind.write(rebuild, true);

        assertThat(outcome(rig.open(), filled(10))).isEqualTo("wlw");
    }
}
