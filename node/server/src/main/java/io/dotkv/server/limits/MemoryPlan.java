package io.dotkv.server.limits;

import java.util.Locale;
import java.util.Optional;

/**
 * How a node divides the memory that it may use, in bytes. What is not named is a reserve: for the blocks that scans
 * and compactions hold at a moment, and for what the allocators of the process do not give back at once.
 *
 * <p>Every limit on waiting data is a share that is decided here. Those of the heap add up to more than the whole, so
 * their holders also count in one {@linkplain #poolBytes pool}. Only the caches stand beside it.
 *
 * @param limit all of it
 * @param heap Java's heap, which the start script sets to three eighths; requests, rows and answers in flight share it
 * @param blockCache the engine's blocks, indexes and filters, or its data if that is in memory
 * @param memtables the engine's writes that are not in a file yet
 * @param network buffers of messages that come in or have not gone out; the start script sets an eighth
 */
public record MemoryPlan(long limit, long heap, long blockCache, long memtables, long network) {
    /** What a node takes that nobody says anything else, unless the machine or the container has less. */
    static final long DEFAULT_LIMIT = 1L << 30;

    /** The heap of one connection. With TLS it takes 20 kB in all. */
    public static final long CONNECTION_BYTES = 8 << 10;

    /** Code, classes and threads of the Java machine. */
    private static final long MACHINE = 112L << 20;

    private static final long MIN_BLOCK_CACHE = 8L << 20;
    private static final long MAX_MEMTABLES = 256L << 20;
    private static final long MAX_NETWORK = 1L << 30;
    private static final long MAX_HEAP_BESIDE_DATA = 1L << 30;
    private static final long MAX_MEMTABLES_BESIDE_DATA = 64L << 20;
    private static final long MIN_DATA = 64L << 20;
    private static final long BASE_HEAP = 152L << 20;
    private static final int CONNECTIONS_PER_NETWORK_MIB = 80;
    private static final long HEAP_PER_READER = 46L << 20;
    private static final int LATCH_BYTES = 192;
    private static final int MIN_READERS = 4;
    private static final int MAX_READERS = 64;

    /**
     * A value passes through so many copies at the worst: of several replicas, as a message, as a row, joined and
     * stored.
     */
    private static final int COPIES_OF_VALUE = 24;

    /** Sizes that somebody asked for, in bytes; what is empty is planned. */
    public record Wishes(Optional<Long> limit, Optional<Long> blockCache, Optional<Long> memtables) {}

