package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.EngineStack;
import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.engine.journal.events.EventSettings;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.simulated.HeapEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/** Journaled engines, one after the other, on a disk in memory and over a map that outlives them. */
final class LaneRig implements AutoCloseable {
    static final long SECOND = 1_000_000_000L;

    final MemoryDisk disk;
    final HeapEngine stored = new HeapEngine();
    final SimulatedTime time = new SimulatedTime(1);

    /** What the engine behind was asked to give back, and how much it was told is deleted. */
    final List<String> reclaimed = new ArrayList<>();

    /** The files of the disk at each copy that the engine behind was asked to keep. */
    final List<List<String>> copies = new ArrayList<>();

    long freedBytes;
    volatile boolean isDiskFull;
    volatile Runnable beforeCheckpoint = () -> {};
    volatile Runnable beforeSnapshot = () -> {};

    private final RandomSource random;
    private final List<Engine> opened = new ArrayList<>();

    LaneRig(RandomSource random) {
        this.random = random;
        this.disk = new MemoryDisk(random.fork());
    }

    /** Its background work runs when {@link #time} passes. */
    Engine open(int lanes, long memtableBytes) {
        return open(lanes, memtableBytes, time);
    }

    Engine open(int lanes, long memtableBytes, Scheduler background) {
        JournalPorts ports = new JournalPorts(disk, background, time, random.fork());
        opened.add(JournaledEngine.open(new Behind(true), ports, lanes, memtableBytes));
        return opened.getLast();
    }

    /** With event files between the two. */
    Engine openStack() {
        JournalPorts ports = new JournalPorts(disk, time, time, random.fork());
        opened.add(EngineStack.open(new Behind(false), ports, 2, 64 << 10, EventSettings.tiny()));
        return opened.getLast();
    }

    /** Ends the engines without a last checkpoint. */
    void kill() {
        disk.crashAfter(0);
        close();
        disk.restart();
    }

    @Override
    public void close() {
        opened.forEach(Engine::close);
        opened.clear();
    }

    /** A write has an operation of the disk on either side, so that a crash comes before or after it. */
    private final class Behind extends ForwardingEngine {
        private final boolean takesOnlyCheckpoints;

        Behind(boolean takesOnlyCheckpoints) {
            super(stored);
            this.takesOnlyCheckpoints = takesOnlyCheckpoints;
        }

        @Override
        public boolean isDiskFull() {
            return isDiskFull;
        }

        @Override
        public boolean isDurable() {
            return true;
        }

        @Override
        public void write(Batch batch, boolean sync) {
            beforeCheckpoint.run();
            try {
                disk.folder("behind").sync();
                if (takesOnlyCheckpoints) {
                    checkSorted(batch, sync);
                }
                super.write(batch, sync);
                freedBytes += batch.freedBytes();
                disk.folder("behind").sync();
            } catch (IOException e) {
                throw new EngineException("the engine behind has failed", e);
            }
        }

        @Override
        public Snapshot snapshot() {
            beforeSnapshot.run();
            return super.snapshot();
        }

        @Override
        public String keepCopy(CopyReason reason) {
            copies.add(disk.paths());
            return "a copy is kept";
        }

        @Override
        public void reclaim(byte[] from, byte[] to) {
            reclaimed.add(hex(from) + " with " + all(stored).size() + " keys");
        }
    }

    private static void checkSorted(Engine.Batch batch, boolean sync) {
        List<byte[]> keys = new ArrayList<>();
        batch.applyTo(new Engine.Changes() {
            @Override
            public void put(byte[] key, byte[] value) {
                delete(key);
            }

            @Override
            public void delete(byte[] key) {
                check(keys.isEmpty() || Arrays.compareUnsigned(keys.getLast(), key) < 0, "keys ascend");
                keys.add(key);
            }

            @Override
            public void deleteRange(byte[] from, byte[] to) {
                check(keys.isEmpty() && Arrays.compareUnsigned(from, to) < 0, "ranges come first");
            }
        });
        check(batch.isSorted() && sync, "a checkpoint is sorted and synced");
    }

    private static void check(boolean holds, String rule) {
        if (!holds) {
            throw new AssertionError(rule);
        }
    }

    static byte[] key(int partition, int kind, int... rest) {
        byte[] key = {(byte) (partition >> 8), (byte) partition, (byte) kind};
        key = Arrays.copyOf(key, 3 + rest.length);
        for (int index = 0; index < rest.length; index++) {
            key[3 + index] = (byte) rest[index];
        }
        return key;
    }

    static void write(Engine engine, boolean sync, Consumer<Engine.Batch> changes) {
        Engine.Batch batch = new Engine.Batch();
        changes.accept(batch);
        engine.write(batch, sync);
    }

    /** Without the records of engines. */
    static List<String> all(View view) {
        return walk(view, new byte[0], RebuildKeys.recordOfEngine(0, 0));
    }

    static List<String> walk(View view, byte[] from, byte[] to) {
        List<String> found = new ArrayList<>();
        try (Cursor cursor = view.scan(from, to)) {
            while (cursor.next()) {
                found.add(entry(cursor));
            }
        }
        return found;
    }

    static String entry(Cursor cursor) {
        return hex(cursor.key()) + "=" + Arrays.hashCode(cursor.value());
    }

    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    static double statistic(Engine engine, String name) {
        return engine.statistics().stream()
                .filter(each -> each.name().equals("dotkv.engine." + name))
                .findFirst()
                .orElseThrow()
                .values()
                .getFirst();
    }
}
