package io.dotkv.replication.grpc.stream;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.AnswerSpace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the bytes of answers that all watches and backups of a node have given to the transport, which keeps them
 * outside of the heap until their clients read. Small answers pass, unless thousands of them are unsent. Any other
 * waits its turn while the limit is reached, so the limit is exceeded by one answer at most. It is refused when the
 * answers that fill the limit have not moved for five seconds.
 *
 * <p>The last quarter is for streams that are newer than the oldest unsent answer. Clients that have stopped reading
 * open none, so a client that is refused and comes again is served.
 *
 * <p>Any thread.
 */
public final class StreamBudget {

    private static final Logger LOG = LoggerFactory.getLogger(StreamBudget.class);
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Room for 512 small answers. Tokens of watches may take twice as much again. */
    static final long BACKLOG_BYTES = 512L * ByteBudget.SMALL_BYTES;
    /** So much passes for each stream, whatever the backlog is. */
    private static final int TINY_BYTES = 512;
    /** Between reviews, a new stream is looked for only behind so many that must wait. */
    private static final int MOST_SKIPPED = 512;

    private final AtomicLong backlogBytes = new AtomicLong();
    private final ByteBudget unsent;
    private final Clock clock;
    private final Scheduler scheduler;

    /** The oldest first, in both. */
    private final SequencedSet<Share> holding = new LinkedHashSet<>();

    private final Map<Share, Wish> waiting = new LinkedHashMap<>();
    private long warnedNanos;
    private boolean isReviewDue;

    private record Wish(long bytes, CompletableFuture<Boolean> answer) {}

    public StreamBudget(long maxBytes, Clock clock, Scheduler scheduler) {
        this.unsent = new ByteBudget(maxBytes);
        this.clock = clock;
        this.scheduler = scheduler;
        this.warnedNanos = clock.monotonicNanos() - WARNING_NANOS;
    }

    /** The bytes of large answers that have not gone out. */
    public synchronized long heldBytes() {
        return unsent.heldBytes();
    }

    Scheduler scheduler() {
        return scheduler;
    }

    /** The part of one stream. */
    final class Share implements AnswerSpace {
        private final long openedNanos = clock.monotonicNanos();
        private long bytes;
        private long grantedNanos;
        private boolean isClosed;
        private long unreservedBytes;

        @Override
        public Backlog backlog() {
            long all = backlogBytes.get();
            return all < BACKLOG_BYTES ? Backlog.LOW : all < 3 * BACKLOG_BYTES ? Backlog.HIGH : Backlog.FULL;
        }

        /** Sets the size of the answer that the transport has. What is not reserved of it adds to the backlog. */
        void sending(long answerBytes) {
            synchronized (StreamBudget.this) {
                long unreserved = isClosed ? 0 : Math.max(0, answerBytes - Math.max(bytes, TINY_BYTES));
                backlogBytes.addAndGet(unreserved - unreservedBytes);
                unreservedBytes = unreserved;
            }
        }

        @Override
        public CompletableFuture<Boolean> reserve(long wanted) {
            Wish wish = new Wish(wanted, new CompletableFuture<>());
            synchronized (StreamBudget.this) {
                if (isClosed
                        || wanted <= Math.max(bytes, backlog() == Backlog.LOW ? ByteBudget.SMALL_BYTES : TINY_BYTES)) {
                    return CompletableFuture.completedFuture(!isClosed);
                }
                giveBack();
                waiting.put(this, wish);
            }
            serve();
            return wish.answer;
        }

        @Override
        public void release() {
            if (giveBack()) {
                serve();
            }
        }

        /** The transport has nothing of the stream any more. */
        void close() {
            Wish wish;
            synchronized (StreamBudget.this) {
                isClosed = true;
                sending(0);
                wish = waiting.remove(this);
            }
            release();
            if (wish != null) {
                wish.answer.complete(false);
            }
        }

        private boolean giveBack() {
            synchronized (StreamBudget.this) {
                unsent.release(bytes);
                bytes = 0;
                return holding.remove(this);
            }
        }
    }

    /** Answers the wishes that can be answered, outside of the lock. */
    private void serve() {
        decide(MOST_SKIPPED).forEach(Runnable::run);
    }

    private synchronized List<Runnable> decide(int mostSkipped) {
        long nowNanos = clock.monotonicNanos();
        long stuckBytes = holding.stream()
                .takeWhile(share -> nowNanos - share.grantedNanos >= STUCK_NANOS)
                .mapToLong(share -> share.bytes)
                .sum();
        List<Runnable> answers = new ArrayList<>();
        int skipped = 0;
        for (var each = waiting.entrySet().iterator(); each.hasNext() && skipped < mostSkipped; ) {
            Map.Entry<Share, Wish> next = each.next();
            Share share = next.getKey();
            Wish wish = next.getValue();
            long limit = limitOf(share);
            boolean isGranted = unsent.heldBytes() < limit;
            if (isGranted) {
                share.bytes = wish.bytes;
                share.grantedNanos = nowNanos;
                unsent.add(wish.bytes);
                holding.add(share);
            } else if (stuckBytes >= limit) {
                warn(nowNanos);
            } else {
                skipped++;
                continue;
            }
            each.remove();
            answers.add(() -> wish.answer.complete(isGranted));
        }
        if (!waiting.isEmpty() && !isReviewDue) {
            isReviewDue = true;
            scheduler.schedule(this::review, REVIEW_NANOS);
        }
        return answers;
    }

    private long limitOf(Share share) {
        boolean isNew = !holding.isEmpty() && share.openedNanos - holding.getFirst().grantedNanos > 0;
        long maxBytes = unsent.maxBytes();
        return isNew ? maxBytes : maxBytes - maxBytes / 4;
    }

    private void review() {
        synchronized (this) {
            isReviewDue = false;
        }
        decide(Integer.MAX_VALUE).forEach(Runnable::run);
    }

    private void warn(long nowNanos) {
        if (nowNanos - warnedNanos >= WARNING_NANOS) {
            warnedNanos = nowNanos;
            LOG.warn(
                    "Watches and backups with large answers are ended: the clients of {} streams have not read {} MiB. "
                            + "Find these clients, or raise --memory-mib.",
                    holding.size(),
                    unsent.heldBytes() >> 20);
        }
    }
}
