package io.dotkv.engine.journal.events;

import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.simulated.CrashingEngine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Event files of tiny sizes on a disk and an engine that lose power together, and keys to write to them. */
final class EventRig {
    static final byte ROW = 1;
    static final byte LOG = 2;
    static final byte NAME = 10;
    static final byte[] FIRST = new byte[0];
    static final byte[] END = RebuildKeys.endOfStorage();

    final MemoryDisk disk;
    CrashingEngine behind = new CrashingEngine();

    private final RandomSource random;
    private final EventSettings settings;
    private @Nullable EventFiles files;

    EventRig(RandomSource random, EventSettings settings) {
        this.random = random;
        this.settings = settings;
        this.disk = new MemoryDisk(random.fork());
    }

    EventFiles files() {
        return files == null ? open() : files;
    }

    /** Closes what is open. */
    EventFiles open() {
        if (files != null) {
            files.close();
        }
        files = EventFiles.open(behind, disk, settings);
        return files;
    }

    void losePower() {
        disk.powerLoss();
        behind = behind.crash(random.nextInt(behind.unsyncedBatches() + 1));
    }

    void write(Consumer<Engine.Changes> changes) {
        Engine.Batch batch = new Engine.Batch();
        changes.accept(batch);
        files().write(batch, true);
    }

    /** @param group a generation, or a node */
    static byte[] key(int partition, byte kind, int group, long number) {
        ByteBuffer key = ByteBuffer.allocate(kind == LOG ? 19 : 15);
        key.putShort((short) partition).put(kind).putInt(group);
        return (kind == LOG ? key.putInt(1) : key).putLong(number).array();
    }

    static RebuildKeys keysOf(int partition) {
        return new RebuildKeys(new PartitionId(partition));
    }

    static List<String> entries(View view, byte[] from, byte[] to) {
        List<String> entries = new ArrayList<>();
        try (Cursor cursor = view.scan(from, to)) {
            while (cursor.next()) {
                entries.add(entry(cursor));
            }
        }
        return entries;
    }

    static List<String> entries(View view) {
        return entries(view, FIRST, END);
    }

    static String entry(Cursor cursor) {
        return HexFormat.of().formatHex(cursor.key()) + "=" + HexFormat.of().formatHex(cursor.value());
    }
}
