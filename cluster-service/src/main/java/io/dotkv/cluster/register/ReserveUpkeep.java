package io.dotkv.cluster.register;

import io.dotkv.cluster.api.ProposalOutcome;
import io.dotkv.cluster.api.paxos.AcceptorStart;
import io.dotkv.cluster.api.state.BootChange;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.membership.Now;
import io.dotkv.cluster.register.boot.Keeper;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks the register for new reserves of boots: for this member when its own is outdated, and for those that it keeps
 * when its disk was restored from a copy. One thread.
 */
final class ReserveUpkeep {
    private static final long LOOK_NANOS = 500_000_000;

    private final LocalRegister register;
    private final PendingProposals proposals;
    private final Keeper keeper;
    private final Retry reading = new Retry();
    private final Retry renewing = new Retry();
    private @Nullable AcceptorStart readingIn;

    ReserveUpkeep(LocalRegister register, PendingProposals proposals, Keeper keeper) {
        this.register = register;
        this.proposals = proposals;
        this.keeper = keeper;
    }

    List<RegisterEffect> tick(RegisteredMember self, ClusterState state, Now now) {
        if (!state.regions().isOn() || !renewing.isDue(now) || !reading.isDue(now)) {
            return List.of();
        }
        AcceptorStart start = register.acceptorRecord().start();
        if (keeper.isInDoubt(start)) {
            readingIn = start;
            return reading.propose(proposals, new StateChange.Nothing(), now);
        }
        renewing.pauseUntil(now.nanos() + LOOK_NANOS);
        Optional<RegisteredMember> due = BootChange.RenewReserve.isDue(state, self)
                ? Optional.of(self)
                : keeper.distrusted(state).stream().findFirst();
        return due.map(member -> renewing.propose(
                        proposals,
                        new BootChange.RenewReserve(
                                member.node(),
                                member.instance(),
                                member.reserve().version()),
                        now))
                .orElse(List.of());
    }

    /** Whether a proposal that was decided is one of these. */
    boolean ends(RegisterEffect.Decided decided) {
        if (!reading.ends(decided.id())) {
            return renewing.ends(decided.id());
        }
        // The state to which a change was applied is learned before its outcome.
        if (decided.outcome() instanceof ProposalOutcome.Changed && readingIn != null) {
            keeper.hasRead(register.version(), readingIn);
        }
        return true;
    }
}
