package io.dotkv.storage.race;

import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.ShardDriver;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Runs a shard on the thread that calls {@link #work}. The shard sleeps until it is woken, so a lost wake-up shows. */
final class ManualDriver implements ShardDriver {
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private @Nullable Shard driven;

    @Override
    public void start(Shard shard) {
        driven = shard;
    }

    @Override
    public void wake() {
        isWoken.set(true);
    }

    @Override
    public void stop() {}

    /** Runs batches until the shard has no work, and returns whether it had been woken. One thread at a time. */
    boolean work() {
        Shard shard = Objects.requireNonNull(driven);
        boolean wasWoken = isWoken.getAndSet(false);
        while (wasWoken && shard.hasWork()) {
            if (shard.compute()) {
                shard.commit();
            }
        }
        return wasWoken;
    }

    /** Lets the shards work in turn until all of them sleep. */
    static void workAll(Iterable<ManualDriver> drivers) {
        for (boolean hasWorked = true; hasWorked; ) {
            hasWorked = false;
            for (ManualDriver driver : drivers) {
                hasWorked |= driver.work();
            }
        }
    }
}
