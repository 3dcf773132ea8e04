package io.dotkv.redis.port;

import io.dotkv.kernel.ports.Scheduler;
import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop as a scheduler. Its queue takes no lock, and wakes the loop once for all tasks that other threads add.
 */
public record LoopScheduler(EventLoop loop) implements Scheduler {

    private static final Logger LOG = LoggerFactory.getLogger(LoopScheduler.class);

    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("A task is dropped, since the connections have been closed.", stopped);
        }
    }

    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
        Future<?> due = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        return () -> due.cancel(false);
    }
}
