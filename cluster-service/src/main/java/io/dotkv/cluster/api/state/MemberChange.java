package io.dotkv.cluster.api.state;

import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Optional;

/** A change of the members, or of one member. */
public sealed interface MemberChange extends StateChange {
    /** More boots than a node reaches; whoever remembers more is wrong. */
    int MOST_BOOTS = 1 << 30;

    /** How the refusal of a departure is overruled. */
    String FORCE = "use --force, or the field force of the rpc";

    /**
     * A node becomes a member and gets a number; or a member comes back with a new instance, because its disk was lost,
     * and keeps its number. Answers with the number.
     *
     * @param replaces the instance that is known of that name and does not answer any more
     * @param region that of a new member, so that it is never taken for one without; empty for none
     */
    record Join(NodeId node, String instance, Optional<String> replaces, String region) implements MemberChange {
        /** Without a region. */
        public Join(NodeId node, String instance, Optional<String> replaces) {
            this(node, instance, replaces, "");
        }

        @Override
        public Outcome apply(ClusterState state) {
            Optional<DepartedMember> gone = state.departure(node, instance);
            if (gone.isPresent()) {
                return Members.departed(gone.get());
            }
            Optional<RegisteredMember> member = state.member(node);
            if (member.isEmpty() && state.isStillPlaced(node)) {
                return new Outcome.Refused(
                        Refusal.STILL_PLACED,
                        "a node " + node
                                + " has left the cluster and is still in the layout; choose another name for the "
                                + "new node");
            }
            if (member.isEmpty()) {
                Outcome outcome = joined(state, RegisteredMember.joined(node, state.nextNumber(), instance));
                return outcome instanceof Outcome.Changed(ClusterState with, int number) && !region.isEmpty()
                        ? new RegionChange.SetRegion(node, instance, region)
                                .apply(with)
                                .answering(number)
                        : outcome;
            }
            if (member.get().instance().equals(instance)) {
                return new Outcome.Changed(state, member.get().number());
            }
            if (!replaces.equals(Optional.of(member.get().instance()))) {
                return new Outcome.Refused(
                        Refusal.NAME_TAKEN,
                        "another node has the name " + node + " (instance "
                                + member.get().instance() + "); choose another name");
            }
            return joined(state, member.get().withInstance(instance));
        }

        private static Outcome joined(ClusterState state, RegisteredMember member) {
            if (state.members().size() == ClusterState.MAX_MEMBERS) {
                return new Outcome.Refused(
                        Refusal.FULL, "the cluster has " + ClusterState.MAX_MEMBERS + " members, and takes no more");
            }
            return new Outcome.Changed(state.with(member), member.number());
        }
    }

    /**
     * A process takes the next boot of its node, and whichever process had the one before has it no more. Answers with
     * the number. That is above the member's {@link BootReserve}, and a new reserve follows it.
     *
     * @param after the boot that the node had when this process began to ask; a wish of an earlier process that comes
     *     late does not take the boot away from a later one
     * @param life 64 random bits of the process, which gets the same number however often it asks
     * @param storageId the id of the engine files that the boot is for
     * @param above the highest boot of the node that anybody remembers; the number is higher than that, too
     */
    record Boot(NodeId node, String instance, int after, long life, String storageId, int above)
            implements MemberChange {
        @Override
        public Outcome apply(ClusterState state) {
            return Members.of(state, node, instance, member -> {
                if (member.boot() > 0 && member.life() == life) {
                    return new Outcome.Changed(state, member.boot());
                }
                if (member.boot() != after) {
                    return new Outcome.Refused(
                            Refusal.STALE,
                            "node " + node + " is in boot " + member.boot()
                                    + ", and this process asked for the one after " + after);
                }
                if (above >= MOST_BOOTS || after >= MOST_BOOTS) {
                    return new Outcome.Refused(Refusal.UNFIT, "no node has ever had a boot " + above);
                }
                int boot = Math.addExact(Math.max(member.highestBoot(), above), 1);
                RegisteredMember booted = member.withBoot(boot, life, storageId).withReserve(BootReserve.NONE);
                return new Outcome.Changed(state.with(BootChange.RenewReserve.withNewReserve(state, booted)), boot);
            });
        }
    }

    /** The options of a member name this zone and capacity. Each takes effect if it differs from the option before. */
    record SetRole(NodeId node, String instance, MemberRole role) implements MemberChange {
        public SetRole {
            role = role.leaving(false);
        }

