package io.dotkv.bus;

import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.grpc.Channel;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The links to all other live members with the replication layer. There are none until this node has something to tell.
 *
 * <p>Any thread. The links run on the scheduler, which gets one task for any number of changes.
 */
final class BusLinks {

    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BusPorts ports;
    private final LocalListeners local;
    private final EventSetting setting;
    private final Map<Place, Linked> links = new LinkedHashMap<>();
    private Map<Place, Long> incarnations = Map.of();
    private boolean isNeeded;
    private boolean isProbeDue;

    /** What has changed since the last task; null if no task is due. */
    private @Nullable Set<Topic> changed;

    /** A member whose reach changes gets a new link. */
    private record Place(NodeId node, String address, FarMembers.Reach reach) {}

    private record Linked(BusLink link, long incarnation) {}

    BusLinks(BusPorts ports, LocalListeners local, EventSetting setting) {
        this.ports = ports;
        this.local = local;
        this.setting = setting;
    }

    void follow(List<Member> members, FarMembers far) {
        Map<Place, Long> others = new LinkedHashMap<>();
        members.stream()
                .filter(member -> member.isLive() && !member.node().equals(ports.self()))
                .forEach(member -> member.addresses()
                        .replication()
                        .ifPresent(address -> others.put(
                                new Place(
                                        member.node(),
                                        address,
                                        far.reachOf(member.node().name())),
                                member.incarnation())));
        ports.scheduler().execute(() -> {
            if (others.keySet().stream()
                    .anyMatch(place -> place.reach.invalidates() && !incarnations.containsKey(place))) {
                local.lost();
            }
            incarnations = others;
            relink();
        });
    }

    /** Has the others told of these topics, and of the setting. */
    synchronized void tell(Topic... topics) {
        if (changed == null) {
            changed = new LinkedHashSet<>();
            ports.scheduler().execute(this::tellChanged);
        }
        Collections.addAll(changed, topics);
    }

    private synchronized Set<Topic> takeChanged() {
        Set<Topic> taken = Objects.requireNonNull(changed);
        changed = null;
        return taken;
    }

    private void tellChanged() {
        Set<Topic> topics = takeChanged();
        links.values().forEach(linked -> linked.link.tell(topics));
        if (!isNeeded) {
            isNeeded = true;
            relink();
        }
        probeLater();
    }

    /** Without requests, a member that has nothing to invalidate could not be told from one that is cut off. */
    private void probeLater() {
        if (!isProbeDue && local.count(Topic.INVALIDATIONS) > 0) {
            isProbeDue = true;
            var _ = ports.scheduler()
                    .schedule(
                            () -> {
                                isProbeDue = false;
                                tell();
                            },
                            PROBE_NANOS);
        }
    }

    /** A link that falls silent while this waits tells its listeners of the loss first. */
    CompletionStage<Boolean> acknowledged() {
        return areAllAnswering()
                .thenCompose(are -> are
                        ? settled(FarMembers.Reach::invalidates).thenCompose(_ -> areAllAnswering())
                        : CompletableFuture.completedFuture(false));
    }

    private CompletionStage<Boolean> areAllAnswering() {
        return CompletableFuture.supplyAsync(
                () -> linksTo(FarMembers.Reach::invalidates).noneMatch(BusLink::isSilent), ports.scheduler()::execute);
    }

    private Stream<BusLink> linksTo(Predicate<FarMembers.Reach> chosen) {
        return links.values().stream().map(Linked::link).filter(link -> chosen.test(link.reach()));
    }

    CompletionStage<Void> settled() {
        return settled(reach -> !reach.isFar());
    }

    private CompletionStage<Void> settled(Predicate<FarMembers.Reach> awaited) {
        return CompletableFuture.supplyAsync(
                        () -> linksTo(awaited).map(BusLink::settled).toArray(CompletableFuture<?>[]::new),
                        ports.scheduler()::execute)
                .thenCompose(CompletableFuture::allOf);
    }

    /** Those to the members of the own region, whether they have links or not. */
    CompletionStage<List<Channel>> channels() {
        return CompletableFuture.supplyAsync(
                () -> incarnations.keySet().stream()
                        .filter(place -> !place.reach.isFar())
                        .map(place -> ports.channels().apply(place.node, place.address))
                        .toList(),
                ports.scheduler()::execute);
    }

    private void relink() {
        for (Place place : List.copyOf(links.keySet())) {
            if (!incarnations.containsKey(place)) {
                Objects.requireNonNull(links.remove(place)).link.close();
            }
        }
        if (isNeeded) {
            incarnations.forEach(this::link);
        }
    }

    /** A member with a new incarnation may have started again, so the pause of its link ends. */
    private void link(Place place, long incarnation) {
        Linked known = links.get(place);
        if (known == null || known.incarnation != incarnation) {
            BusLink link = known != null
                    ? known.link
                    : new BusLink(
                            ports,
                            local,
                            setting,
                            place.reach,
                            () -> ports.channels().apply(place.node, place.address));
            links.put(place, new Linked(link, incarnation));
            link.open();
        }
    }
}
