package io.dotkv.replication.local;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster.AgreedBoot;
import io.dotkv.cluster.api.Cluster.BootRequest;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirements;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.ReleasedPartition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the own storage to its node and partitions: when the cluster has formed, after every change of the layout,
 * and when the storage has restarted.
 *
 * <p>With its first assignment the storage serves reads and replicates writes of others. The cluster is then asked for
 * a boot number, by the life that is on the disk by now; with that number the storage coordinates writes, too. The
 * first assignment waits until another member is alive, or for a grace period, since the others may know that the disk
 * is not the newest of this node.
 *
 * <p>In a region that is cut off from the register, the boot comes from the node's keepers. The cluster is then asked
 * again and again to record it, and the storage is told when it has.
 *
 * <p>Each event returns the effects to carry out, in order. One thread at a time.
 */
public final class StorageBootstrap {
    private static final long FIRST_RETRY_NANOS = 100_000_000;
    private static final long LAST_RETRY_NANOS = 5_000_000_000L;

    /** The stream to a storage in another process opens only when the cluster is known, and takes a moment. */
    private static final long LAST_SILENT_RETRY_NANOS = 800_000_000;

    private final long meetGraceNanos;
    private @Nullable ClusterView view;
    private long graceEndsNanos;
    private boolean hasMet;
    private boolean assigning;
    private boolean requestingBoot;
    private long newPlacement;
    private long placement;
    private int newFormat;
    private int format;
    private Retirements newRetirements = Retirements.NONE;
    private Retirements known = Retirements.NONE;
    private @Nullable BootRequest process;
    private @Nullable AgreedBoot boot;
    private boolean hasActor;
    private boolean newIsRecorded = true;
    private boolean isRecorded = true;
    private List<Long> lives = List.of();
    private final Set<ReleasedPartition> handedOver = new LinkedHashSet<>();
    private Set<PartitionId> released = Set.of();
    private boolean isToldOfHandOver = true;
    private long retryNanos = FIRST_RETRY_NANOS;
    private String problem = "";

    StorageBootstrap(long meetGraceNanos) {
        this.meetGraceNanos = meetGraceNanos;
    }

    /** What the shell is to do. */
    sealed interface Effect {
        /** Give the own storage its assignment. */
        record Assign(Assignment assignment) implements Effect {}

        /** Ask the cluster to agree on a boot. */
        record RequestBoot(BootRequest request) implements Effect {}

        /** Call {@link StorageBootstrap#wake} in so many nanoseconds. */
        record WakeIn(long delayNanos) implements Effect {}

        /** The process cannot go on as this node. */
        record Stop(String message) implements Effect {}

        /** Log this for the operator. */
        record Log(String message, boolean isWarning) implements Effect {}
    }

    /** Whether the storage has its assignment. */
    boolean isAssigned() {
        return placement > 0;
    }

    /** Whether the storage has acknowledged this version of the layout, and so has told what it releases under it. */
    boolean isAssignedUnder(long layoutVersion) {
        return placement == layoutVersion;
    }

    /** The boot that the storage has in this process; 0 before it has one that the register has recorded. */
    int boot() {
        return hasActor && boot != null && isRecorded ? boot.number() : 0;
    }

    /** Whether it works as far as it can at present: with a boot, or without one that cannot be agreed on just now. */
    boolean isReady() {
        return isAssigned() && (hasActor || !problem.isEmpty());
    }

    /** The cluster has changed. */
    List<Effect> viewed(ClusterView newer, long nowNanos) {
        if (view == null) {
            graceEndsNanos = nowNanos + meetGraceNanos;
        }
        view = newer;
        return proceed(nowNanos);
    }

    /** A wait is over. */
    List<Effect> wake(long nowNanos) {
        return proceed(nowNanos);
    }

    /** The storage has lost its assignment, since it runs in another process than before. */
    List<Effect> restarted(long nowNanos) {
        placement = 0;
        known = Retirements.NONE;
        process = null;
        boot = null;
        hasActor = false;
        return proceed(nowNanos);
    }

    /** The storage has answered an assignment. */
    List<Effect> assigned(Outcome<AssignmentAck> outcome, long nowNanos) {
        assigning = false;
        return switch (outcome) {
            case Outcome.Done<AssignmentAck>(AssignmentAck ack) -> acknowledged(ack, nowNanos);
            case Outcome.Refused<AssignmentAck>(Refusal refusal)
            when boot == null && refusal.reason() == Refusal.Reason.WRONG_IDENTITY ->
                List.of(new Effect.Stop("The storage belongs to another node: " + refusal.detail() + "."));
            case Outcome.Refused<AssignmentAck>(Refusal refusal)
            when !isAssigned()
                    && refusal.reason() == Refusal.Reason.UNREACHABLE
                    && retryNanos <= LAST_SILENT_RETRY_NANOS -> List.of(pause());
            case Outcome.Refused<AssignmentAck>(Refusal refusal) ->
                retry("The storage rejected its assignment (" + refusal.reason() + ", " + refusal.detail()
                        + "). Other nodes coordinate writes meanwhile");
            case Outcome.Unknown<AssignmentAck>(String reason) ->
                retry("The storage rejected its assignment (" + reason + "). Other nodes coordinate writes meanwhile");
        };
    }