        @Override
        public Outcome apply(ClusterState state) {
            return Members.of(state, node, instance, member -> {
                MemberRole before = member.configured();
                MemberRole changed = new MemberRole(
                        role.zone().equals(before.zone()) ? member.role().zone() : role.zone(),
                        role.capacity() == before.capacity() ? member.role().capacity() : role.capacity(),
                        member.role().leaving());
                return new Outcome.Changed(
                        before.equals(role)
                                ? state
                                : state.with(member.withRole(changed).withConfigured(role)),
                        0);
            });
        }
    }

    /**
     * An operator gives a member another zone or capacity. Whether it leaves stays as it is.
     *
     * @param before the role that it starts from
     */
    record OverrideRole(NodeId node, String instance, MemberRole before, MemberRole wanted) implements MemberChange {
        public OverrideRole {
            before = before.leaving(false);
            wanted = wanted.leaving(false);
        }

        @Override
        public Outcome apply(ClusterState state) {
            return Members.of(
                    state,
                    node,
                    instance,
                    member -> List.of(before, wanted).contains(member.role().leaving(false))
                            ? inRole(state, member, wanted.leaving(member.role().leaving()))
                            : new Outcome.Refused(
                                    Refusal.STALE, "the zone or capacity of " + node + " has just changed; try again"));
        }
    }

    /** The partitions of a member begin to move to others, so that it can leave; or it stays after all. */
    record SetLeaving(NodeId node, String instance, boolean isLeaving) implements MemberChange {
        @Override
        public Outcome apply(ClusterState state) {
            return Members.of(
                    state,
                    node,
                    instance,
                    member -> inRole(state, member, member.role().leaving(isLeaving)));
        }
    }

    /**
     * A member may keep writes for replicas on others from now on, or does not any more.
     *
     * @param after since which version of the state it does, as far as the proposer knows; 0 if it does not. One that
     *     ends it ends nothing that began later
     */
    record SetFallback(NodeId node, String instance, long after, boolean isFallback) implements MemberChange {
        @Override
        public Outcome apply(ClusterState state) {
            return Members.of(state, node, instance, member -> {
                boolean isDone = isFallback ? member.fallback() > after : !member.isFallback();
                if (isDone) {
                    return new Outcome.Changed(state, 0);
                }
                return isFallback || member.fallback() == after
                        ? new Outcome.Changed(state.with(member.withFallback(isFallback ? state.version() + 1 : 0)), 0)
                        : new Outcome.Refused(
                                Refusal.STALE,
                                node + " keeps writes for others since version " + member.fallback()
                                        + " of the state, not since " + after);
            });
        }
    }

    private static Outcome inRole(ClusterState state, RegisteredMember member, MemberRole role) {
        return new Outcome.Changed(member.role().equals(role) ? state : state.with(member.withRole(role)), 0);
    }

    /**
     * A member goes on its own wish, for ever.
     *
     * @param isForced whether also when partitions are left without a majority of their replicas
     */
    record Leave(NodeId node, String instance, boolean isForced) implements MemberChange {
        /** Unless acknowledged writes could be lost. */
        public Leave(NodeId node, String instance) {
            this(node, instance, false);
        }

        @Override
        public Outcome apply(ClusterState state) {
            return gone(state, node, instance, DepartedMember.How.LEFT, isForced);
        }
    }

    /**
     * A member that will not come back is taken out, for ever.
     *
     * @param isForced whether also when partitions are left without a majority of their replicas
     */
    record Remove(NodeId node, String instance, boolean isForced) implements MemberChange {
        /** Unless acknowledged writes could be lost. */
        public Remove(NodeId node, String instance) {
            this(node, instance, false);
        }

        @Override
        public Outcome apply(ClusterState state) {
            return gone(state, node, instance, DepartedMember.How.REMOVED, isForced);
        }
    }

    private static Outcome gone(
            ClusterState state, NodeId node, String instance, DepartedMember.How how, boolean isForced) {
        if (state.departure(node, instance).isPresent()) {
            return new Outcome.Changed(state, 0);
        }
        return Members.of(state, node, instance, member -> {
            if (state.members().size() == 1) {
                return new Outcome.Refused(Refusal.LAST, node + " is the last member of the cluster");
            }
            int lost = isForced ? 0 : state.withoutMajorityAfter(member, other -> true);
            return lost == 0
                    ? new Outcome.Changed(state.without(member, how), 0)
                    : new Outcome.Refused(
                            Refusal.UNFIT,
                            "without " + node + ", " + lost + " partitions would have no majority of their replicas, "
                                    + "and acknowledged writes could be lost. A node that lost its disk or machine is "
                                    + "restarted under its name with an empty data folder. To continue with the "
                                    + "replicas that are left, " + FORCE);
        });
    }
}
