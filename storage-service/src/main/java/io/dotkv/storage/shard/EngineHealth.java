package io.dotkv.storage.shard;

import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether an engine accepts writes. An engine that has failed once, at whatever shard or sync, is not written again:
 * what it has on the disk is known only after it was opened anew.
 *
 * <p>Writes of clients are also to be shed while the engine has been seen stalled for a while. A short stall is what
 * queues are for; in a long one they would fill with requests that end at their deadlines, however much is shed then.
 *
 * <p>Any thread; one of them looks.
 */
public final class EngineHealth {
    /** How often somebody is to look whether the engine is stalled. */
    public static final long LOOK_NANOS = 250_000_000L;

    private static final long PATIENCE_NANOS = 500_000_000L;
    private static final long NOT_STALLED = Long.MIN_VALUE;
    private static final Logger LOG = LoggerFactory.getLogger(EngineHealth.class);

    private final Engine engine;
    private final Consumer<Throwable> fatal;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private long stalledSinceNanos = NOT_STALLED;
    private volatile boolean shedsWrites;

    /** @param fatal is told of the first failure, once */
    public EngineHealth(Engine engine, Consumer<Throwable> fatal) {
        this.engine = engine;
        this.fatal = fatal;
    }

    /** Why the engine is out of use, or null while it works. */
    public @Nullable String failure() {
        return failure.get();
    }

    /** Looks whether the engine is stalled, or has failed beside the shards. */
    public void look(long nowNanos) {
        if (engine.hasFailed()) {
            // The engine refuses the sync with the cause.
            var _ = sync();
        }
        boolean stalled = engine.isStalled();
        if (!stalled || stalledSinceNanos == NOT_STALLED) {
            stalledSinceNanos = stalled ? nowNanos : NOT_STALLED;
        }
        shedsWrites = stalled && nowNanos - stalledSinceNanos >= PATIENCE_NANOS;
    }

    /** Whether a write that comes now is to be shed. */
    public boolean shedsWrites() {
        return shedsWrites;
    }

    /** Makes durable what was written, unless the engine has failed; whether it is durable. */
    public boolean sync() {
        if (failure() != null) {
            return false;
        }
        try {
            engine.sync();
            return true;
        } catch (EngineException e) {
            fail(e);
            return false;
        }
    }

    /** The engine has failed. */
    public void fail(EngineException e) {
        if (failure.compareAndSet(null, String.valueOf(e.getMessage()))) {
            if (e instanceof DamagedDataException) {
                LOG.error(
                        "The storage cannot run on corrupt files; exiting: {}. Restart the node to "
                                + "rebuild its files and fetch the missing data from other nodes.",
                        e.getMessage());
            } else {
                LOG.error("The storage failed and takes no more writes: {}", e.getMessage(), e);
            }
            fatal.accept(e);
        }
    }
}
