package io.dotkv.cluster.api.state;

import io.dotkv.kernel.NodeId;
import java.util.Comparator;
import java.util.List;

/** A change that concerns the {@link BootReserve} of a member. */
public sealed interface BootChange extends StateChange {
    /**
     * The register takes note of a boot that a process has got from its keepers. Answers with the member's boot.
     *
     * @param life 64 random bits of the process
     * @param storageId the id of the engine files that the boot is for
     */
    record RecordBoot(NodeId node, String instance, int boot, long life, String storageId) implements BootChange {
        @Override
        public Outcome apply(ClusterState state) {
            return Members.of(state, node, instance, member -> {
                if (member.hasRecorded(life, boot)) {
                    return new Outcome.Changed(state, member.boot());
                }
                if (boot < member.boot()) {
                    return new Outcome.Refused(
                            Refusal.STALE,
                            "another process of node " + node + " has boot " + member.boot() + ", which is above "
                                    + boot);
                }
                if (boot < 1 || boot > member.highestBoot()) {
                    return new Outcome.Refused(Refusal.UNFIT, "boot " + boot + " was never reserved for " + node);
                }
                return new Outcome.Changed(state.with(member.withBoot(boot, life, storageId)), boot);
            });
        }
    }

    /**
     * A member gets a new reserve above its present one. Nothing changes if it has got one since, or can have none.
     *
     * @param after the version of the reserve that is to be replaced; 0 for none
     */
    record RenewReserve(NodeId node, String instance, long after) implements BootChange {
        @Override
        public Outcome apply(ClusterState state) {
            return Members.of(state, node, instance, member -> {
                RegisteredMember renewed = member.reserve().version() == after ? withNewReserve(state, member) : member;
                return new Outcome.Changed(renewed.equals(member) ? state : state.with(renewed), 0);
            });
        }

        /** Whether a member has no reserve although it can have one, has outdated keepers, or has used half of it. */
        public static boolean isDue(ClusterState state, RegisteredMember member) {
            if (withNewReserve(state, member).equals(member)) {
                return false;
            }
            BootReserve reserve = member.reserve();
            List<AcceptorId> able = ableKeepers(state, member);
            return reserve.leftAbove(member.boot()) < BootReserve.SIZE / 2
                    || reserve.keepers().size() < Math.min(able.size(), BootReserve.MOST_KEEPERS)
                    || !able.containsAll(reserve.keepers());
        }

        /** The member as the next state has it. It stays as it is without regions, before its first boot, or alone. */
        static RegisteredMember withNewReserve(ClusterState state, RegisteredMember member) {
            List<AcceptorId> able = ableKeepers(state, member);
            if (able.isEmpty() || member.boot() == 0 || member.highestBoot() >= MemberChange.MOST_BOOTS) {
                return member;
            }
            List<AcceptorId> keepers = able.subList(0, Math.min(able.size(), BootReserve.MOST_KEEPERS));
            return member.withReserve(new BootReserve(member.highestBoot() + 1, keepers, state.version() + 1));
        }

        /** The others of its region, beginning with the next number, so that each member keeps few reserves. */
        private static List<AcceptorId> ableKeepers(ClusterState state, RegisteredMember member) {
            if (!state.regions().isOn()) {
                return List.of();
            }
            String region = state.regions().of(member.number());
            return state.members().stream()
                    .filter(other -> other.number() != member.number()
                            && state.regions().of(other.number()).equals(region))
                    .sorted(Comparator.comparingInt(
                            other -> Math.floorMod(other.number() - member.number(), state.nextNumber())))
                    .map(RegisteredMember::asAcceptor)
                    .toList();
        }
    }
}
