package io.dotkv.replication.evict;

import com.google.common.base.Suppliers;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.command.CommandRequests;
import io.dotkv.replication.coordinate.RequestAdmission;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheSize;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Victims;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the own storage for victims, and has them deleted. It is idle while no database has a limit or a policy.
 *
 * <p>Steps begin on the scheduler, one at a time. Their requests have an admission of their own, because writers that
 * wait for an eviction may fill that of the clients.
 */
public final class Evictor implements Evictions {
    private static final Logger LOG = LoggerFactory.getLogger(Evictor.class);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_REQUESTS = 8_192;
    private static final long MAX_REQUEST_BYTES = 16 << 20;

    private final RequestPorts port;
    private final Scheduler scheduler;
    private final VictimDeletion deletion;
    private final Touches touches;
    private final CacheSurvey survey;
    private final LongAdder evicted = new LongAdder();
    private volatile Consumer<Key> listener = _ -> {};
    private volatile SortedMap<Integer, Long> sizes = Collections.emptySortedMap();
    private volatile List<CacheSize> sizesElsewhere = List.of();
    private long pauseNanos;
    private boolean isRunning;

    public Evictor(
            Cluster cluster, RequestPorts requests, ReplicationPorts ports, CommandRequests commands, Homes homes) {
        this.port = requests.admittedBy(new RequestAdmission(MAX_REQUESTS, MAX_REQUEST_BYTES), "evictions");
        this.scheduler = ports.scheduler();
        KeyCommands sender = new KeyCommands(commands.through(port), Suppliers.memoize(ports.random()::fork));
        this.deletion = new VictimDeletion(port, sender, new SettingsLease(cluster, port.clock()), key -> {
            evicted.increment();
            listener.accept(key);
        });
        this.touches = new Touches(port, sender);
        this.survey = new CacheSurvey(scheduler, homes, port.clock().monotonicNanos());
    }

    /** The topology may have changed. Called on the scheduler. */
    public void viewed() {
        Topology topology = port.topology().get();
        if (!isRunning
                && topology != null
                && !port.admission().isClosed()
                && topology.all().getFirst().isOwn()) {
            List<CacheRule> rules =
                    CacheRules.of(CacheRules.settingsOf(topology).value());
            // The storage reports sizes until it has been told that there are no rules.
            isRunning = !rules.isEmpty() || !sizes.isEmpty();
            if (isRunning) {
                step(topology, rules);
            } else {
                survey.forget();
            }
        }
    }

    private void step(Topology topology, List<CacheRule> rules) {
        Requests.ChooseVictims request =
                survey.request(topology, rules, port.clock().monotonicNanos());
        sizesElsewhere = request.others();
        var _ = topology.all()
                .getFirst()
                .storage()
                .call(request)
                .thenCompose(outcome -> {
                    if (!(outcome instanceof Outcome.Done<Victims>(Victims victims))) {
                        return CompletableFuture.completedFuture(false);
                    }
                    sizes = victims.sizes();
                    if (victims.isBusy()) {
                        survey.busy();
                    }
                    return deletion.delete(victims.keys(), topology).thenApply(_ -> victims.isBusy());
                })
                .exceptionally(thrown -> {
                    LOG.error("A step of the eviction failed.", thrown);
                    return false;
                })
                .thenAccept(isBusy -> scheduler.schedule(this::next, pauseAfter(isBusy)));
    }

    /** Writers can use up the room of a small cache in a few milliseconds, so the pauses after a round begin short. */
    private long pauseAfter(boolean isBusy) {
        pauseNanos = isBusy ? 0 : Math.clamp(2 * pauseNanos, FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS);
        return pauseNanos;
    }

    private void next() {
        isRunning = false;
        viewed();
    }

    /** A client reads a key without a command. Any thread. */
    public void used(Key key) {
        Topology topology = port.topology().get();
        if (topology != null
                && CacheRules.isCached(CacheRules.settingsOf(topology).value(), key)) {
            touches.add(key);
        }
    }

    /** Begins nothing more. The stage completes when no request is under way. */
    public CompletionStage<Void> drain() {
        return port.admission().close();
    }

    @Override
    public long evictedKeys() {
        return evicted.sum();
    }

    @Override
    public SortedMap<Integer, Long> sizes() {
        return sizes;
    }

    @Override
    public long wholeBytes(int database) {
        return sizes.getOrDefault(database, 0L)
                + sizesElsewhere.stream()
                        .filter(size -> size.rule().database() == database)
                        .mapToLong(CacheSize::bytes)
                        .sum();
    }

    @Override
    public void onEviction(Consumer<Key> told) {
        listener = told;
    }
}
