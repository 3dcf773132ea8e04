package io.dotkv.client.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.ByteSource;
import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.dotkv.proto.backup.v1.BackupRow;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class BackupCursorTest {
    private final Set<InputStream> open = new HashSet<>();
    private int mostOpen;

    private static BackupRow row(String key, String value) {
        BackupRow.Builder row = BackupRow.newBuilder().setKey(ByteString.copyFromUtf8(key));
        if (!value.isEmpty()) {
            row.addLeavesBuilder().setPayload(ByteString.copyFromUtf8(value));
        }
        return row.build();
    }

    private ByteSource file(Collection<BackupRow> rows) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            for (BackupRow row : rows) {
                row.writeDelimitedTo(out);
            }
        }
        return new ByteSource() {
            @Override
            public InputStream openStream() {
                InputStream in = new ByteArrayInputStream(packed.toByteArray()) {
                    @Override
                    public void close() {
                        open.remove(this);
                    }
                };
                open.add(in);
                mostOpen = Math.max(mostOpen, open.size());
                return in;
            }
        };
    }

    private static List<BackupRow> merged(List<ByteSource> files) throws IOException {
        List<BackupRow> rows = new ArrayList<>();
        try (BackupCursor cursor = new BackupCursor(files)) {
            for (BackupRow row = cursor.next(); row != null; row = cursor.next()) {
                rows.add(row);
            }
        }
        return rows;
    }

    @Test
    void theOlderVersionsOfALargeRowAreNeverInMemory() throws IOException {
        BackupRow large = row("key", "x".repeat(2 << 20));
        List<ByteSource> chain = Collections.nCopies(30, file(List.of(large)));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertThat(merged(chain.subList(0, 2))).hasSize(1);

        long before = threads.getCurrentThreadAllocatedBytes();
        List<BackupRow> rows = merged(chain);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(5L * large.getSerializedSize());
        assertThat(rows.equals(List.of(large))).isTrue();
    }

    @Test
    void aChainOfAnyLengthGivesItsLastStateWithFewOpenFiles() throws IOException {
        Random random = new Random(1);
        List<ByteSource> chain = new ArrayList<>();
        SortedMap<String, BackupRow> state = new TreeMap<>();
        for (int backup = 0; backup <= 3 * BackupCursor.MAX_FILES; backup++) {
            SortedMap<String, BackupRow> changes = new TreeMap<>();
            for (int change = random.nextInt(4); change > 0; change--) {
                String key = "key " + random.nextInt(400);
                changes.put(key, row(key, random.nextInt(3) == 0 ? "" : "of backup " + backup));
            }
            state.putAll(changes);
            chain.addFirst(file(changes.values()));
        }
        state.values().removeIf(row -> row.getLeavesCount() == 0);

        assertThat(merged(chain)).containsExactlyElementsOf(state.values());
        assertThat(mostOpen).isEqualTo(BackupCursor.MAX_FILES);
        assertThat(open).isEmpty();
    }
}
