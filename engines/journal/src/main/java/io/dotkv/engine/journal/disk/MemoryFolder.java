package io.dotkv.engine.journal.disk;

import io.dotkv.kernel.ports.RandomSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A folder of a {@link MemoryDisk}, guarded by its monitor. */
final class MemoryFolder implements Disk {
    private final MemoryDisk disk;
    private final String path;
    private final SortedMap<String, MemoryFolder> folders = new TreeMap<>();
    private final SortedMap<String, Sectors> files = new TreeMap<>();
    private final SortedMap<String, Sectors> durableFiles = new TreeMap<>();
    private final List<Change> unsynced = new ArrayList<>();

    /** One name goes, and another, which may be the same, stands for the content if there is any. */
    private record Change(String from, String to, @Nullable Sectors content) {
        void applyTo(SortedMap<String, Sectors> names) {
            names.remove(from);
            if (content != null) {
                names.put(to, content);
            }
        }
    }

    MemoryFolder(MemoryDisk disk, String path) {
        this.disk = disk;
        this.path = path;
    }

    @Override
    public List<String> list() throws IOException {
        synchronized (disk) {
            disk.checkRunning();
            return List.copyOf(files.keySet());
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        synchronized (disk) {
            disk.checkRunning();
            Sectors content = files.get(name);
            if (content == null) {
                content = new Sectors();
                change(new Change(name, name, content));
            }
            return new MemoryFile(disk, content, path + "/" + name);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        synchronized (disk) {
            if (!files.containsKey(from)) {
                throw new IOException(path + "/" + from + ": No such file or directory");
            }
            change(new Change(from, to, files.get(from)));
        }
    }

    @Override
    public void delete(String name) throws IOException {
        synchronized (disk) {
            change(new Change(name, name, null));
        }
    }

    private void change(Change change) throws IOException {
        disk.operate();
        change.applyTo(files);
        unsynced.add(change);
    }

    @Override
    public void sync() throws IOException {
        synchronized (disk) {
            disk.operate();
            unsynced.forEach(change -> change.applyTo(durableFiles));
            unsynced.clear();
        }
    }

    @Override
    public Disk folder(String name) throws IOException {
        synchronized (disk) {
            disk.checkRunning();
            return within(name);
        }
    }

    @Override
    public long freeBytes() {
        return disk.freeBytes();
    }

    void losePower(RandomSource random) {
        Set<String> lost = new HashSet<>();
        for (Change change : unsynced) {
            if (lost.contains(change.from) || lost.contains(change.to) || random.nextInt(2) == 0) {
                lost.add(change.from);
                lost.add(change.to);
            } else {
                change.applyTo(durableFiles);
            }
        }
        unsynced.clear();
        files.clear();
        files.putAll(durableFiles);
        files.values().forEach(content -> content.losePower(random));
        folders.values().forEach(folder -> folder.losePower(random));
    }

    void copyTo(MemoryFolder empty) {
        IdentityHashMap<Sectors, Sectors> copies = new IdentityHashMap<>();
        UnaryOperator<Sectors> copyOf = content -> copies.computeIfAbsent(content, Sectors::copy);
        files.forEach((name, content) -> empty.files.put(name, copyOf.apply(content)));
        durableFiles.forEach((name, content) -> empty.durableFiles.put(name, copyOf.apply(content)));
        for (Change change : unsynced) {
            empty.unsynced.add(
                    new Change(change.from, change.to, change.content == null ? null : copyOf.apply(change.content)));
        }
        folders.forEach((name, folder) -> folder.copyTo(empty.within(name)));
    }

    private MemoryFolder within(String name) {
        return folders.computeIfAbsent(name, _ -> new MemoryFolder(disk, path + "/" + name));
    }

    long usedBytes() {
        return files.values().stream().mapToLong(Sectors::size).sum()
                + folders.values().stream().mapToLong(MemoryFolder::usedBytes).sum();
    }

    List<String> paths() {
        List<String> paths = new ArrayList<>(files.keySet());
        folders.forEach((name, folder) -> folder.paths().forEach(within -> paths.add(name + "/" + within)));
        return paths;
    }

    Sectors find(String within) {
        int slash = within.indexOf('/');
        return slash < 0
                ? Objects.requireNonNull(files.get(within), within)
                : Objects.requireNonNull(folders.get(within.substring(0, slash)), within)
                        .find(within.substring(slash + 1));
    }

    @Override
    public String toString() {
        return path;
    }
}
