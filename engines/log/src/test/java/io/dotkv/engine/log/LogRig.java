package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A log engine with tiny sizes on a simulated disk, whose background runs when a test says so. */
final class LogRig {
    static final LogSettings TINY = new LogSettings(6000, 64, 1500, 5, 0);

    final MemoryDisk disk;
    final List<CopyReason> copies = new ArrayList<>();
    LogSettings settings = TINY;
    Supplier<Engine> index = HeapEngine::new;

    private final Queue<Runnable> background = new ArrayDeque<>();

    LogRig(RandomSource random) {
        disk = new MemoryDisk(random);
    }

    LogEngine open() {
        background.clear();
        LogPorts.Copies noting = reason -> "copy " + copies.add(reason);
        return LogEngine.open(new LogPorts(disk, index.get(), background::add, noting, 7), settings);
    }

    void runBackground(int tasks) {
        for (int task = 0; task < tasks && !background.isEmpty(); task++) {
            background.remove().run();
        }
    }

    /** Runs the background until it has nothing to do. */
    void idle() {
        runBackground(100_000);
        if (!background.isEmpty()) {
            throw new AssertionError("merging does not end");
        }
    }

    List<String> files(String suffix) {
        return disk.paths().stream().filter(name -> name.endsWith(suffix)).toList();
    }

    static void write(Engine engine, Consumer<Engine.Batch> changes) {
        Engine.Batch batch = new Engine.Batch();
        changes.accept(batch);
        engine.write(batch, true);
    }

    /** All keys and values. */
    static List<String> contentOf(View view) {
        List<String> content = new ArrayList<>();
        try (Cursor cursor = view.scan(new byte[0], SegmentLog.END_OF_KEYS)) {
            while (cursor.next()) {
                byte[] value = cursor.value();
                content.add(HexFormat.of().formatHex(cursor.key()) + "=" + value.length + "#" + Arrays.hashCode(value));
            }
        }
        return content;
    }
}
