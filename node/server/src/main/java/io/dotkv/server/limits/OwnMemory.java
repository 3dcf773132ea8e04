package io.dotkv.server.limits;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The memory of this process. Returns unused memory to the system. */
public final class OwnMemory {
    private static final Logger LOG = LoggerFactory.getLogger(OwnMemory.class);
    private static final String BY_SCRIPT = "dotkv.memoryMib";
    private static final long UNKNOWN = 1L << 40;

    /** Less than this is not worth a collection. */
    private static final long WORTH_BYTES = 32L << 20;

    private long collectionsBefore;
    private long collectedBytes;

    /** The memory of the container, or without one of the machine. */
    public static long total() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : UNKNOWN;
    }

    /** What a node takes when nobody says how much: the start script has made the heap for it. */
    public static long usual() {
        long mib = Long.getLong(BY_SCRIPT, 0);
        return mib > 0 ? mib << 20 : Math.min(MemoryPlan.DEFAULT_LIMIT, total() / 4);
    }

    /** Called now and then: has the heap collected and shrunk when that is worth its pause. */
    public void giveBack() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        MemoryUsage heap = memory.getHeapMemoryUsage();
        if (isWorthCollecting(heap, collectedBytes, collections() == collectionsBefore)) {
            memory.gc();
            collectedBytes = memory.getHeapMemoryUsage().getCommitted();
            LOG.debug("the heap was collected, and went from {} to {} bytes", heap.getCommitted(), collectedBytes);
        }
        collectionsBefore = collections();
    }

    /**
     * The serial collector leaves old garbage alone until the heap has its largest size. So a busy node is collected
     * when its heap has grown by a quarter.
     *
     * @param collectedBytes the size of the heap after the last such collection
     * @param isIdle whether nothing has filled the heap lately
     */
    static boolean isWorthCollecting(MemoryUsage heap, long collectedBytes, boolean isIdle) {
        long toleratedBytes = isIdle ? 0 : Math.max(heap.getInit(), collectedBytes) * 5 / 4;
        return heap.getCommitted() > Math.max(toleratedBytes, heap.getInit() + WORTH_BYTES);
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(collector -> Math.max(0, collector.getCollectionCount()))
                .sum();
    }
}
