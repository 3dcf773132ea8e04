package io.dotkv.cluster.local;

import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.bootstrap.Bootstrap;
import io.dotkv.cluster.membership.MemberTable;
import io.dotkv.cluster.membership.Now;
import io.dotkv.cluster.register.RegisterNode;
import io.dotkv.cluster.register.boot.KeptGrants;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares the state of a node with what is on its disk, to determine what must be saved. What this node answers for
 * (its own record, promises and formation, the chosen value, the acceptor's record, the boots given to others) is
 * compared with what was saved last, so nothing of it can be missed; what only helps to find others again is saved once
 * for the changes of a second, since it costs as much as the table is long. One thread.
 */
final class SavedState {
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final MemberTable table;
    private final Bootstrap bootstrap;
    private final RegisterNode register;
    private DurableState own;
    private List<Member> savedOthers;
    private Optional<Accepted> agreed;
    private AcceptorRecord acceptor;
    private KeptGrants grants;
    private boolean isOutdated;
    private boolean isOutdatedInOthers;
    private long nextNanos;

    /**
     * @param agreed the agreement that is on disk, or follows from what is
     * @param acceptor the record that is on disk
     */
    SavedState(
            MemberTable table,
            Bootstrap bootstrap,
            RegisterNode register,
            Optional<Accepted> agreed,
            AcceptorRecord acceptor) {
        this.table = table;
        this.bootstrap = bootstrap;
        this.register = register;
        this.own = state(List.of());
        this.savedOthers = others();
        this.agreed = agreed;
        this.acceptor = acceptor;
        this.grants = register.grants();
    }

    /** The members have changed in what this node answers for. */
    void outdated() {
        isOutdated = true;
    }

    /** The members have changed in what is worth knowing at the next start. */
    void outdatedInOthers() {
        isOutdatedInOthers = true;
    }

    /** What to save now; it is taken for done. */
    List<ClusterEffect> due(Now now) {
        List<ClusterEffect> saves = new ArrayList<>();
        DurableState newest = state(List.of());
        if (isOutdated || !newest.equals(own) || (isOutdatedInOthers && now.nanos() >= nextNanos)) {
            isOutdated = false;
            isOutdatedInOthers = false;
            nextNanos = now.nanos() + PAUSE_NANOS;
            own = newest;
            List<Member> others = others();
            SavedFormats known = SavedFormats.of(others);
            if (!known.equals(SavedFormats.of(savedOthers))) {
                saves.add(new ClusterEffect.SaveFormats(known));
            }
            savedOthers = others;
            saves.add(new ClusterEffect.Save(state(others)));
        }
        if (!register.chosen().equals(agreed)) {
            agreed = register.chosen();
            agreed.ifPresent(value -> saves.add(new ClusterEffect.SaveAgreed(value)));
        }
        if (!register.acceptorRecord().equals(acceptor)) {
            acceptor = register.acceptorRecord();
            saves.add(new ClusterEffect.SaveAcceptor(acceptor));
        }
        if (!register.grants().equals(grants)) {
            grants = register.grants();
            saves.add(new ClusterEffect.SaveGrants(grants));
        }
        return saves;
    }

    private DurableState state(List<Member> others) {
        Member self = table.own();
        return new DurableState(
                self.instance(), self.incarnation(), self.boot(), bootstrap.formation(), bootstrap.promises(), others);
    }

    private List<Member> others() {
        return table.all().stream()
                .filter(member -> !member.equals(table.own()))
                .toList();
    }
}