    /** Others have everything of partitions that the storage holds no longer: it is told to delete them. */
    List<Effect> handedOver(List<ReleasedPartition> partitions, long nowNanos) {
        handedOver.addAll(partitions);
        isToldOfHandOver = false;
        return proceed(nowNanos);
    }

    private List<Effect> acknowledged(AssignmentAck ack, long nowNanos) {
        handedOver.retainAll(new LinkedHashSet<>(ack.released()));
        released = ack.released().stream().map(ReleasedPartition::partition).collect(Collectors.toSet());
        placement = newPlacement;
        known = newRetirements;
        format = newFormat;
        isRecorded = newIsRecorded;
        retryNanos = FIRST_RETRY_NANOS;
        boolean hadProblem = !problem.isEmpty();
        problem = "";
        BootRequest present = new BootRequest(ack.life(), ack.storageId(), ack.lastBoot());
        if (process == null || process.life() != present.life()) {
            process = present;
            boot = null;
        }
        lives = ack.lives();
        List<Effect> effects = new ArrayList<>();
        if (ack.actor().isPresent()) {
            hasActor = true;
            if (boot == null && hasRegions()) {
                // The storage has outlived this layer, or its connection. Its boot may still wait for the record.
                boot = new AgreedBoot(ack.actor().get().boot(), ack.life(), false, 0);
                isRecorded = false;
            }
            // Without a problem, the storage logs this itself.
            if (hadProblem) {
                effects.add(new Effect.Log(
                        "The storage of this node runs as actor "
                                + ack.actor().get() + " under layout version " + placement + "; "
                                + ack.notVoting().size() + " of its partitions do not vote yet.",
                        false));
            }
        }
        effects.addAll(proceed(nowNanos));
        return effects;
    }

    /** The cluster has agreed on a boot, for the process that asked for it. */
    List<Effect> booted(BootRequest request, AgreedBoot agreed, long nowNanos) {
        requestingBoot = false;
        if (request.unrecorded() > 0) {
            // The view tells of the record. The number of the answer may be higher than the one in use.
            return List.of(pause());
        }
        List<Effect> effects = new ArrayList<>();
        if (process != null && process.life() == request.life()) {
            boot = agreed;
            if (!agreed.isRecorded()) {
                effects.add(new Effect.Log(
                        "The cluster register does not answer, so this node takes the reserved boot " + agreed.number()
                                + " from its keepers. It coordinates writes, but takes no part in strict keys until the register is back.",
                        true));
            }
        }
        effects.addAll(proceed(nowNanos));
        return effects;
    }

    /** The cluster could not be asked, or did not agree. */
    List<Effect> notBooted(String why) {
        requestingBoot = false;
        if (hasActor && hasRegions()) {
            return List.of(pause());
        }
        return retry("The boot number of this node could not be agreed on: " + why
                + ". It serves reads and replicates writes; it coordinates no writes meanwhile");
    }

    private List<Effect> retry(String message) {
        List<Effect> effects = new ArrayList<>(2);
        if (!message.equals(problem)) {
            effects.add(new Effect.Log(message + "; retrying.", true));
            problem = message;
        }
        effects.add(pause());
        return effects;
    }

    private Effect pause() {
        Effect wake = new Effect.WakeIn(retryNanos);
        // The keepers of a region may come back at any moment.
        retryNanos =
                Math.min(2 * retryNanos, hasRegions() && isAssigned() ? LAST_SILENT_RETRY_NANOS : LAST_RETRY_NANOS);
        return wake;
    }

    private boolean hasRegions() {
        return view != null
                && view.agreement()
                        .filter(agreement -> agreement.state().regions().isOn())
                        .isPresent();
    }

