package io.dotkv.cluster.api.state;

import io.dotkv.kernel.NodeId;

/**
 * A member in the agreed state.
 *
 * @param node its name
 * @param number what its dots carry instead of the name; from 1, never given to another
 * @param instance the random id of this life of its data
 * @param boot the number of its newest boot, 0 before the first
 * @param life 64 random bits of the storage process that has that boot, 0 before the first
 * @param formerLife those of the process that had the boot before, 0 when there was none: a disk that does not know
 *     them is not the newest of this node
 * @param storageId the id of the engine files that the boot was taken for, empty before the first
 * @param role what it is to hold of the data
 * @param configured the zone and capacity that its options had last; the role differs if an operator has set another
 * @param fallback the version of the state since which it may keep writes for replicas on other members, as hints or
 *     in partitions that it has yet to hand over; 0 when it does not
 * @param reserve the boots that it can take without the register
 */
public record RegisteredMember(
        NodeId node,
        int number,
        String instance,
        int boot,
        long life,
        long formerLife,
        String storageId,
        MemberRole role,
        MemberRole configured,
        long fallback,
        BootReserve reserve) {
    public RegisteredMember {
        if (number < 1 || boot < 0) {
            throw new IllegalArgumentException("member " + node + " has number " + number + " and boot " + boot);
        }
        if (fallback < 0) {
            throw new IllegalArgumentException("member " + node + " is a fallback since version " + fallback);
        }
    }

    /** A member that has no boot yet. */
    static RegisteredMember joined(NodeId node, int number, String instance) {
        return new RegisteredMember(
                node, number, instance, 0, 0, 0, "", MemberRole.USUAL, MemberRole.USUAL, 0, BootReserve.NONE);
    }

    /** Which acceptor it can be. */
    public AcceptorId asAcceptor() {
        return new AcceptorId(node, instance);
    }

    RegisteredMember withInstance(String newInstance) {
        return new RegisteredMember(
                node, number, newInstance, boot, life, formerLife, storageId, role, configured, 0, reserve);
    }

    /** With so many boots left out that may have been given, and forgotten. */
    public RegisteredMember afterRecovery(int boots) {
        return new RegisteredMember(
                node,
                number,
                instance,
                Math.addExact(boot, boots),
                life,
                formerLife,
                storageId,
                role,
                configured,
                fallback,
                reserve);
    }

    RegisteredMember withBoot(int newBoot, long newLife, String newStorageId) {
        return new RegisteredMember(
                node,
                number,
                instance,
                newBoot,
                newLife,
                newLife == life ? formerLife : life,
                newStorageId,
                role,
                configured,
                fallback,
                reserve);
    }

    public RegisteredMember withReserve(BootReserve newReserve) {
        return new RegisteredMember(
                node, number, instance, boot, life, formerLife, storageId, role, configured, fallback, newReserve);
    }

    /** The highest boot that any of its processes can have: one from its keepers may not be recorded yet. */
    public int highestBoot() {
        return Math.max(boot, reserve.last());
    }

    /** Whether the register has the boot of a process. A late request of that process may have left a higher number. */
    public boolean hasRecorded(long processLife, int processBoot) {
        return life == processLife && boot >= processBoot;
    }

    public RegisteredMember withRole(MemberRole newRole) {
        return new RegisteredMember(
                node, number, instance, boot, life, formerLife, storageId, newRole, configured, fallback, reserve);
    }

    public RegisteredMember withConfigured(MemberRole options) {
        return new RegisteredMember(
                node, number, instance, boot, life, formerLife, storageId, role, options, fallback, reserve);
    }

    /** Whether it may keep writes for replicas on other members. */
    public boolean isFallback() {
        return fallback > 0;
    }

    public RegisteredMember withFallback(long since) {
        return new RegisteredMember(
                node, number, instance, boot, life, formerLife, storageId, role, configured, since, reserve);
    }
}
