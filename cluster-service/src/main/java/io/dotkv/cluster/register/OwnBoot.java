package io.dotkv.cluster.register;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.Cluster.AgreedBoot;
import io.dotkv.cluster.api.Cluster.BootRequest;
import io.dotkv.cluster.api.ProposalOutcome;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.BootChange;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.membership.MemberTable;
import io.dotkv.cluster.membership.Now;
import io.dotkv.cluster.register.boot.GrantRound;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Gets the boot of this node's storage. A member without a reserve gets it from the register. One with a reserve takes
 * the next number from its keepers, and has the register record it. If the keepers give none, the register gives a
 * number above the reserve. If the register does not answer, the number of the keepers is used unrecorded.
 *
 * <p>One thread.
 */
final class OwnBoot {
    /** How long only the keepers are asked. A boot from the register leaves the rest of the reserve unused. */
    private static final long KEEPERS_NANOS = 1_000_000_000;

    /** How long a number of the keepers waits for its record, while the register is believed to have a majority. */
    private static final long RECORD_NANOS = 1_500_000_000;

    private static final long ASK_PAUSE_NANOS = 200_000_000;

    private final LocalRegister register;
    private final PendingProposals proposals;
    private final MemberTable table;
    private final List<Wish> wishes = new ArrayList<>();
    private final Retry booting = new Retry();
    private final Retry recording = new Retry();
    private @Nullable GrantRound round;
    private long roundNanos;
    private long nextAskNanos;
    private @Nullable Taken taken;

    private record Wish(long id, BootRequest request, long deadlineNanos) {}

    /** @param isFormerOfKeepers whether the keepers know a later process of this node than the register does */
    private record Taken(long life, GrantRound.Granted granted, boolean isFormerOfKeepers, long nanos) {}

    OwnBoot(LocalRegister register, PendingProposals proposals, MemberTable table) {
        this.register = register;
        this.proposals = proposals;
        this.table = table;
    }

    /** Wants a boot; what becomes of it is told at the deadline at the latest. */
    void want(long id, BootRequest request, long deadlineNanos) {
        wishes.add(new Wish(id, request, deadlineNanos));
    }

    /** The boot of a process whose wish was just fulfilled with that number. */
    AgreedBoot agreed(RegisteredMember self, BootRequest request, int number) {
        long former = self.life() == request.life() ? self.formerLife() : self.life();
        if (taken != null && taken.life == request.life() && taken.isFormerOfKeepers) {
            former = taken.granted.former().life();
        }
        return self.hasRecorded(request.life(), number)
                ? new AgreedBoot(number, former)
                : new AgreedBoot(number, former, false, register.version());
    }

    /** Why the keepers have given no number, if they were asked. */
    Optional<String> trouble() {
        return Optional.ofNullable(round)
                .filter(asked -> asked.granted().isEmpty())
                .map(GrantRound::trouble);
    }

    /** @param hasMet whether another node has let this one in, or there is none */
    List<RegisterEffect> tick(RegisteredMember self, ClusterState state, boolean hasMet, Now now) {
        List<RegisterEffect> effects = new ArrayList<>();
        wishes.removeIf(wish -> wish.request.life() == self.life()
                && self.boot() >= Math.max(wish.request.unrecorded(), takenBy(wish.request))
                && effects.add(new RegisterEffect.Decided(wish.id, new ProposalOutcome.Changed(self.boot()))));
        if (wishes.isEmpty()) {
            return effects;
        }
        BootRequest request = wishes.getLast().request;
        if (request.unrecorded() > 0) {
            boolean isToPass = request.unrecorded() < self.boot() && self.boot() <= request.above();
            effects.addAll(
                    isToPass ? askRegister(self, request, now) : record(self, request, request.unrecorded(), now));
            return effects;
        }
        // An empty disk cannot tell which numbers it has had.
        boolean hasKeepers = !self.reserve().isNone() && request.above() > 0;
        if (hasKeepers) {
            effects.addAll(askKeepers(self, state, request, hasMet, now));
        }
        if (taken != null && taken.life == request.life()) {
            effects.addAll(use(taken, self, state, request, now));
        } else if (!hasKeepers || areKeepersGivenUp(now)) {
            effects.addAll(askRegister(self, request, now));
        }
        return effects;
    }

