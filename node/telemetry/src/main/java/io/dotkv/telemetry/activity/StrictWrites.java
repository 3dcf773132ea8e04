package io.dotkv.telemetry.activity;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notes whether a Redis client has written to the strict database although nobody has chosen it. Any thread. */
public final class StrictWrites {
    private static final Logger LOG = LoggerFactory.getLogger(StrictWrites.class);

    private final AtomicBoolean exist = new AtomicBoolean();

    /** The first write is logged. */
    public void wrote(int database) {
        if (!exist.get() && exist.compareAndSet(false, true)) {
            LOG.info("{}", AdviceText.ofStrictWrites(database));
        }
    }

    boolean exist() {
        return exist.get();
    }
}
