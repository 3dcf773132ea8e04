package io.dotkv.simulation;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.ClientWrite.Ending;
import io.dotkv.storage.api.Mutation;
import java.util.List;
import java.util.Optional;

/** All tries of a write in a script, which the invariants count as one. */
final class ScriptedWrite {
    private final String id;
    private final Key key;
    private final Mutation<ContextToken> body;
    private final Consistency level;
    private int fallbacks;
    private int copies;
    private List<NodeId> acknowledgedBy = List.of();
    private List<String> regions = List.of();
    private int tries;
    private int notApplied;
    private boolean over;

    ScriptedWrite(String id, Key key, Mutation<ContextToken> body, Consistency level) {
        this.id = id;
        this.key = key;
        this.body = body;
        this.level = level;
    }

    /** How many replicas must answer. Scripts without regions are judged as if there were three. */
    static int required(World world, Consistency level) {
        return world.shape().regions().isNone()
                ? level.required(3)
                : world.promises().required(level);
    }

    void begin() {
        tries++;
    }

    void ended(Result<AppliedWrite> result, String region, World world) {
        switch (result) {
            case Result.Done<AppliedWrite>(AppliedWrite applied) -> {
                fallbacks = applied.fallbacks().size();
                copies = world.shape().regions().isNone()
                        ? level.required(3)
                        : world.promises().copies(level, applied);
                acknowledgedBy = applied.acknowledgedBy();
                regions = world.promises().seenIn(level, region, applied);
                finish(Ending.APPLIED, applied.dot(), world);
            }
            case Result.NotApplied<AppliedWrite> refused -> notApplied++;
            case Result.Unknown<AppliedWrite> unknown -> {}
        }
    }

    /** It is not tried again. */
    void giveUp(World world) {
        finish(notApplied == tries ? Ending.NOT_APPLIED : Ending.UNKNOWN, Optional.empty(), world);
    }

    private void finish(Ending ending, Optional<Dot> dot, World world) {
        if (!over) {
            over = true;
            world.wrote(new ClientWrite(
                    id,
                    key,
                    body,
                    required(world, level) - fallbacks,
                    copies,
                    acknowledgedBy,
                    regions,
                    world.time().monotonicNanos(),
                    ending,
                    dot));
        }
    }
}
