package io.dotkv.replication.api;

import io.dotkv.kernel.Key;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The replication layer as operators see it: how far replicas are from being equal, that they become so now, and why
 * a key is as it is.
 *
 * <p>Calls never block and may be made from any thread; a stage never completes exceptionally.
 */
public interface ReplicationAdmin {
    /**
     * Lets the own replicas pull at once from all of their peers. The stage is complete before they have.
     *
     * @param isFar whether a node of another region asks. Local requests then go on trusting the own replicas
     */
    CompletionStage<Void> pullNow(boolean isFar);

    /** What the own replicas have pulled from each peer, and why nothing comes from some. */
    List<ReplicationStatus.PeerStatus> pulls();

    /** The lag from each region to each other that is to have replicas, as this node knows it; none without regions. */
    List<RegionLag> regionLags();

    /**
     * Tells how far all replicas are from a goal, and lets them pull at once unless it is reached.
     *
     * @param goal the goal of an earlier report; empty for everything that was written so far
     */
    CompletionStage<Result<ConvergenceReport>> converge(Optional<ConvergenceGoal> goal);

    /** Tells what each replica has of a key, and why. */
    CompletionStage<Result<KeyExplanation>> explain(Key key);

    /** Tells how many replicas have some events. */
    CompletionStage<Result<Integer>> count(CountCopies operation);
}
