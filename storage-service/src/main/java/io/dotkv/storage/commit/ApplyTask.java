package io.dotkv.storage.commit;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the rows of a committed batch in one write of the engine, or in one for each of its segments. That needs no
 * sync, because the record of the batch stays until it is stable.
 */
final class ApplyTask implements Task {
    private static final Logger LOG = LoggerFactory.getLogger(ApplyTask.class);

    private final BatchPorts ports;
    private final HeldBatch held;
    private final Set<Shard> shards = new LinkedHashSet<>();
    private int segment;
    private boolean isStaged;
    private boolean isWhole = true;

    ApplyTask(BatchPorts ports, HeldBatch held) {
        this.ports = ports;
        this.held = held;
        StorageState state = ports.state();
        partitions().forEach(partition -> shards.add(state.shardOf(partition)));
    }

    void submit() {
        ports.programs().rounds().insist(this, shards);
    }

    @Override
    public List<PartitionId> partitions() {
        return held.batch.header().partitions().asList();
    }

    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public boolean needsSync() {
        return false;
    }

    @Override
    public boolean isRecorded() {
        return true;
    }

    @Override
    public boolean isLong() {
        return held.isAppliedBySegments();
    }

    @Override
    public boolean awaitsWrite() {
        return isStaged;
    }

    @Override
    public @Nullable Replica stage() {
        StorageState state = ports.state();
        Withdrawal withdrawal = held.withdrawal;
        if (held.own != null && withdrawal == null) {
            held.own.keepRows();
            isStaged = true;
            return null;
        }
        List<PackedWrites.Write> writes = nextWrites();
        List<StorageState.@Nullable Found> places = new ArrayList<>(writes.size());
        for (PackedWrites.Write write : writes) {
            StorageState.Found found = placeOf(state, write.delta().key());
            Blocker blocker = found == null || withdrawal != null
                    ? null
                    : ports.programs()
                            .holders()
                            .blocker(found.replica().holds(), write.delta().key(), Holders.Access.DELTA);
            if (found != null
                    && blocker != null
                    && !found.replica().replicatedWrites().hasWhole(write.delta())) {
                if (blocker instanceof StagedProgram program) {
                    program.holdUpCatchUp();
                }
                blocker.await(this::submit);
                return null;
            }
            places.add(blocker == null ? found : null);
        }
        for (int at = 0; at < writes.size(); at++) {
            StorageState.Found found = places.get(at);
            isWhole &= found == null || apply(found, writes.get(at));
        }
        if (withdrawal != null && isWhole) {
            withdrawal.closeGap();
        }
        isStaged = true;
        return null;
    }

    private List<PackedWrites.Write> nextWrites() {
        try {
            return held.isAppliedBySegments()
                    ? ports.held().segments().writesOf(held.batch.id(), segment)
                    : held.batch.writes();
        } catch (MalformedException | DamagedDataException e) {
            LOG.warn("A segment of a large batch is damaged, so pulls have to bring its writes: {}", e.getMessage());
            isWhole = false;
            return List.of();
        }
    }

    /** Null if the storage has no replica of the key, or the key may be in another partition by now. */
    private StorageState.@Nullable Found placeOf(StorageState state, Key key) {
        PartitionId partition = state.partitionOf(key);
        return state.find(partition) instanceof StorageState.Found found
                        && held.uses(partition)
                        && !found.replica().isAbandoned()
                        && !state.assignment().rules().hasChangedAfter(held.batch.placement(), key)
                ? found
                : null;
    }

    private boolean apply(StorageState.Found found, PackedWrites.Write write) {
        found.shard().observe(write.delta());
        try {
            found.shard().allowPauses(found.replica());
            return found.replica().replicatedWrites().applyCommitted(write.delta(), write.requestId());
        } catch (DamagedRowException e) {
            ports.quarantine().note(e.key());
            return false;
        } catch (DamagedDataException e) {
            return false;
        } finally {
            found.shard().alsoChanged(found.replica());
        }
    }

    @Override
    public void durable() {
        if (held.isAppliedBySegments() && ++segment < held.batch.header().segments()) {
            isStaged = false;
            submit();
            return;
        }
        if (held.own != null) {
            held.own.programs().forEach(ports.programs()::committed);
        }
        end(isWhole);
    }

    @Override
    public void failed(String reason) {
        end(false);
    }

    private void end(boolean isWritten) {
        ports.held().applied(held, isWritten);
        if (held.own != null) {
            held.own.applied();
            if (held.withdrawal != null) {
                held.own.committed();
            }
        }
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        failed(detail);
    }
}
