package io.dotkv.cluster.register.boot;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.BootGrants.Grant;
import io.dotkv.cluster.api.paxos.AcceptorStart;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.BootReserve;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegisteredMember;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives boot numbers from the reserves of other members that name this one as a keeper. The numbers that it gives to a
 * member only rise, and each goes to one process. {@link #kept} is saved before an answer is sent.
 *
 * <p>A keeper whose disk is a copy may have forgotten grants. It gives nothing until it has read the register, and then
 * only from reserves that were made later.
 *
 * <p>One thread.
 */
public final class Keeper {
    private final AcceptorId self;
    private KeptGrants kept;

    public Keeper(AcceptorId self, KeptGrants kept) {
        this.self = self;
        this.kept = kept;
    }

    /** What belongs on the disk. */
    public KeptGrants kept() {
        return kept;
    }

    /**
     * Gives the wanted number if it can.
     *
     * @param state the newest that this node knows
     * @param start that of this node's acceptor
     */
    public BootGrants.Answer answer(BootGrants.Request request, ClusterState state, AcceptorStart start) {
        Grant wanted = request.wanted();
        Optional<RegisteredMember> member = state.member(request.member().node())
                .filter(found -> found.asAcceptor().equals(request.member())
                        && isKeeperOf(found.reserve())
                        && found.reserve().version() > kept.trustedAbove()
                        && found.reserve().contains(wanted.boot()));
        if (member.isEmpty() || !request.keeper().equals(self) || isInDoubt(start)) {
            return new BootGrants.Answer(Grant.NONE, Grant.NONE, state.version());
        }
        KeptGrants.Entry entry = kept.of(member.get().number());
        Grant last = entry.last();
        if (wanted.boot() > Math.max(last.boot(), member.get().boot())) {
            entry = new KeptGrants.Entry(entry.member(), wanted, last.life() == wanted.life() ? entry.former() : last);
            store(entry, state);
        }
        return new BootGrants.Answer(entry.last(), entry.former(), state.version());
    }

    private void store(KeptGrants.Entry entry, ClusterState state) {
        Stream<KeptGrants.Entry> others = kept.entries().stream()
                .filter(other -> other.member() != entry.member() && state.hasNumber(other.member()));
        kept = new KeptGrants(
                kept.start(),
                kept.trustedAbove(),
                Stream.concat(others, Stream.of(entry)).toList());
    }

    private boolean isKeeperOf(BootReserve reserve) {
        return reserve.keepers().contains(self);
    }

    /** Whether it has to read the register before it gives any number. */
    public boolean isInDoubt(AcceptorStart start) {
        return kept.isInDoubt(start);
    }

    /** The register had no version above this one when the acceptor began that start. */
    public void hasRead(long version, AcceptorStart start) {
        kept = new KeptGrants(start, version, kept.entries());
    }

    /** The members that need a new reserve, because this keeper may have forgotten grants from their present one. */
    public List<RegisteredMember> distrusted(ClusterState state) {
        return state.members().stream()
                .filter(member ->
                        isKeeperOf(member.reserve()) && member.reserve().version() <= kept.trustedAbove())
                .toList();
    }
}
