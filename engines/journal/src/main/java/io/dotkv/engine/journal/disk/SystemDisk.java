package io.dotkv.engine.journal.disk;

import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A folder of the file system that one process uses at a time, and that only its user can access. Any thread. */
public final class SystemDisk implements Disk, AutoCloseable {
    private static final String LOCK = "engine.lock";

    /** A process loses its lock when it closes any descriptor of the file, so it must not open that twice. */
    private static final Set<Path> LOCKED = new HashSet<>();

    private final Path path;

    /** Those of all folders. Its monitor keeps their paths true. */
    private final Set<SystemFile> openFiles;

    private final @Nullable FileChannel lock;

    private SystemDisk(Path path, Set<SystemFile> openFiles, @Nullable FileChannel lock) {
        this.path = path;
        this.openFiles = openFiles;
        this.lock = lock;
    }

    /**
     * Takes a folder for this process until {@link #close}. It is made when it is missing.
     *
     * @throws EngineException when another process uses it, or it cannot be written
     */
    public static SystemDisk lock(Path folder) {
        String what = "cannot open the data in " + folder;
        try {
            create(folder.toAbsolutePath());
            Path path = folder.toRealPath();
            FileChannel lock = tryLock(path);
            if (lock == null) {
                throw new EngineException(what + ", another process uses it: " + LOCK
                        + " is locked. Stop that process or choose another folder");
            }
            return new SystemDisk(path, new HashSet<>(), lock);
        } catch (IOException e) {
            throw new EngineException(what + ": " + e, e);
        }
    }

    private static @Nullable FileChannel tryLock(Path folder) throws IOException {
        synchronized (LOCKED) {
            if (LOCKED.contains(folder)) {
                return null;
            }
            FileChannel channel = PrivateFiles.open(folder.resolve(LOCK));
            try {
                return channel.tryLock() != null && LOCKED.add(folder) ? channel : null;
            } finally {
                if (!LOCKED.contains(folder)) {
                    channel.close();
                }
            }
        }
    }

    /** Syncs also when the folder is there: the process that made it may have died before it did. */
    private static void create(Path folder) throws IOException {
        Path parent = folder.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            create(parent);
        }
        PrivateFiles.createFolders(folder);
        if (parent != null && Files.isReadable(parent)) {
            SystemFile.syncFolder(parent);
        }
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals(LOCK))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        synchronized (openFiles) {
            SystemFile file = new SystemFile(path.resolve(name), openFiles);
            openFiles.add(file);
            return file;
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Path source = path.resolve(from);
        Path target = path.resolve(to);
        synchronized (openFiles) {
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            openFiles.forEach(file -> file.moved(target, null));
            openFiles.forEach(file -> file.moved(source, target));
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path gone = path.resolve(name);
        synchronized (openFiles) {
            openFiles.forEach(file -> file.moved(gone, null));
        }
        Files.deleteIfExists(gone);
    }

    @Override
    public void sync() throws IOException {
        SystemFile.syncFolder(path);
    }

    @Override
    public Disk folder(String name) throws IOException {
        create(path.resolve(name));
        return new SystemDisk(path.resolve(name), openFiles, null);
    }

    @Override
    public long freeBytes() {
        return path.toFile().getUsableSpace();
    }

    /** Closes the files that are still open, in all folders, and lets another process in. */
    @Override
    public void close() {
        if (lock == null) {
            return;
        }
        synchronized (openFiles) {
            List.copyOf(openFiles).forEach(SystemFile::close);
        }
        synchronized (LOCKED) {
            if (lock.isOpen()) {
                SystemFile.closeQuietly(lock);
                LOCKED.remove(path);
            }
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
