package io.dotkv.replication.feed;

import io.dotkv.replication.api.Watch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The heap that the watches of a node hold beside their answers. A new watch without room is refused. Watches that are
 * behind need more for their positions, and if that exceeds the limit, the largest are ended.
 *
 * <p>Any thread.
 */
final class WatchMemory {
    /** So many watches are taken whatever they hold. */
    static final int LEAST_WATCHES = 512;
    /** With the bytes for 256 partitions, a little more than an idle watch and its gRPC call hold. */
    private static final int WATCH_BYTES = 3_400;
    /** A position with the events of three writers. */
    private static final int POSITION_BYTES = 256;

    private final long maxBytes;
    private final AtomicLong heldBytes = new AtomicLong();
    private int watches;

    WatchMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Null if there is no room. */
    synchronized @Nullable Part admit(Watch watch, int partitions, int positions) {
        // A member also keeps the committed positions of its group.
        long partitionBytes = Integer.BYTES + (watch.start() instanceof Watch.InGroup ? POSITION_BYTES : 0L);
        Part part = new Part(WATCH_BYTES + 2L * watch.filter().prefix().length() + partitions * partitionBytes);
        watches++;
        part.hold(positions);
        // The rest is left for watches that fall behind.
        if (exceeds(maxBytes - maxBytes / 16)) {
            part.close();
            return null;
        }
        return part;
    }

    long heldBytes() {
        return heldBytes.get();
    }

    synchronized int watches() {
        return watches;
    }

    private synchronized boolean exceeds(long bytes) {
        return heldBytes.get() > bytes && watches > LEAST_WATCHES;
    }

    /** On the scheduler of the watches. */
    void shed(Collection<Feed> feeds) {
        if (exceeds(maxBytes)) {
            List<Feed> bySize = new ArrayList<>(feeds);
            bySize.sort(Comparator.comparingLong(Feed::heldBytes));
            while (exceeds(maxBytes) && !bySize.isEmpty()) {
                bySize.removeLast().shed();
            }
        }
    }

    /** What one watch holds. */
    final class Part {
        private final long fixedBytes;
        private long bytes;
        private boolean isClosed;

        private Part(long fixedBytes) {
            this.fixedBytes = fixedBytes;
        }

        long bytes() {
            return bytes;
        }

        void hold(int positions) {
            synchronized (WatchMemory.this) {
                if (!isClosed) {
                    heldBytes.addAndGet(-bytes);
                    bytes = fixedBytes + (long) positions * POSITION_BYTES;
                    heldBytes.addAndGet(bytes);
                }
            }
        }

        /** Called once. */
        void close() {
            synchronized (WatchMemory.this) {
                isClosed = true;
                heldBytes.addAndGet(-bytes);
                watches--;
            }
        }
    }
}
