package io.dotkv.replication.api;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.HomeEpoch;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The epochs in which the commands of one program have run. Latches are lost in a takeover, so the program is isolated
 * only while all these epochs count. Latches also expire if the program does not renew them in time, as during a pause
 * of its node. That counts as an epoch that has ended, unless the homes tell that none has expired.
 *
 * <p>The operations of the program also learn here how far it has come with its latches.
 *
 * <p>Times are those of {@code Clock.elapsedNanos}. Any thread.
 */
public final class ProgramEpochs {

    private static final long LATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(RunCommands.LATCH_MILLIS) * 9 / 10;

    /** The renewal of more latches takes so long that its times do not tell whether any has expired. */
    private static final int MAX_TIMED_LATCHES = 2_048;

    private final ProgramRegion region = new ProgramRegion();
    private final BitSet partitions = new BitSet();
    private volatile List<Use> uses = List.of();
    private volatile boolean isBroken;
    private volatile boolean hasReleased;
    private volatile Set<Key> unasked = Set.of();

    private boolean hasLatches;
    private long renewedNanos;
    private boolean wasRenewalLate;
    private boolean hasManyLatches;

    public ProgramRegion region() {
        return region;
    }

    /** A command has run in this partition and epoch. */
    public record Use(PartitionId partition, HomeEpoch epoch) {}

    /** Notes commands. Only the first epoch of a partition is kept, because a later one counts if the first does. */
    public synchronized void add(List<Use> more) {
        for (Use use : more) {
            if (!partitions.get(use.partition.number())) {
                partitions.set(use.partition.number());
                append(use);
            }
        }
    }

    /** Notes that the program is about to send commands, which latch their keys. */
    public synchronized void latching(long nowNanos) {
        renewedNanos = hasLatches ? renewedNanos : nowNanos;
        hasLatches = true;
    }

    public synchronized void renewing(int latches) {
        hasManyLatches |= latches > MAX_TIMED_LATCHES;
    }

    /** Notes that the replicas have answered a renewal of all latches. */
    public synchronized void renewed(long sentNanos, long nowNanos) {
        wasRenewalLate |= hasLatches && nowNanos - renewedNanos >= LATCH_NANOS;
        renewedNanos = !wasRenewalLate && sentNanos - renewedNanos > 0 ? sentNanos : renewedNanos;
    }

    public synchronized boolean mayHaveLostLatches(long nowNanos) {
        wasRenewalLate |= hasLatches && nowNanos - renewedNanos >= LATCH_NANOS;
        return wasRenewalLate && !hasManyLatches;
    }

    /** The sending of the last renewal before any was late. No latch can have expired before this time. */
    public synchronized long renewedNanos() {
        return renewedNanos;
    }

    /** Adds an epoch that never counts. */
    public synchronized void lostLatches() {
        if (!uses.isEmpty() && uses.stream().noneMatch(use -> use.epoch.isNone())) {
            append(new Use(uses.getFirst().partition, HomeEpoch.NONE));
        }
    }

    private void append(Use use) {
        uses = ImmutableList.<Use>builderWithExpectedSize(uses.size() + 1)
                .addAll(uses)
                .add(use)
                .build();
    }

    public List<Use> uses() {
        return uses;
    }

    /** Notes that the program was stopped before its commit, because one of its epochs has ended. */
    public void broken() {
        isBroken = true;
    }

    public boolean isBroken() {
        return isBroken;
    }

    /** Notes the latches that an operation of the program will ask for only after its present call. */
    public void asksLater(List<? extends KeyRequest> latches) {
        unasked = latches.isEmpty() ? Set.of() : ImmutableSet.copyOf(Lists.transform(latches, KeyRequest::key));
    }

    public boolean asksLaterFor(Key latch) {
        return unasked.contains(latch);
    }

    /** Notes that the program has released its latches, so that an operation under way acquires no further ones. */
    public void released() {
        hasReleased = true;
    }

    public boolean hasReleased() {
        return hasReleased;
    }
}