    /**
     * Divides a limit.
     *
     * @param usual the limit when nobody asked for one
     * @param available what the machine or the container has
     * @param heap what Java was given
     * @param maxValueBytes the largest value
     * @throws IllegalArgumentException when the node could not keep within the limit
     */
    public static MemoryPlan of(Wishes wishes, long usual, long available, long heap, int maxValueBytes) {
        // Whoever gave Java a larger heap than is usual, and said nothing else, means a larger node.
        long limit = wishes.limit.orElse(Math.min(available, Math.max(usual, heap / 3 * 8)));
        checkHeap(limit, heap, maxValueBytes);
        long memtables = wishes.memtables.orElse(Math.min(limit / 12, MAX_MEMTABLES));
        long network = Math.min(limit / 8, MAX_NETWORK);
        long left = limit - limit / 8 - heap - MACHINE - memtables - network;
        long blockCache = wishes.blockCache.orElse(Math.max(left, MIN_BLOCK_CACHE));
        long parts = heap + MACHINE + memtables + network + blockCache;
        if (parts > limit && wishes.limit.isEmpty()) {
            // The same holds for larger parts. An eighth is the reserve.
            limit = Math.min(available, parts + parts / 7);
        }
        if (parts > limit) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "the parts do not fit into %d MiB: heap %d, block cache %d, memtables %d, network %d and the Java machine %d"
                            + " MiB; give the node more with --memory-mib, or make a part smaller",
                    limit >> 20,
                    heap >> 20,
                    blockCache >> 20,
                    memtables >> 20,
                    network >> 20,
                    MACHINE >> 20));
        }
        return new MemoryPlan(limit, heap, blockCache, memtables, network);
    }

    /**
     * Divides a limit for an engine that keeps its data in memory, off the heap. {@link #blockCache} is then for the
     * data. Only the heap that requests need is counted and shared out: whoever made the heap larger meant that for the
     * data.
     *
     * @throws IllegalArgumentException as {@link #of}, which explains the parameters
     */
    public static MemoryPlan ofDataInMemory(
            Optional<Long> wished, long usual, long available, long heap, int maxValueBytes) {
        long limit = wished.orElse(Math.min(available, Math.max(usual, heap / 3 * 8)));
        checkHeap(limit, heap, maxValueBytes);
        long memtables = Math.min(limit / 64, MAX_MEMTABLES_BESIDE_DATA);
        long network = Math.min(limit / 8, MAX_NETWORK);
        long left = limit - limit / 16 - MACHINE - memtables - network;
        long usualHeap = Math.min(limit * 3 / 16, MAX_HEAP_BESIDE_DATA);
        long counted = Math.min(heap, Math.max(leastHeap(maxValueBytes), Math.min(usualHeap, left - heap)));
        if (left - counted < MIN_DATA) {
            throw new IllegalArgumentException("a node of " + (limit >> 20) + " MiB has no room for data: give it "
                    + "--memory-mib " + leastMib(maxValueBytes) + " or more");
        }
        return new MemoryPlan(limit, counted, left - counted, memtables, network);
    }

    private static long leastHeap(int maxValueBytes) {
        return BASE_HEAP + (long) COPIES_OF_VALUE * maxValueBytes;
    }

    private static void checkHeap(long limit, long heap, int maxValueBytes) {
        long leastHeap = leastHeap(maxValueBytes);
        // Java does not count a survivor space, which is less than a thirtieth.
        if (heap + heap / 32 < leastHeap) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "a node of %d MiB has a heap of %d MiB, and with values of up to %d bytes it needs %d MiB: give it"
                            + " --memory-mib %d or more",
                    limit >> 20,
                    heap >> 20,
                    maxValueBytes,
                    leastHeap >> 20,
                    leastMib(maxValueBytes)));
        }
    }

    /** The least memory of a node, in MiB. */
    static long leastMib(int maxValueBytes) {
        long leastHeapMib = (leastHeap(maxValueBytes) + (1 << 20) - 1) >> 20;
        return Math.max(512, (leastHeapMib * 8 + 2) / 3);
    }

    /** Of the heap: all that the {@link io.dotkv.kernel.HeapPool} counts, beyond which large requests wait. */
    public long poolBytes() {
        return heap / 16 * 9;
    }

    /** Of the heap: keys and values of the requests that the node coordinates. */
    public long requestBytes() {
        return heap / 5;
    }

    /** Of the heap: the same for scans. */
    public long scanBytes() {
        return requestBytes() / 2;
    }

    /** Of the heap: the unanswered calls to one storage. */
    public long replicaCallBytes() {
        return heap / 10;
    }

    /** Of the heap: the queues of all shards. The tasks that wait for a slow disk get as much as one queue. */
    public long shardQueueBytes() {
        return heap / 10;
    }

    /**
     * Of the heap: what replicas know of rows without reading them. The ranges of removed elements get as much again,
     * and so do the ends of queues, and the last uses of the keys of caches.
     */
    public long rowSummaryBytes() {
        return heap / 32;
    }

    /** Of the heap: the writes of commands that can still be undone. Those of other homes get as much again. */
    public long uncommittedBytes() {
        return heap / 6;
    }

    /** How many latches fit into a sixteenth of the heap. */
    public long latches() {
        return heap / 16 / LATCH_BYTES;
    }

    /** Of the heap: the largest element of a collection, in whole MiB. A survivor space counts, as for values. */
    public int elementBytes() {
        return (int) Math.min(((heap + heap / 16) / COPIES_OF_VALUE) >> 20, 1 << 10) << 20;
    }

    /** Of the heap: watches, without their answers. */
    public long watchBytes() {
        return heap / 8;
    }

    /** Of the heap: the rows that shards keep decoded. */
    public long hotRowBytes() {
        return heap / 128;
    }

    /** Of the heap: running batches. The large ones are also among the {@link #clientRequestBytes}. */
    public long batchBytes() {
        return heap / 8;
    }

    /** Of the heap: answers of pipelines that wait for their clients. */
    public long waitingAnswerBytes() {
        return heap / 20;
    }

    /** Of the heap: the reads of pipelines that wait for room. */
    public long postponedReadBytes() {
        return heap / 32;
    }

    /** Of the heap: large replies of all protocols, and what commands keep until they reply. */
    public long clientReplyBytes() {
        return heap / 8;
    }

    /** Of the heap: large requests of all protocols, from their announcement to their answer. */
    public long clientRequestBytes() {
        return heap / 8;
    }

    /** Of the heap: the subscriptions of Redis clients of all nodes, and messages that wait for other nodes. */
    public long busBytes() {
        return heap / 12;
    }

    /** Of the heap: messages for subscribers that the threads of their connections have not taken yet. */
    public long inboxBytes() {
        return heap / 64;
    }

    /** Of the heap: the keys that Redis clients track, and their invalidations that wait. */
    public long trackingBytes() {
        return heap / 16;
    }

    /** Of the heap: the keys that Redis clients watch for their transactions, or wait for in large numbers. */
    public long watchedKeyBytes() {
        return heap / 32;
    }

    /** Of the heap: the calls that wait on one stream to a peer. The values of all large requests fit. */
    public long unsentCallBytes() {
        return clientRequestBytes() / 2;
    }

    /** Of the heap: the calls that a storage has taken from one stream, and their replies. */
    public long exchangeBytes() {
        return heap / 32;
    }

    /** Of the network: requests that have arrived in part. */
    public long incomingBytes() {
        return network / 2;
    }

    /** Of the network: the pages of scans that other storages are sending. Their buffers take up to twice as much. */
    public long incomingPageBytes() {
        return network / 8;
    }

    /** Of the network: the wide windows of busy streams of clients, which fill them without a reservation. */
    public long streamWindowBytes() {
        return network / 16;
    }

    /** Of the heap: one text in a request. Converting it can take six times as much. Any value fits twice. */
    public long textBytes() {
        return heap / 12;
    }

    /** Of the network: answers to single calls that have not gone out. */
    public long unsentAnswerBytes() {
        return network / 4;
    }

    /** Of the network: the same for watches and backups. */
    public long unsentStreamBytes() {
        return network / 4;
    }

    /** Of the network: buffers of connections that have not authenticated. */
    public long anonymousBytes() {
        return network / 8;
    }

    /** Of the network: the calls of one user who has no limit of its own. */
    public long userBytes() {
        return network / 8;
    }

    /** Of the reserve: the Lua scripts that are running. */
    public long scriptBytes() {
        return limit / 16;
    }

    /** How many threads read from the disk: one for each processor, if the heap has room for their rows and pages. */
    public int readers(int cores) {
        return Math.clamp(Math.min(cores, heap / HEAP_PER_READER), MIN_READERS, MAX_READERS);
    }

    /** How many connections fit: they take about a fifth of the heap, and with TLS of the whole. */
    public long connections() {
        return (network * CONNECTIONS_PER_NETWORK_MIB) >> 20;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d MiB: heap %d, block cache %d, memtables %d, network %d, the Java machine and reserve %d",
                limit >> 20,
                heap >> 20,
                blockCache >> 20,
                memtables >> 20,
                network >> 20,
                (limit - heap - blockCache - memtables - network) >> 20);
    }
}
