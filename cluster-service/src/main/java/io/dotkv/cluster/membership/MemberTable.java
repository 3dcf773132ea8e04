package io.dotkv.cluster.membership;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The newest record of every known node, including this one, ordered by name, with a hash for comparison with other
 * nodes. The size is bounded. Used by one thread. Looking up, changing and hashing one record costs O(log n). The lists
 * of the other live members are built on demand, and cached until a record changes.
 */
public final class MemberTable {
    private final NodeId self;
    private final NavigableMap<NodeId, Member> members = new TreeMap<>();
    private final NavigableMap<NodeId, Member> suspects = new TreeMap<>();
    private final NavigableMap<NodeId, Member> gone = new TreeMap<>();
    private final TableHash hash = new TableHash();
    private @Nullable Agreement agreement;
    private Set<NodeId> kept = Set.of();
    private @Nullable List<Member> liveOthers;
    private @Nullable List<Member> aliveOthers;

    public MemberTable(NodeId self) {
        this.self = self;
    }

    /** The record of one member before and after a change. */
    record Change(Optional<Member> before, Member after) {
        boolean isOfHealth() {
            return before.isEmpty() || before.get().health() != after.health();
        }

        /** Whether the change concerns a field that this node saves on disk. */
        boolean isDurable() {
            return before.isEmpty()
                    || before.get().boot() != after.boot()
                    || before.get().format() != after.format()
                    || !before.get().instance().equals(after.instance())
                    || !before.get().addresses().equals(after.addresses());
        }

        boolean isOfBoot() {
            return before.map(Member::boot).orElse(0) != after.boot();
        }

        /** Whether the peers for gossip, or their addresses, have changed. */
        boolean isOfPeers() {
            return before.isEmpty()
                    || before.get().isLive() != after.isLive()
                    || !before.get().addresses().equals(after.addresses());
        }

        /**
         * Whether operators and other layers see the change. They see every change except that one more node reports a
         * member that is already a suspect.
         */
        boolean isVisible() {
            return before.isEmpty()
                    || isDurable()
                    || isOfHealth()
                    || before.get().incarnation() != after.incarnation();
        }
    }

    /** Replaces the record of a member, without a merge. */
    void put(Member member) {
        Member before = members.put(member.node(), member);
        hash.replace(before, member, kept);
        keepIf(member.health() == Health.SUSPECT, member, suspects);
        keepIf(!member.isLive(), member, gone);
        liveOthers = null;
        aliveOthers = null;
    }

    private static void keepIf(boolean belongs, Member member, Map<NodeId, Member> some) {
        if (belongs) {
            some.put(member.node(), member);
        } else {
            some.remove(member.node());
        }
    }

    void remove(NodeId node) {
        Member before = members.remove(node);
        hash.replace(before, null, kept);
        suspects.remove(node);
        gone.remove(node);
        liveOthers = null;
        aliveOthers = null;
    }

    /**
     * Sets the nodes that are never forgotten, and that count for the hash even when dead. Other nodes count for the
     * hash only while they are live.
     */
    void keep(Collection<NodeId> nodes) {
        kept = new TreeSet<>(nodes);
        hash.reset();
        members.values().forEach(member -> hash.replace(null, member, kept));
    }

    void learn(Agreement agreed) {
        agreement = agreed;
        keep(agreed.state().members().stream().map(RegisteredMember::node).toList());
    }

    /** The id of the cluster that this node belongs to, or empty while no cluster has formed. */
    public String clusterId() {
        return agreement == null ? "" : agreement.clusterId();
    }

    /** Whether an agreed state is known, and all its members are known to run a release that this build supports. */
    public boolean isUpgraded() {
        return agreement != null
                && agreement.nodes().stream()
                        .allMatch(node ->
                                get(node).filter(member -> !member.isTooOld()).isPresent());
    }

    /** The members of the agreed state that are known to run a release which is too old for this build. */
    public List<NodeId> tooOld() {
        return agreement == null
                ? List.of()
                : agreement.nodes().stream().filter(this::isTooOld).toList();
    }

    public long agreedVersion() {
        return agreement == null ? 0 : agreement.state().version();
    }

    /** A hash of the records and the cluster id, by which two nodes compare what they know; never 0. */
    public long stateHash() {
        long state = hash() + clusterId().hashCode();
        return state == 0 ? 1 : state;
    }

    /** The entry of the agreed state that says that this member, with this data folder, has left or was removed. */
    public Optional<DepartedMember> departure(Member member) {
        return agreement == null ? Optional.empty() : agreement.state().departure(member.node(), member.instance());
    }

