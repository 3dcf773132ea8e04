package io.dotkv.simulation.machine;

import io.dotkv.cluster.api.ClusterStore.Document;
import io.dotkv.cluster.api.ClusterStore.Saved;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.identity.Identity;
import io.dotkv.storage.simulated.CrashingEngine;
import io.dotkv.storage.simulated.ScheduledWorkers.Pace;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The data of a machine that survives its processes: the data of the engine, which can be lost until it is
 * synced, and the small files of identity, cluster and gossip, each replaced as a whole and synced. It can be slow,
 * full or failing, lose power or everything, and come back from an old copy. One thread.
 */
public final class SimulatedDisk implements Pace {
    private final RandomSource random;
    private final DiskProfile profile;
    private final WriteFaults smallFiles;
    private EngineData engine;

    private int machineBoot = 1;
    private int losses;
    private Trouble trouble = Trouble.NONE;
    private long slowNanos;
    private @Nullable SlowReads slowReads;
    private int writesUntilDeath;

    // The small files. A process reads and writes them through its MountedDisk.
    Optional<Identity> identity = Optional.empty();
    boolean isIdentityCopy;
    final Map<Document, Saved> cluster = new EnumMap<>(Document.class);
    long generation;

    /**
     * How it is on a good day.
     *
     * @param writeNanos how long a synced write takes
     * @param readNanos how long a read takes
     * @param missPercent of a hundred reads, so many do not find the row in memory
     */
    public record DiskProfile(long writeNanos, long readNanos, int missPercent) {}

    /** What goes wrong with each write. */
    public enum Trouble {
        /** Nothing. */
        NONE,
        /** It fails, and may or may not have been done. */
        FAILING,
        /** It is refused for want of space. */
        FULL
    }

    /** A copy of everything on a disk. */
    public record Copy(EngineData engine, Optional<Identity> identity, Map<Document, Saved> cluster, long generation) {}

    /** With the data of {@link SimulatedEngine#MODEL}. */
    public SimulatedDisk(RandomSource random, DiskProfile profile) {
        this(random, profile, new ModelData(random, new CrashingEngine()));
    }

    public SimulatedDisk(RandomSource random, DiskProfile profile, EngineData engine) {
        this.engine = engine;
        this.smallFiles = new WholeWrites(random);
        this.random = random;
        this.profile = profile;
    }

    /** From now on every write goes wrong in this way. */
    public void become(Trouble changed) {
        trouble = changed;
    }

    /** From now on every write takes so much longer. */
    public void slowDown(long nanos) {
        slowNanos = nanos;
    }

    /** From now on reads are slow most of the time, and end in any order. */
    public void slowDownReads() {
        slowReads = new SlowReads(random.fork());
    }

    /** The process dies at the write so many writes from now, before it is done, within it, or just after. */
    public void killAtWrite(int writes) {
        writesUntilDeath = writes;
    }

    /** The machine loses power: batches that were not synced may be gone, the newest first. */
    public void losePower() {
        engine.losePower();
        machineBoot++;
    }

    /** The machine starts again, and a journal has lost its end. */
    public void loseJournalTail() {
        engine.loseJournalTail();
        losses++;
        machineBoot++;
    }

    /** Everything on it is gone. */
    public void lose() {
        replaceEngine(engine.empty());
        identity = Optional.empty();
        isIdentityCopy = false;
        cluster.clear();
        generation = 0;
    }

    public Copy copy() {
        return new Copy(engine.copy(), identity, new TreeMap<>(cluster), generation);
    }

    public void putBack(Copy copy) {
        replaceEngine(copy.engine.copy());
        identity = copy.identity;
        isIdentityCopy = true;
        cluster.clear();
        copy.cluster.forEach((document, saved) -> cluster.put(document, new Saved(saved.content(), true)));
        generation = copy.generation;
    }

    /**
     * Puts back only the files of the engine, beside an identity of today, if they are old enough to be recognised.
     * Those of a storage that was lost since are refused, for a person to clear away, and not put back either.
     */
    public boolean putBackEngine(Copy copy) {
        boolean isOlder = copy.engine
                .record()
                .flatMap(record ->
                        identity.filter(today -> record.id().equals(today.storageId()) && record.age() < today.age()))
                .isPresent();
        if (isOlder) {
            replaceEngine(copy.engine.copy());
        }
        return isOlder;
    }

    /**
     * What a process is given of it.
     *
     * @param kill ends the process at once
     */
    MountedDisk mount(NodeProcess process, Runnable kill) {
        writesUntilDeath = 0;
        return new MountedDisk(this, process, kill);
    }

    /** A number that grows whenever the disk may have lost a write that its storage had confirmed. */
    int losses(boolean syncsEachWrite) {
        return syncsEachWrite ? losses : losses + machineBoot;
    }

    String machineBoot() {
        return "machine boot " + machineBoot;
    }

    public EngineData engine() {
        return engine;
    }

    private void replaceEngine(EngineData other) {
        engine.close();
        engine = other;
        losses++;
    }

    /** Carries out a write of a small file as the disk's mood is. */
    void writeFile(Runnable write, Runnable kill) {
        write(smallFiles, write, kill);
    }

    /** The same for a write of the engine, or a task of its background work. */
    void writeEngine(Runnable write, Runnable kill) {
        write(engine, write, kill);
    }

    private void write(WriteFaults faults, Runnable write, Runnable kill) {
        if (writesUntilDeath > 0 && --writesUntilDeath == 0) {
            faults.dieDuring(write);
            kill.run();
            throw new DiskFault("the process died at this write");
        }
        if (trouble == Trouble.NONE) {
            write.run();
        } else {
            faults.writeDespite(trouble, write);
        }
    }

    boolean readsSlowly() {
        return slowReads != null && slowReads.areSlowNow();
    }

    boolean misses() {
        return random.nextInt(100) < profile.missPercent;
    }

    @Override
    public long writeNanos() {
        return profile.writeNanos / 2 + Long.remainderUnsigned(random.nextLong(), profile.writeNanos + slowNanos + 1);
    }

    @Override
    public long readNanos() {
        return Long.remainderUnsigned(random.nextLong(), profile.readNanos + slowNanos + 1)
                + (slowReads == null ? 0 : slowReads.delayNanos());
    }

    @Override
    public boolean readsOvertake() {
        return slowReads != null;
    }
}