    private List<Effect> proceed(long nowNanos) {
        if (view == null || assigning || view.agreement().isEmpty()) {
            return List.of();
        }
        ClusterView current = view;
        Agreement agreement = view.agreement().get();
        if (!isMember(current, agreement)) {
            return List.of();
        }
        RegisteredMember self = agreement.state().member(current.self()).orElseThrow();
        if (isSuperseded(self) && !isOfFormerProcess(self, agreement.state().retirements())) {
            return List.of(new Effect.Stop("Another process has replaced this one as node " + current.self()
                    + ", with a copy of its data folder. No acknowledged write is lost. Restart this "
                    + "process after the other is stopped, or move its folder away and choose another "
                    + "name."));
        }
        if (!hasActor
                && boot != null
                && (boot.isRecorded()
                        ? self.boot() < boot.number()
                        : agreement.state().version() < boot.version())) {
            // The version that comes with a boot is the floor of ballots, so it must not be from before the boot.
            return List.of();
        }
        Retirements retirements = retirements(agreement, current.self());
        boolean isKnown = isToldOfHandOver
                && isRecorded == isRecorded(self)
                && current.format(format) == format
                && agreement.layout().version() == placement
                && retirements.at(known.version()).equals(known);
        if (isKnown && (hasActor || boot == null)) {
            return (hasActor && isRecorded) || requestingBoot || process == null
                    ? List.of()
                    : requestBoot(process, self);
        }
        hasMet = hasMet
                || agreement.nodes().size() == 1
                || current.members().stream().anyMatch(this::isOtherAlive);
        if (!hasMet && graceEndsNanos - nowNanos > 0) {
            return List.of(new Effect.WakeIn(graceEndsNanos - nowNanos));
        }
        hasMet = true;
        assigning = true;
        newPlacement = agreement.layout().version();
        newRetirements = retirements;
        newFormat = current.format(format);
        newIsRecorded = isRecorded(self);
        isToldOfHandOver = true;
        return List.of(new Effect.Assign(assignment(current.self(), agreement)));
    }

    /**
     * With this life of its data: the number of another life is none of its own, and that one may go and take it along.
     */
    private static boolean isMember(ClusterView view, Agreement agreement) {
        Optional<String> instance = view.member(view.self()).map(Member::instance);
        return instance.isPresent()
                && instance.equals(agreement.state().member(view.self()).map(RegisteredMember::instance));
    }

    /** Whether a process of another life has a boot after this one's. */
    private boolean isSuperseded(RegisteredMember member) {
        return hasActor
                && boot != null
                && process != null
                && member.boot() > boot.number()
                && member.life() != process.life();
    }

    /**
     * Whether the register's boot is for an earlier process of this disk, whose request was decided only after this one
     * had taken a number from its keepers. This process may pass that boot, as it would have if it had started a moment
     * later.
     */
    private boolean isOfFormerProcess(RegisteredMember member, Retirements retirements) {
        int firstUnretired = retirements
                .of(member.number())
                .map(pending -> pending.first().boot())
                .orElse(retirements.floorOf(member.number()));
        return !isRecorded && boot != null && boot.number() >= firstUnretired && lives.contains(member.life());
    }

    /** Whether no boot of this process waits for its record. */
    private boolean isRecorded(RegisteredMember member) {
        return boot == null
                || process == null
                || boot.isRecorded()
                || member.hasRecorded(process.life(), boot.number());
    }

    private List<Effect> requestBoot(BootRequest request, RegisteredMember self) {
        requestingBoot = true;
        BootRequest passing =
                isSuperseded(self) ? new BootRequest(request.life(), request.storageId(), self.boot()) : request;
        return List.of(new Effect.RequestBoot(boot == null ? request : passing.toRecord(boot.number())));
    }

    private boolean isOtherAlive(Member member) {
        return view != null && !member.node().equals(view.self()) && member.health() == Health.ALIVE;
    }

    /** What was agreed on about retired actors, with the ends of the partitions that a node holds or has released. */
    private Retirements retirements(Agreement agreement, NodeId node) {
        int number = agreement.numberOf(node).orElseThrow();
        Retirements told = agreement.state().retirements();
        for (Retirement pending : told.pending().values()) {
            told = told.with(pending.within(pending.ends().keySet().stream()
                    .filter(partition -> released.contains(partition)
                            || agreement.layout().placementOf(partition).isHeldBy(number))
                    .toList()));
        }
        return told;
    }

    private Assignment assignment(NodeId self, Agreement agreement) {
        Layout layout = agreement.layout();
        RegisteredMember member = agreement.state().member(self).orElseThrow();
        BitSet members = agreement.state().numbers();
        return new Assignment(
                agreement.clusterId(),
                self,
                member.number(),
                boot == null ? 0 : boot.number(),
                boot == null ? member.life() : boot.formerLife(),
                layout.version(),
                layout.partitions(),
                layout.heldBy(self).stream()
                        .map(partition -> Holdings.of(partition, member.number(), agreement.state(), members))
                        .toList(),
                List.copyOf(handedOver),
                newRetirements,
                newFormat,
                newIsRecorded,
                layout.ruleState());
    }
}
