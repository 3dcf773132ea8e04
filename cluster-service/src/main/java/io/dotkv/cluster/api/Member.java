package io.dotkv.cluster.api;

import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * What a node knows about one member. Two records of a member can be merged: the higher incarnation wins, and at equal
 * incarnations the worse health wins. The result has the higher boot number, and the highest format that is known for
 * the winning incarnation. If both records report the same suspicion, the result has the accusers of both.
 *
 * @param incarnation a version number that only the member itself raises: at each start, and to refute a suspicion
 * @param addresses the addresses of the member's layers
 * @param instance a random id that the member creates with its cluster data, and that tells two nodes of one name apart
 * @param boot the highest known boot number of the member's storage, 0 for none
 * @param noticedBy the name of the node that noticed the last change of health
 * @param reason why the health has changed, as text for operators
 * @param sinceMillis the wall time at the node that holds this record when the health changed, in milliseconds since
 *     1970; never sent
 * @param accusers the nodes that have each found that a suspect does not answer, in order of name. Only the first
 *     {@value #MAX_ACCUSERS} are kept. Empty unless the member is a suspect
 * @param format the version of the messages between nodes that this incarnation understands, or
 *     {@link Feature#UNKNOWN_FORMAT} if the member announces none
 */
public record Member(
        NodeId node,
        long incarnation,
        Health health,
        Addresses addresses,
        String instance,
        int boot,
        String noticedBy,
        String reason,
        long sinceMillis,
        List<NodeId> accusers,
        int format) {
    /**
     * The most accusers that a record keeps. Each accuser after the first shortens the time until the suspect is
     * declared dead. With this many, that time has reached its minimum.
     */
    public static final int MAX_ACCUSERS = 4;

    /** The largest valid incarnation. No node reaches it in practice, and adding one cannot overflow. */
    public static final long MAX_INCARNATION = 1L << 52;

    /** The largest valid boot number. No node reaches it in practice, and counting on from it cannot overflow. */
    public static final int MAX_BOOT = 1 << 30;

    /* Two nodes with one name can have the same incarnation until the conflict is noticed. Comparing their instances
     * gives a merge the same result on every node. */
    private static final Comparator<Member> PRECEDENCE = Comparator.comparingLong(Member::incarnation)
            .thenComparing(Member::health)
            .thenComparing(Member::instance);

    public Member {
        if (incarnation < 0 || incarnation > MAX_INCARNATION) {
            throw new IllegalArgumentException(
                    "the incarnation of " + node + " is 0 to " + MAX_INCARNATION + ", not " + incarnation);
        }
        if (boot < 0 || boot > MAX_BOOT) {
            throw new IllegalArgumentException("the boot number of " + node + " is 0 to " + MAX_BOOT + ", not " + boot);
        }
        accusers = List.copyOf(accusers);
        if (accusers.size() > MAX_ACCUSERS || (health != Health.SUSPECT && !accusers.isEmpty())) {
            throw new IllegalArgumentException(
                    "a suspect has at most " + MAX_ACCUSERS + " accusers, and others have none: " + node);
        }
    }

    /** A record without accusers, of a node of this release. */
    public Member(
            NodeId node,
            long incarnation,
            Health health,
            Addresses addresses,
            String instance,
            int boot,
            String noticedBy,
            String reason,
            long sinceMillis) {
        this(
                node,
                incarnation,
                health,
                addresses,
                instance,
                boot,
                noticedBy,
                reason,
                sinceMillis,
                List.of(),
                Feature.CURRENT_FORMAT);
    }

    /**
     * Merges two records of the same member. The merge is commutative, associative and idempotent, except for
     * {@code noticedBy}, {@code reason} and {@code sinceMillis}. These fields come from the winning record, or from
     * this record on a tie.
     */
    public Member merge(Member other) {
        int order = PRECEDENCE.compare(this, other);
        Member winner = order >= 0 ? this : other;
        Member merged = winner.withBoot(Math.max(boot, other.boot))
                .withFormat(incarnation == other.incarnation ? Math.max(format, other.format) : winner.format);
        return order != 0 || accusers.equals(other.accusers)
                ? merged
                : merged.with(merged.boot, merged.sinceMillis, allAccusers(other), merged.format);
    }

    /** Whether this record knows something that the other record of the same member does not. */
    public boolean isNewsTo(Member other) {
        int order = PRECEDENCE.compare(this, other);
        return boot > other.boot
                || order > 0
                || (incarnation == other.incarnation && format > other.format)
                || (order == 0 && !allAccusers(other).equals(other.accusers));
    }

    private List<NodeId> allAccusers(Member other) {
        if (accusers.equals(other.accusers)) {
            return accusers;
        }
        TreeSet<NodeId> all = new TreeSet<>(accusers);
        all.addAll(other.accusers);
        return all.stream().limit(MAX_ACCUSERS).toList();
    }

    private Member with(int newBoot, long newSinceMillis, List<NodeId> newAccusers, int newFormat) {
        return new Member(
                node,
                incarnation,
                health,
                addresses,
                instance,
                newBoot,
                noticedBy,
                reason,
                newSinceMillis,
                newAccusers,
                newFormat);
    }

    private Member inState(long number, Health state, String noticer, String why, List<NodeId> accusing) {
        return new Member(node, number, state, addresses, instance, boot, noticer, why, sinceMillis, accusing, format);
    }

    /** Whether this incarnation runs a release that this build cannot work with. */
    public boolean isTooOld() {
        return format < Feature.OLDEST_FORMAT;
    }

    public Member withFormat(int newFormat) {
        return newFormat == format ? this : with(boot, sinceMillis, accusers, newFormat);
    }

    public Member withBoot(int newBoot) {
        return newBoot == boot ? this : with(newBoot, sinceMillis, accusers, format);
    }

    /** This record with another health. If the new health is {@code SUSPECT}, the noticer is the only accuser. */
    public Member withHealth(Health newHealth, NodeId noticer, String why) {
        List<NodeId> accuser = newHealth == Health.SUSPECT ? List.of(noticer) : List.of();
        return inState(incarnation, newHealth, noticer.name(), why, accuser);
    }

    public Member withIncarnation(long newIncarnation, String why) {
        return inState(newIncarnation, Health.ALIVE, node.name(), why, List.of());
    }

    public Member since(long millis) {
        return millis == sinceMillis ? this : with(boot, millis, accusers, format);
    }

    public boolean isConfirmed() {
        return accusers.size() >= MAX_ACCUSERS;
    }

    /**
     * This record as a suspicion without accusers. A node that believes a member to be live records this when it only
     * hears from others that the member is dead. The member then has time to refute the report, which may stem from the
     * other side of a split of the network that has healed.
     */
    public Member asSuspicion() {
        return inState(incarnation, Health.SUSPECT, noticedBy, reason, List.of());
    }

    public String clusterAddress() {
        return addresses.cluster().orElse("");
    }

    public boolean isLive() {
        return health == Health.ALIVE || health == Health.SUSPECT;
    }
}
