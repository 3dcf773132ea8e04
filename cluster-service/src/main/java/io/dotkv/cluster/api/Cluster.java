package io.dotkv.cluster.api;

import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Subscription;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The cluster layer: members with their health, and the layout.
 *
 * <p>The local form runs the protocols of membership and formation; {@link io.dotkv.cluster.grpc} holds the service
 * that offers it to other processes and the client through which a replication layer in another process attaches to it.
 * A caller cannot tell which form it has.
 */
public interface Cluster {
    /** The newest view. */
    CompletionStage<ClusterView> view();

    /**
     * Delivers the current view, then a newer one after each change. Deliveries do not overlap; a slow listener sees
     * only the newest view. The local form delivers on the layer's scheduler: a listener there takes note and returns.
     */
    Subscription watch(Consumer<ClusterView> listener);

    /**
     * Agrees with the other members on the next boot of this member's storage: a number that none of its processes ever
     * had or will have. May be asked again and again by the same process, and answers with the same number.
     *
     * <p>With regions the number comes from the member's keepers, and is answered also if the register cannot record
     * it. The process then asks with {@link BootRequest#toRecord} until the register has.
     *
     * @return fails with {@link NotAgreedException} when no majority of the acceptors answers in time, or the boot is
     *     refused
     */
    CompletionStage<AgreedBoot> boot(BootRequest request);

    /**
     * Takes a member out for good that will not come back. Its name with its present data is refused from then on. A
     * member that is alive is not taken out; one that has gone already is answered like one that goes now.
     *
     * @param force whether to do so even if partitions are left without a majority of their replicas, so that
     *     acknowledged writes may be lost, or the register without a majority of its acceptors
     * @return the partitions that it held, which move to others; fails with {@link NotAgreedException} when it is not
     *     agreed in time, or refused
     */
    CompletionStage<Departed> remove(NodeId node, boolean force);

    /**
     * Takes this member out for good, on its own wish. When it holds partitions, these move to others first; then it
     * leaves by itself, and stops.
     *
     * @param force whether to leave at once, as for {@link #remove}
     * @return as for {@link #remove}
     */
    CompletionStage<Departed> leaveForGood(boolean force);

    /**
     * Agrees with the other members on a change of the agreed state.
     *
     * @param clusterId the cluster that it is meant for
     * @return fails with {@link NotAgreedException} when it is not agreed in time, or refused
     */
    CompletionStage<Void> agreeOn(String clusterId, StateChange change);

    /**
     * A process of the storage wants a boot.
     *
     * @param life 64 random bits of the process, durable at its storage before it asks; never 0
     * @param storageId the id of its engine files
     * @param above the highest boot that its disk remembers, 0 for none. With an unrecorded boot, it can be a higher
     *     one that the register has given to an earlier process of that disk
     * @param unrecorded the boot that the process has from its keepers, and wants to have recorded; 0 if it wants a
     *     boot
     */
    record BootRequest(long life, String storageId, int above, int unrecorded) {
        /** Of a process without a boot. */
        public BootRequest(long life, String storageId, int above) {
            this(life, storageId, above, 0);
        }

        /** The request of the same process to record its boot. */
        public BootRequest toRecord(int boot) {
            return new BootRequest(life, storageId, above, boot);
        }

        public BootRequest {
            if (above < 0 || unrecorded < 0 || above > Member.MAX_BOOT || life == 0) {
                throw new IllegalArgumentException(
                        "a boot is asked for by a process with a life other than 0, above 0 to " + Member.MAX_BOOT);
            }
        }
    }

    /**
     * A boot.
     *
     * @param number the boot
     * @param formerLife the life of the process that had the boot before, 0 for none; a disk that does not know it is
     *     not the newest of this member
     * @param isRecorded whether the register has it
     * @param version of the agreed state that must be known before a boot is used that is not recorded
     */
    record AgreedBoot(int number, long formerLife, boolean isRecorded, long version) {
        /** One that the register has. */
        public AgreedBoot(int number, long formerLife) {
            this(number, formerLife, true, 0);
        }
    }

    /**
     * A node that is a member no more, or is about to leave.
     *
     * @param number its number, which is given to nobody again
     * @param partitions how many partitions the layout places on it, which move to others
     */
    record Departed(NodeId node, int number, int partitions) {}
}