    /**
     * Whether the named node belonged to a region that the operator has declared lost, with
     * {@code dotkv cluster give-up}. All members refuse to talk to such a node, so its reports that they are dead must
     * be ignored.
     */
    boolean isGivenUp(String name) {
        return state().filter(state -> !state.regions().givenUp().isEmpty()
                        && state.members().stream()
                                .noneMatch(member -> member.node().name().equals(name))
                        && state.departures().stream()
                                .anyMatch(gone -> gone.node().name().equals(name)
                                        && state.regions().isGivenUp(gone.number())))
                .isPresent();
    }

    Optional<ClusterState> state() {
        return Optional.ofNullable(agreement).map(Agreement::state);
    }

    boolean isKept(NodeId node) {
        return kept.contains(node);
    }

    /**
     * Merges a record into the table. Empty if the record adds nothing, or if there is no room for one more member.
     *
     * @param witnessed whether this node has itself observed what the record says. If not, the reported death of a
     *     member that is believed to be live may count only as a suspicion, which the member has time to refute.
     *     Otherwise the two halves of a divided network would, when they meet again, spread the deaths that each has
     *     declared of the other
     */
    Optional<Change> merge(Member heard, boolean witnessed, Now now) {
        Optional<Member> before = get(heard.node());
        if (before.isEmpty() && members.size() >= ClusterPeer.Knowledge.MAX_MEMBERS) {
            return Optional.empty();
        }
        Member news = before.isPresent() && !witnessed ? believable(heard, before.get()) : heard;
        if (before.isPresent() && !news.isNewsTo(before.get())) {
            return Optional.empty();
        }
        Member merged = before.map(known -> known.merge(news)).orElse(news);
        boolean sameHealth = before.isPresent() && before.get().health() == merged.health();
        Member after = merged.since(sameHealth ? before.get().sinceMillis() : now.wallMillis());
        put(after);
        return Optional.of(new Change(before, after));
    }

    private Member believable(Member heard, Member known) {
        boolean isOlder = heard.incarnation() < known.incarnation();
        boolean isLegal = isOlder
                || !known.isLive()
                || (known.health().mayBecome(heard.health(), heard.incarnation() > known.incarnation())
                        && !isFarVerdict(heard));
        return heard.health() == Health.DEAD && !isLegal ? heard.asSuspicion() : heard;
    }

    /** Whether a node of another region has declared a member of this region dead, as happens in a cut. */
    private boolean isFarVerdict(Member heard) {
        if (heard.health() != Health.DEAD
                || agreement == null
                || !agreement.state().regions().isOn()) {
            return false;
        }
        Regions regions = agreement.state().regions();
        Map<String, String> byName = agreement.state().members().stream()
                .collect(Collectors.toMap(member -> member.node().name(), member -> regions.of(member.number())));
        String own = byName.getOrDefault(self.name(), "");
        return own.equals(byName.get(heard.node().name())) && !own.equals(byName.getOrDefault(heard.noticedBy(), own));
    }

    public Optional<Member> get(NodeId node) {
        return Optional.ofNullable(members.get(node));
    }

    public int size() {
        return members.size();
    }

    /** An order-independent hash of the records of live and {@linkplain #keep kept} nodes. */
    long hash() {
        return hash.value();
    }

    public List<Member> all() {
        return List.copyOf(members.values());
    }

    public List<Member> alive() {
        return members.values().stream()
                .filter(member -> member.health() == Health.ALIVE)
                .toList();
    }

    /** Whether a node is known to run a release which is too old for this build. */
    public boolean isTooOld(NodeId node) {
        return get(node).filter(Member::isTooOld).isPresent();
    }

    public Member own() {
        return get(self).orElseThrow();
    }

    List<Member> suspects() {
        return suspects.isEmpty() ? List.of() : List.copyOf(suspects.values());
    }

    /** The members that are dead or have left. */
    public List<Member> gone() {
        return gone.isEmpty() ? List.of() : List.copyOf(gone.values());
    }

    public List<Member> aliveOthers() {
        if (aliveOthers == null) {
            aliveOthers = others(member -> member.health() == Health.ALIVE);
        }
        return aliveOthers;
    }

    /** The other members that are alive or only suspected. */
    public List<Member> liveOthers() {
        if (liveOthers == null) {
            liveOthers = others(Member::isLive);
        }
        return liveOthers;
    }

    private List<Member> others(Predicate<Member> which) {
        return members.values().stream()
                .filter(member -> which.test(member) && !member.node().equals(self))
                .toList();
    }
}
