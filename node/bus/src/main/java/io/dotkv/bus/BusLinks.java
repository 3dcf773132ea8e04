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

    private record Place(NodeId node, String address) {}

    private record Linked(BusLink link, long incarnation) {}

    BusLinks(BusPorts ports, LocalListeners local, EventSetting setting) {
        this.ports = ports;
        this.local = local;
        this.setting = setting;
    }

    void follow(List<Member> members) {
        Map<Place, Long> others = new LinkedHashMap<>();
        members.stream()
                .filter(member -> member.isLive() && !member.node().equals(ports.self()))
                .forEach(member -> member.addresses()
                        .replication()
                        .ifPresent(address -> others.put(new Place(member.node(), address), member.incarnation())));
        ports.scheduler().execute(() -> {
            if (!incarnations.keySet().containsAll(others.keySet())) {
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
                .thenCompose(are ->
                        are ? settled().thenCompose(_ -> areAllAnswering()) : CompletableFuture.completedFuture(false));
    }

    private CompletionStage<Boolean> areAllAnswering() {
        return CompletableFuture.supplyAsync(
                () -> links.values().stream().noneMatch(linked -> linked.link.isSilent()), ports.scheduler()::execute);
    }

    CompletionStage<Void> settled() {
        return CompletableFuture.supplyAsync(
                        () -> links.values().stream()
                                .map(linked -> linked.link.settled())
                                .toArray(CompletableFuture<?>[]::new),
                        ports.scheduler()::execute)
                .thenCompose(CompletableFuture::allOf);
    }

    /** Those to the members, whether they have links or not. */
    CompletionStage<List<Channel>> channels() {
        return CompletableFuture.supplyAsync(
                () -> incarnations.keySet().stream()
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
                    : new BusLink(ports, local, setting, () -> ports.channels().apply(place.node, place.address));
            links.put(place, new Linked(link, incarnation));
            link.open();
        }
    }
}
