package io.dotkv.redis.database;

import com.google.common.base.Throwables;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.SettingsChange;
import io.dotkv.cluster.api.state.SettingsRecord;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.Partitioning;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the settings of the Redis databases in the cluster register, and changes them by compare-and-set. The
 * settings say which database has the strict keys, and which databases are caches, with which limit and eviction
 * policy. Once after each start, this class also applies this node's options for the strict database and for caches to
 * the settings. Any thread.
 */
public final class SettingsRegister implements AgreedSettings {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsRegister.class);
    private static final int ATTEMPTS = 50;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Failure NO_CLUSTER =
            new Failure(Failure.Reason.NO_CLUSTER, "Nothing was done: this node has not joined a cluster yet.");
    private static final Failure NOT_AGREED = new Failure(
            Failure.Reason.TOO_FEW_REPLICAS,
            "The nodes have not agreed on the settings of the databases yet, which needs a majority of them.");

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final OptionalInt option;
    private final DeclaredCaches declared;
    private volatile SettingsRecord newest = SettingsRecord.NONE;
    private volatile @Nullable ClusterView view;
    private volatile boolean isOptionTold;
    private volatile @Nullable Partitioning regionalPartitioning;
    private volatile CompletionStage<Void> oldPoliciesEnded = CompletableFuture.completedFuture(null);

    /** @param option the value of this node's {@code --redis-strict-database} */
    public SettingsRegister(Cluster cluster, Scheduler scheduler, OptionalInt option, DeclaredCaches declared) {
        this.cluster = cluster;
        this.scheduler = scheduler;
        this.option = option;
        this.declared = declared;
    }

    /** The databases that this node's options declare as caches. */
    public DeclaredCaches declared() {
        return declared;
    }

    public void start() {
        var _ = cluster.watch(seen -> seen.agreement().ifPresent(agreed -> {
            boolean isFirst = view == null;
            take(agreed.state().settings());
            if (agreed.state().regions().isOn()) {
                regionalPartitioning = new Partitioning(
                        agreed.layout().partitions(), agreed.layout().rules());
            }
            view = seen;
            if (isFirst) {
                scheduler.execute(this::tellOption);
            }
        }));
    }

    private synchronized void take(SettingsRecord agreed) {
        if (agreed.revision() > newest.revision()) {
            int strict = agreed.value().strictDatabase();
            boolean hasMoved = strict != current().strictDatabase();
            if (mayEndPolicy(agreed)) {
                CompletableFuture<Void> ended = new CompletableFuture<>();
                oldPoliciesEnded = ended;
                scheduler.schedule(() -> ended.complete(null), Evictions.LEASE_NANOS);
            }
            newest = agreed;
            if (hasMoved) {
                LOG.info("the strict database of the Redis port is {}", KeyspaceSettings.shown(strict));
                warnOfOutdatedOption();
            }
        }
    }

    /**
     * Whether the next settings may replace an eviction policy. This is assumed if this node has missed a revision of
     * the settings, because that revision may have had any policy.
     */
    private boolean mayEndPolicy(SettingsRecord next) {
        return next.revision() > newest.revision() + 1
                || IntStream.range(0, DatabaseKeys.COUNT).anyMatch(database -> {
                    EvictionPolicy before = current().cache(database).policy();
                    return before != EvictionPolicy.NOEVICTION
                            && before != next.value().cache(database).policy();
                });
    }

    /**
     * Completes when no node can begin an eviction under a policy that the {@link #current} settings have replaced. A
     * node may evict for {@link Evictions#LEASE_NANOS} after it has last checked the settings, so this takes that long.
     */
    public CompletionStage<Void> oldPoliciesEnded() {
        return oldPoliciesEnded;
    }

    @Override
    public @Nullable Partitioning regionalPartitioning() {
        return regionalPartitioning;
    }

    private void warnOfOutdatedOption() {
        int strict = current().strictDatabase();
        if (isOptionTold && option.orElse(strict) != strict) {
            LOG.warn(
                    "--redis-strict-database {} has no effect: the cluster has agreed on {}, and this node follows it. Give all nodes the same option",
                    KeyspaceSettings.shown(option.getAsInt()),
                    KeyspaceSettings.shown(strict));
        }
        if (isOptionTold && declared.names(strict)) {
            LOG.warn("the options for a cache in database {} have no effect, because that is the strict one", strict);
        }
    }

    /**
     * Applies this node's options to the agreed settings. If the register has no settings yet, they are stored even if
     * the options change nothing. A node whose options declare databases as caches always asks the register, because it
     * may have missed a change of the cache settings while it was down.
     */
    private void tellOption() {
        KeyspaceSettings known = current();
        CompletionStage<Result<KeyspaceSettings>> told =
                newest.revision() > 0 && withOption(known).equals(known) && declared.equals(DeclaredCaches.NONE)
                        ? Result.done(known)
                        : update(before -> declared.applyTo(withOption(before)), 1);
        var _ = told.thenAccept(result -> {
            isOptionTold = result instanceof Result.Done;
            warnOfOutdatedOption();
            if (!isOptionTold) {
                scheduler.schedule(this::tellOption, PAUSE_NANOS);
            }
        });
    }

    /**
     * The settings after this node's option for the strict database is applied. A node that is still joining has no
     * node number, so -1 stands in for it. Such a node never proposes the result to the register.
     */
    private KeyspaceSettings withOption(KeyspaceSettings before) {
        ClusterView known = Objects.requireNonNull(view);
        Agreement agreed = known.agreement().orElseThrow();
        return before.afterStart(
                agreed.numberOf(known.self()).orElse(-1), option, agreed.state().numbers()::get);
    }

    @Override
    public KeyspaceSettings current() {
        return newest.value();
    }

    @Override
    public boolean isMoving() {
        return !isOptionTold
                && view != null
                && withOption(current()).strictDatabase() != current().strictDatabase();
    }

    /** Whether this node knows which database is the strict one. Until then, it must not report that it serves. */
    public boolean isReady() {
        return isKnown() && !isMoving();
    }

    /**
     * Whether this node knows the agreed settings. A node with an empty data folder begins with the cluster's first
     * state, which has neither the settings nor this node's boot.
     */
    private boolean isKnown() {
        ClusterView known = view;
        return known != null && (newest.revision() > 0 || hasOwnBoot(known));
    }

    private static boolean hasOwnBoot(ClusterView known) {
        return known.agreement()
                .flatMap(agreed -> agreed.state().member(known.self()))
                .filter(member -> member.boot() > 0)
                .isPresent();
    }

    @Override
    public @Nullable Failure doubtAbout(int database) {
        if (!isKnown()) {
            return NO_CLUSTER;
        } else if (!isMoving() || (database != current().strictDatabase() && database != option.orElse(0))) {
            return null;
        }
        return NOT_AGREED;
    }

    /** Applies a function to the newest settings, and gives the agreed ones. The function may run several times. */
    public CompletionStage<Result<KeyspaceSettings>> update(UnaryOperator<KeyspaceSettings> change) {
        return update(change, ATTEMPTS);
    }

    private CompletionStage<Result<KeyspaceSettings>> update(UnaryOperator<KeyspaceSettings> change, int attempts) {
        ClusterView known = view;
        if (known == null
                || known.agreement().orElseThrow().numberOf(known.self()).isEmpty()) {
            return Result.refused(NO_CLUSTER);
        } else if (!known.tooOld().isEmpty()) {
            return Result.refused(Failure.besideTooOld(known.tooOld()));
        }
        SettingsRecord before = newest;
        KeyspaceSettings after = change.apply(before.value());
        SettingsRecord wanted = before.revision() > 0 && after.equals(before.value())
                ? before
                : new SettingsRecord(before.revision() + 1, after);
        return cluster.agreeOn(known.identity().clusterId(), new SettingsChange(wanted))
                .thenCompose(_ -> {
                    take(wanted);
                    return Result.done(after);
                })
                .exceptionallyCompose(thrown -> attempts > 1 && isStale(thrown)
                        ? CompletableFuture.completedFuture(attempts - 1)
                                .thenComposeAsync(
                                        left -> update(change, left), task -> scheduler.schedule(task, PAUSE_NANOS))
                        : CompletableFuture.completedFuture(new Result.Unknown<>(NOT_AGREED)));
    }

    private static boolean isStale(Throwable thrown) {
        return Throwables.getRootCause(thrown) instanceof NotAgreedException refused
                && refused.refusal().isPresent();
    }
}
