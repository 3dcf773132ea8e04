package io.dotkv.client.admin.cluster;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.internal.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Shows a cluster, changes its members and its layout, and repairs its replicas.
 *
 * <p>A change is sent to another node only if it was certainly not applied. After an {@code UnknownOutcomeException}
 * the same call is safe to repeat. Calls that ask all members ask each of them once, and report who does not answer.
 *
 * <p>Threading: any thread.
 */
public final class ClusterAdmin {
    private final AsyncClusterAdmin async;

    /** No part of the API. */
    public ClusterAdmin(AsyncClusterAdmin async) {
        this.async = async;
    }

    /** The same operations, which return at once. */
    public AsyncClusterAdmin async() {
        return async;
    }

    /** The members and their health, as the first node that answers sees them. */
    public ClusterInfo info() {
        return Blocking.await(async.info());
    }

    /**
     * The regions with their numbers of replicas, and the region of each member, as the first node that answers sees
     * them.
     */
    public RegionInfo regions() {
        return Blocking.await(async.regions());
    }

    /**
     * The members that run the Redis commands of their regions, in order of name, as the first node that answers sees
     * them. A region with more nodes than replicas has no such home. While no command has chosen a home, the list has
     * the member that the layout prefers.
     */
    public List<String> homes() {
        return Blocking.await(async.homes());
    }

    /** The lag from each region to each other, as the first node that answers knows it; empty without regions. */
    public List<RegionLink> regionLinks() {
        return Blocking.await(async.regionLinks());
    }

    /** The settings of all numbered databases in order, as the first node that answers knows them. */
    public List<DatabaseInfo> databases() {
        return Blocking.await(async.databases());
    }

    /**
     * Has one region run all commands of a database, and waits up to 45 seconds for the handover. It is refused while a
     * member is down.
     *
     * @param region empty to have each region run the commands of its own clients
     * @return the settings in the end. They have the former region if the nodes have aborted the handover
     */
    public DatabaseInfo setDatabaseRegion(int database, String region) {
        return Blocking.await(async.setDatabaseRegion(database, region));
    }

    /**
     * Has Redis clients find the strict keys under this number, or makes it an ordinary database. The keys that the
     * number has stood for stay stored, and are hidden from Redis clients.
     */
    public DatabaseInfo setDatabaseStrict(int database, boolean isStrict) {
        return Blocking.await(async.setDatabaseStrict(database, isStrict));
    }

    /**
     * Gives an empty database another rule of partitioning, and waits up to two minutes for the outcome. It is refused
     * while a member is down, or partitions move.
     *
     * @param rule {@code key}, {@code slot} or {@code database}
     */
    public RuleOutcome partitionBy(int database, String rule) {
        return Blocking.await(async.partitionBy(database, rule));
    }

    /**
     * Asks every member in which databases two regions have written several fields of the same hash concurrently since
     * its start, as when both add a job under one id.
     */
    public List<Integer> contestedDatabases() {
        return Blocking.await(async.contestedDatabases());
    }

    /**
     * Names the databases whose scripts or transactions have spanned partitions within the last hour, and the
     * partitions that have grown far beyond the others. One node asks all members.
     */
    public List<PartitioningNote> partitioningNotes() {
        return Blocking.await(async.partitioningNotes());
    }

    /**
     * Follows {@link #info} until the listener has enough. When the node that is followed fails, another is followed.
     * It fails when no node answers.
     */
    public void watch(ClusterListener listener) {
        Blocking.await(async.watch(listener));
    }

    /** Asks every member what it says of itself; in order of name. */
    public List<NodeReport> nodes() {
        return Blocking.await(async.nodes());
    }

    /**
     * Asks every endpoint and every member, and judges what the cluster can serve.
     *
     * @throws RefusedException with the reason {@code DIFFERENT_CLUSTERS} if the endpoints are not of one cluster
     */
    public ClusterStatus status() {
        return Blocking.await(async.status());
    }

    /**
     * Returns the {@link #status} with its verdict. That is the verdict of one endpoint, brought up to date with what
     * the members answer this client. With regions it is the first endpoint that answers, and otherwise the one that
     * reaches the most members.
     *
     * @throws RefusedException with the reason {@code DIFFERENT_CLUSTERS} if the endpoints are not of one cluster
     */
    public ClusterHealth health() {
        return Blocking.await(async.health());
    }

    /** Which members hold which partitions, and which partitions move. */
    public PartitionLayout layout() {
        return Blocking.await(async.layout());
    }

    /** Asks every member how far the moves of a layout have come. */
    public MoveStatus moves(PartitionLayout layout) {
        return Blocking.await(async.moves(layout));
    }

    /** Pauses, resumes or aborts the moves, or limits their rate. */
    public MoveControl.Result controlMoves(MoveControl control) {
        return Blocking.await(async.controlMoves(control));
    }