    private int takenBy(BootRequest request) {
        return taken != null && taken.life == request.life() ? taken.granted.boot() : 0;
    }

    private int above(BootRequest request) {
        return Math.max(request.above(), table.own().boot());
    }

    private List<RegisterEffect> askKeepers(
            RegisteredMember self, ClusterState state, BootRequest request, boolean hasMet, Now now) {
        if (takenBy(request) > self.boot()) {
            return List.of();
        }
        taken = null;
        if (round == null || !round.isOf(self.reserve(), request.life())) {
            round = new GrantRound(self.reserve(), request.life());
            roundNanos = now.nanos();
            nextAskNanos = now.nanos();
        }
        round.skip(Math.max(self.boot(), above(request)));
        round.granted()
                .ifPresent(granted -> taken =
                        new Taken(request.life(), granted, granted.former().boot() > self.boot(), now.nanos()));
        if (!hasMet || now.nanos() < nextAskNanos) {
            return List.of();
        }
        nextAskNanos = now.nanos() + ASK_PAUSE_NANOS;
        BootGrants.Grant wanted = round.wanted();
        return round.awaited().stream()
                .<RegisterEffect>map(keeper -> new RegisterEffect.AskKeeper(
                        new BootGrants.Request(state.clusterId(), self.asAcceptor(), keeper, wanted, state.version())))
                .toList();
    }

    private boolean areKeepersGivenUp(Now now) {
        return round != null && (round.isExhausted() || now.nanos() - roundNanos >= KEEPERS_NANOS);
    }

    /** A keeper has answered; the next tick goes on. */
    void answered(AcceptorId keeper, BootGrants.Answer answer, Now now) {
        if (round != null) {
            BootGrants.Grant before = round.wanted();
            round.answered(keeper, answer);
            nextAskNanos = before.equals(round.wanted()) ? nextAskNanos : now.nanos();
        }
    }

    private List<RegisterEffect> askRegister(RegisteredMember self, BootRequest request, Now now) {
        if (!booting.isDue(now)) {
            return List.of();
        }
        return booting.propose(
                proposals,
                new MemberChange.Boot(
                        self.node(), self.instance(), self.boot(), request.life(), request.storageId(), above(request)),
                now);
    }

    /* The storage learns the floors of retired actors with its boot, so this node must know what its keepers know. */
    private List<RegisterEffect> use(
            Taken given, RegisteredMember self, ClusterState state, BootRequest request, Now now) {
        int boot = given.granted.boot();
        List<RegisterEffect> effects = new ArrayList<>(record(self, request, boot, now));
        boolean isRegisterThere =
                2 * proposals.proposers().size() > state.acceptors().present().size();
        if ((!isRegisterThere || now.nanos() - given.nanos >= RECORD_NANOS)
                && state.version() >= given.granted.agreed()) {
            wishes.removeIf(wish -> wish.request.equals(request)
                    && effects.add(new RegisterEffect.Decided(wish.id, new ProposalOutcome.Changed(boot))));
        }
        return effects;
    }

    private List<RegisterEffect> record(RegisteredMember self, BootRequest request, int boot, Now now) {
        if (!recording.isDue(now)) {
            return List.of();
        }
        return recording.propose(
                proposals,
                new BootChange.RecordBoot(self.node(), self.instance(), boot, request.life(), request.storageId()),
                now);
    }

    /** Whether a proposal that was decided is one of these. */
    boolean ends(long decided) {
        return booting.ends(decided) || recording.ends(decided);
    }

    /** Gives up the wishes whose deadline has passed. */
    List<RegisterEffect> expire(Now now) {
        List<RegisterEffect> effects = new ArrayList<>();
        wishes.removeIf(wish -> now.nanos() >= wish.deadlineNanos
                && effects.add(new RegisterEffect.Decided(wish.id, new ProposalOutcome.Undecided(true))));
        return effects;
    }
}
