package io.dotkv.engine.journal.disk;

import io.dotkv.kernel.ports.RandomSource;
import java.io.IOException;
import java.util.List;

/**
 * A disk on the heap that fails as real ones do, the same way for the same random source. The loss of power leaves of
 * each unsynced sector of 512 bytes any of its versions, of each file any size that it had or passed, and of the
 * unsynced changes to names any that do not depend on a lost one.
 *
 * <p>An <i>operation</i> is a call that changes the disk or syncs it. Reads are none. Any thread.
 */
public final class MemoryDisk implements Disk {
    private final RandomSource random;
    private final MemoryFolder root = new MemoryFolder(this, "memory:");
    private long operations;
    private long failingOperation = -1;
    private boolean failsForGood;
    private boolean isCrashed;
    private long capacityBytes = Long.MAX_VALUE;
    private boolean isCached = true;
    private int starts;

    public MemoryDisk(RandomSource random) {
        this.random = random;
    }

    /** How many operations have begun. */
    public synchronized long operations() {
        return operations;
    }

    /** Lets so many operations succeed. The next one takes effect in part or not at all, and throws. */
    public synchronized void failAfter(long succeeding) {
        failingOperation = operations + succeeding;
        failsForGood = false;
    }

    /** Like {@link #failAfter}, and then every call throws until {@link #restart} or {@link #powerLoss}. */
    public synchronized void crashAfter(long succeeding) {
        failAfter(succeeding);
        failsForGood = true;
    }

    /** From now on every call throws, as after {@link #crashAfter}. */
    public synchronized void crash() {
        isCrashed = true;
    }

    /** Ends a crash and a limit, and calls off a failure that is to come. Open files stay usable. */
    public synchronized void heal() {
        isCrashed = false;
        failingOperation = -1;
        capacityBytes = Long.MAX_VALUE;
    }

    /** Another disk with the same content, of which the same is unsynced. */
    public synchronized MemoryDisk copy() {
        MemoryDisk copy = new MemoryDisk(random);
        root.copyTo(copy.root);
        return copy;
    }

    public synchronized boolean isCrashed() {
        return isCrashed;
    }

    /** The process ends, and the machine stays up: open files are dead, and what was not synced still is not. */
    public synchronized void restart() {
        starts++;
        isCrashed = false;
        failingOperation = -1;
    }

    /** Like {@link #restart}, but what was not synced is torn, reordered and lost. */
    public synchronized void powerLoss() {
        restart();
        root.losePower(random);
    }

    /** A write that would take the files beyond so many bytes fails, after a part of it. */
    public synchronized void limitTo(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    /** The sizes of all files that have a name. */
    public synchronized long usedBytes() {
        return root.usedBytes();
    }

    /** Whether {@link DiskFile#readCached} finds the data; it does at first. */
    public synchronized void setCached(boolean isCached) {
        this.isCached = isCached;
    }

    /** The paths of the files in all folders, as {@code folder/name}, in order. */
    public synchronized List<String> paths() {
        return root.paths();
    }

    /** The size of the file at one of the {@link #paths}. */
    public synchronized long sizeOf(String path) {
        return root.find(path).size();
    }

    /** Damages a byte of the file at one of the {@link #paths}. Twice mends it. */
    public synchronized void flip(String path, long position) {
        root.find(path).flip(Math.toIntExact(position));
    }

    int starts() {
        return starts;
    }

    boolean isCached() {
        return isCached;
    }

    void checkRunning() throws IOException {
        if (isCrashed) {
            throw failure();
        }
    }

    /** Counts an operation, and tells whether it is to succeed. */
    boolean begin() throws IOException {
        checkRunning();
        boolean fails = operations++ == failingOperation;
        isCrashed = fails && failsForGood;
        return !fails;
    }

    /** Counts an operation that has no effect when it fails. */
    void operate() throws IOException {
        if (!begin()) {
            throw failure();
        }
    }

    static IOException failure() {
        return new IOException("Input/output error");
    }

    int draw(int bound) {
        return random.nextInt(bound);
    }

    @Override
    public List<String> list() throws IOException {
        return root.list();
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return root.open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        root.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        root.delete(name);
    }

    @Override
    public void sync() throws IOException {
        root.sync();
    }

    @Override
    public Disk folder(String name) throws IOException {
        return root.folder(name);
    }

    @Override
    public synchronized long freeBytes() {
        return capacityBytes == Long.MAX_VALUE ? Long.MAX_VALUE / 2 : Math.max(0, capacityBytes - usedBytes());
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
