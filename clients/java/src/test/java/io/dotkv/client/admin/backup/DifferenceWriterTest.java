package io.dotkv.client.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.ByteSource;
import com.google.protobuf.ByteString;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.PartitionManifest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class DifferenceWriterTest {
    private final List<ByteSource> files = new ArrayList<>();

    private static BackupRow row(int key, boolean isAbridged, List<Integer> counters) {
        BackupRow.Builder row = BackupRow.newBuilder()
                .setKey(ByteString.copyFrom(new byte[] {(byte) key}))
                .setAbridged(isAbridged);
        for (int counter : counters) {
            row.addLeavesBuilder()
                    .setPayload(ByteString.copyFromUtf8(isAbridged ? "" : "v" + counter))
                    .getDotBuilder()
                    .setCounter(counter);
        }
        return row.build();
    }

    /** Adds a file with the difference to this snapshot; how many records it has. */
    private long backUp(SortedMap<Integer, List<Integer>> snapshot, int since) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PartitionManifest.Builder counts;
        try (BackupCursor previous = new BackupCursor(files);
                OutputStream out = new GZIPOutputStream(bytes)) {
            DifferenceWriter writer = new DifferenceWriter(previous, out);
            for (Map.Entry<Integer, List<Integer>> each : snapshot.entrySet()) {
                assertThat(writer.add(row(each.getKey(), each.getValue().getLast() <= since, each.getValue())))
                        .isTrue();
            }
            counts = writer.finish();
        }
        files.addFirst(ByteSource.wrap(bytes.toByteArray()));
        return counts.getStored() + counts.getDeleted();
    }

    @Test
    void aChainGivesItsLastSnapshotAndStoresOnlyChanges() throws IOException {
        Random random = new Random(1);
        SortedMap<Integer, List<Integer>> snapshot = new TreeMap<>();
        for (int clock = 0; clock < 150; clock++) {
            List<Integer> leaves = snapshot.computeIfAbsent(125 + random.nextInt(6), key -> new ArrayList<>());
            if (leaves.isEmpty() || random.nextInt(3) == 0) {
                leaves.add(clock + 1);
            } else {
                leaves.remove(/* index */ random.nextInt(leaves.size()));
            }
            snapshot.values().removeIf(List::isEmpty);

            assertThat(backUp(snapshot, clock)).isOne();
            try (BackupCursor rows = new BackupCursor(files)) {
                for (Map.Entry<Integer, List<Integer>> each : snapshot.entrySet()) {
                    assertThat(rows.next()).isEqualTo(row(each.getKey(), false, each.getValue()));
                }
                assertThat(rows.next()).isNull();
            }
        }
    }

    @Test
    void aLeafWhoseDeleteWasLostIsAskedForAgain() throws IOException {
        backUp(new TreeMap<>(Map.of(1, List.of(2))), 0);

        try (BackupCursor previous = new BackupCursor(files)) {
            assertThat(new DifferenceWriter(previous, OutputStream.nullOutputStream()).add(row(1, true, List.of(1, 2))))
                    .isFalse();
        }
    }
}