    /** What would move after a change, or with {@link PlannedChange#NONE} now. Changes nothing. */
    public MovePlan plan(PlannedChange change) {
        return Blocking.await(async.plan(change));
    }

    /**
     * Starts the moves that fit the layout to the members, also if their plan is not safe or does not fit the disks.
     * Nodes do this by themselves, unless they run with {@code --layout manual}.
     *
     * @return how many partitions move
     */
    public int rebalance() {
        return Blocking.await(async.rebalance());
    }

    /** The same, but refused unless the moves are exactly those of the plan with this {@link MovePlan#id}. */
    public int rebalance(String planId) {
        return Blocking.await(async.rebalance(planId));
    }

    /**
     * Changes the number of replicas that each partition is to have, 1 to 9.
     *
     * @return how many partitions have to move
     */
    public int setReplicas(int replicas) {
        return Blocking.await(async.setReplicas(replicas));
    }

    /**
     * Changes the numbers of replicas of some regions. The other regions keep theirs, and the number 0 drains a region.
     *
     * @return how many partitions have to move
     */
    public int setReplicas(ReplicasByRegion replicas) {
        return Blocking.await(async.setReplicas(replicas));
    }

    /**
     * Changes the zone or the capacity of a member, until it starts with another value of that option than before.
     *
     * @return how many partitions have to move
     */
    public int update(String node, MemberOptions options) {
        return Blocking.await(async.update(node, options));
    }

    /**
     * Makes the member at an endpoint hand over its partitions, leave for good, and stop. The call returns before that;
     * {@link #watch} tells the end. It is refused if no other member can hold the partitions.
     */
    public LeavingNode leave(Endpoint node) {
        return Blocking.await(async.leave(node));
    }

    /** Makes the member leave at once, without handing over its partitions. Acknowledged writes can be lost. */
    public LeavingNode forceLeave(Endpoint node) {
        return Blocking.await(async.forceLeave(node));
    }

    /** Lets a member stay that was to leave. Partitions that have moved come back. */
    public LeavingNode cancelLeave(Endpoint node) {
        return Blocking.await(async.cancelLeave(node));
    }

    /**
     * Removes a dead member for good. Its partitions get new replicas on others. It is refused if the member is alive,
     * or if some partition would lose the majority of its replicas.
     */
    public DepartedNode remove(String node) {
        return Blocking.await(async.remove(node));
    }

    /** The same, also if partitions lose their majority. Acknowledged writes can be lost. */
    public DepartedNode forceRemove(String node) {
        return Blocking.await(async.forceRemove(node));
    }

    /** Removes all members of a zone, or none if {@link #remove} would refuse one; in order of name. */
    public List<DepartedNode> removeZone(String zone) {
        return Blocking.await(async.removeZone(zone));
    }

    /** The same, also if partitions lose their majority. Acknowledged writes can be lost. */
    public List<DepartedNode> forceRemoveZone(String zone) {
        return Blocking.await(async.forceRemoveZone(zone));
    }

    /** What {@link #giveUp} would do. It changes nothing, and is refused for the same reasons. */
    public RegionLoss planGiveUp(String region) {
        return Blocking.await(async.planGiveUp(region));
    }

    /**
     * Gives up a region for ever. Its members are removed, and writes that only they have are lost. Strict keys and
     * {@code QUORUM} work again when all partitions have moved to the replicas that are left. It is refused for the
     * region of the node that is asked, and for a region with a live node. It can be repeated.
     */
    public RegionLoss giveUp(String region) {
        return Blocking.await(async.giveUp(region));
    }

    /**
     * Which writes the members have that can be reached. Ask before {@link #giveUp}: soon after, clocks cover all
     * writes of the lost nodes, also those that never arrived.
     */
    public ReplicaClocks clocks() {
        return Blocking.await(async.clocks());
    }

    /**
     * Makes all replicas pull what they lack, and waits until everything that was written before this call is on all of
     * its replicas.
     *
     * @param patience for how long; with zero it only starts the pulls
     * @return how far they are in the end, also if the time is over
     */
    public ConvergeResult converge(Duration patience) {
        return Blocking.await(async.converge(patience));
    }

    /** The same, and tells how far they are before each pause. */
    public ConvergeResult converge(Duration patience, Consumer<ConvergeResult> progress) {
        return Blocking.await(async.converge(patience, progress));
    }

    /**
     * Compares the replicas of the first node that answers with those of its peers, and repairs differences.
     * {@code DotKv.at} chooses the node. The timeout holds until the scrub has begun.
     */
    public ScrubResult scrub(ScrubOptions options) {
        return Blocking.await(async.scrub(options));
    }

    /** The same, and tells how far it is several times a second, and at the end. */
    public ScrubResult scrub(ScrubOptions options, Consumer<ScrubResult> progress) {
        return Blocking.await(async.scrub(options, progress));
    }
}
