package io.dotkv.storage.shard;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.ExpiryListener;
import io.dotkv.storage.api.RowListener;
import io.dotkv.storage.replica.Replica;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The background work of a shard for its replicas, in small portions so that no write waits long: it strips residual
 * contexts, retires earlier actors, and removes expired values and metadata that is no longer needed.
 *
 * <p>The shard's thread; {@link #own} from any.
 */
final class ShardMaintenance {
    private static final int STRIP_ROWS = 100;
    private static final int EXPIRY_ROWS = 1000;
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MORE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Clock clock;
    private volatile List<Replica> replicas = List.of();
    private volatile Consumer<Key> onDamage = _ -> {};
    private volatile ExpiryListener onExpiry = ExpiryListener.NONE;
    private volatile RowListener onRows = RowListener.NONE;
    private long dueNanos;
    private int from;

    ShardMaintenance(Clock clock) {
        this.clock = clock;
        this.dueNanos = clock.monotonicNanos() + INTERVAL_NANOS;
    }

    void onDamage(Consumer<Key> listener) {
        onDamage = listener;
    }

    void onExpiry(ExpiryListener listener) {
        onExpiry = listener;
    }

    void onRows(RowListener listener) {
        onRows = listener;
    }

    void own(Collection<Replica> owned) {
        List<Replica> before = replicas;
        replicas = List.copyOf(owned);
        before.stream().filter(replica -> !owned.contains(replica)).forEach(replica -> {
            replica.proposer().waits().endAll();
            replica.commands().latches().endAll();
        });
    }

    /** In how many nanoseconds the next portion is due; 0 or less when it is. */
    long untilDueNanos() {
        return dueNanos - clock.monotonicNanos();
    }

    /** Sets when the next portion is due. */
    void done(boolean more) {
        dueNanos = clock.monotonicNanos() + (more ? MORE_NANOS : INTERVAL_NANOS);
    }

    /** Makes the next portion write all clocks. */
    void checkpoint() {
        replicas.forEach(replica -> replica.maintenance().checkpoint());
    }

    /** What was staged. */
    record Portion(List<Replica> replicas, boolean isMore) {}

    /** Stages a portion. */
    Portion stage() {
        List<Replica> owned = replicas;
        // First, since it needs an empty batch, and a busy replica has rows to strip in each turn.
        owned.forEach(replica -> replica.maintenance().settleDuplicates(clock.wallMillis()));
        int left = STRIP_ROWS;
        for (int turn = 0; turn < owned.size() && left > 0; turn++) {
            left -= owned.get(Math.floorMod(from + turn, owned.size()))
                    .maintenance()
                    .strip(left);
        }
        from++;
        int withGaps = (int) owned.stream().filter(Replica::hasGaps).count();
        for (Replica replica : owned) {
            replica.shareGapMemory(owned.size() / Math.max(1, withGaps));
            replica.maintenance().retire();

            replica.maintenance().holdLog(clock.monotonicNanos());
            replica.maintenance().prune();
            replica.maintenance().forgetOldWrites(clock.monotonicNanos());
            replica.maintainGroups(clock);
            replica.commands().latches().endDue(clock.monotonicNanos());
        }
        boolean hasMoreNotices = tellExpired(owned);
        int unexpired = EXPIRY_ROWS;
        for (int turn = 0; turn < owned.size() && unexpired > 0; turn++) {
            Replica replica = owned.get(Math.floorMod(from + turn, owned.size()));
            if (!replica.isAbandoned()) {
                unexpired -= replica.maintenance().expire(clock.wallMillis(), unexpired, onDamage);
            }
        }
        return new Portion(owned, left <= 0 || unexpired <= 0 || hasMoreNotices);
    }

    /** Returns whether there may be more to tell. */
    private boolean tellExpired(List<Replica> owned) {
        ExpiryListener listener = onExpiry;
        long wallMillis = clock.wallMillis();
        int left = EXPIRY_ROWS;
        for (int turn = 0; turn < owned.size(); turn++) {
            Replica replica = owned.get(Math.floorMod(from + turn, owned.size()));
            replica.proposer().onExpiry(listener);
            boolean isWanted = listener.wants(replica.partition());
            if (replica.isAbandoned() || !(isWanted || onRows.isListening())) {
                replica.expiry().notices().skip(wallMillis);
            } else if (left > 0) {
                left -= replica.expiry()
                        .notices()
                        .tell(wallMillis, left, isWanted ? listener : ExpiryListener.NONE, onRows);
            }
        }
        return left <= 0;
    }
}
