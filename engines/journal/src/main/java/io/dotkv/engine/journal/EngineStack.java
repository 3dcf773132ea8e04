package io.dotkv.engine.journal;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.SystemDisk;
import io.dotkv.engine.journal.events.EventFiles;
import io.dotkv.engine.journal.events.EventSettings;
import io.dotkv.engine.journal.lane.JournalPorts;
import io.dotkv.engine.journal.lane.JournaledEngine;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the journal and the event files in front of an engine. They use the folders {@code journal} and {@code events}
 * of its place. The engine behind is closed with the result, or at once when the opening fails.
 */
public final class EngineStack {
    private static final Logger LOG = LoggerFactory.getLogger(EngineStack.class);
    private static final String EVENTS = "events";
    private static final int FILTER_SHARE = 5;

    private EngineStack() {}

    /**
     * Opens a stack, and does so a second time if the opening has met damaged data. The journal and the event files
     * read their own records from the engine behind. If one is unreadable, that engine notes the damage, and its next
     * opening repairs it.
     *
     * @param opening opens the engine behind and the stack in front of it, and leaves nothing open if it fails
     */
    public static Engine openDespiteDamage(Supplier<Engine> opening) {
        try {
            return opening.get();
        } catch (DamagedDataException damage) {
            LOG.warn("The data is opened again, to repair what this start has found: {}", damage.getMessage());
            return opening.get();
        }
    }

    /** For a node: with a thread of its own. It also closes a place that is a {@link SystemDisk}. */
    public static Engine open(Engine behind, Disk place, EngineSettings settings) {
        ThreadScheduler background = new ThreadScheduler(
                "dotkv-checkpoint", (_, failure) -> LOG.error("unexpected error in a checkpoint", failure));
        Runnable release = () -> {
            background.close();
            if (place instanceof SystemDisk locked) {
                locked.close();
            }
        };
        try {
            JournalPorts ports = new JournalPorts(
                    place, background, new SystemClock(), new SeededRandom(new SecureRandom().nextLong()));
            Engine stack = open(
                    behind,
                    ports,
                    settings.shards(),
                    settings.memtableBytes(),
                    EventSettings.of(filterBytes(settings)));
            return new ForwardingEngine(stack) {
                @Override
                public void close() {
                    try {
                        super.close();
                    } finally {
                        release.run();
                    }
                }
            };
        } catch (RuntimeException e) {
            release.run();
            throw e;
        }
    }

    /** The share of {@link EngineSettings#blockCacheBytes} that the filters of the event files take at most. */
    public static long filterBytes(EngineSettings settings) {
        return settings.blockCacheBytes() / FILTER_SHARE;
    }

    /** Whether they were ever opened in this place. The first opening moves data from the engine to them. */
    public static boolean isIn(Path place) {
        return Files.exists(place.resolve(EVENTS));
    }

    /** Without a thread, a clock or randomness of its own. */
    public static Engine open(Engine behind, JournalPorts ports, int shards, long memtableBytes, EventSettings events) {
        Disk folder;
        try {
            folder = ports.disk().folder(EVENTS);
        } catch (IOException e) {
            behind.close();
            throw new EngineException("cannot open the data in " + ports.disk() + ": " + e.getMessage(), e);
        }
        Engine files = EventFiles.open(behind, folder, events);
        try {
            return JournaledEngine.open(files, ports, shards, memtableBytes);
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
    }

    /** Where a copy is kept, beside the place of its engine. That of damaged data has a name that is not taken. */
    public static Path placeOfCopy(Path place, CopyReason reason) {
        return switch (reason) {
            case OUTDATED -> place.resolveSibling(place.getFileName() + "-of-the-past");
            case DAMAGED ->
                Stream.iterate(1, number -> number + 1)
                        .map(number -> place.resolveSibling(place.getFileName() + ".damaged-" + number))
                        .filter(copy -> !Files.exists(copy))
                        .findFirst()
                        .orElseThrow();
        };
    }

    /**
     * Copies the journal and the event files, durably, from the place of an engine to that of its copy. Nothing is
     * written to them meanwhile, as during {@link Engine#keepCopy} of the engine behind.
     */
    public static void copyFiles(Path place, Path copy) throws IOException {
        try {
            // Event files never change, and segments of a journal are used again.
            copyFolder(place.resolve(EVENTS), copy.resolve(EVENTS), true);
            copyFolder(place.resolve(JournaledEngine.FOLDER), copy.resolve(JournaledEngine.FOLDER), false);
            sync(copy);
        } catch (IOException e) {
            // On a full disk, each start would leave another part of a copy.
            MoreFiles.deleteRecursively(copy, RecursiveDeleteOption.ALLOW_INSECURE);
            throw e;
        }
    }

    private static void copyFolder(Path from, Path to, boolean mayLink) throws IOException {
        if (!Files.isDirectory(from)) {
            return;
        }
        PrivateFiles.createFolders(to);
        for (Path source : MoreFiles.listFiles(from)) {
            Path target = to.resolve(source.getFileName());
            if (Files.isDirectory(source)) {
                copyFolder(source, target, mayLink);
            } else {
                copyFile(source, target, mayLink);
            }
        }
        sync(to);
    }

    /** Each way is the other's last resort: a file system may have no links, and a file may be unreadable. */
    private static void copyFile(Path source, Path target, boolean prefersLink) throws IOException {
        try {
            linkOrCopy(source, target, prefersLink);
        } catch (IOException | UnsupportedOperationException e) {
            Files.deleteIfExists(target);
            linkOrCopy(source, target, !prefersLink);
        }
    }

    private static void linkOrCopy(Path source, Path target, boolean links) throws IOException {
        sync(links ? Files.createLink(target, source) : Files.copy(source, target));
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
