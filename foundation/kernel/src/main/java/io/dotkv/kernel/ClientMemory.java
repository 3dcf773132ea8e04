package io.dotkv.kernel;

/**
 * The memory for the clients of a node. A request keeps its own bytes while it waits for the room of its reply, so the
 * two are counted apart, and always reserved in this order.
 *
 * @param requests what has been announced or read, and is not answered
 * @param replies replies and intermediate results, from before they are made until they have left the memory
 * @param watchedKeys the keys of {@code WATCH}. An idle client can keep them for ever, so nothing waits for them
 */
public record ClientMemory(MemoryAccount requests, MemoryAccount replies, ByteBudget watchedKeys) {
    /** A message of gRPC or HTTP up to this size needs no reservation. It fits into the first window of its stream. */
    public static final int FREE_MESSAGE_BYTES = 63 << 10;

    /** A message of gRPC or HTTP is in memory as bytes, as a parsed message, and as an operation or a result. */
    public static final int COPIES_OF_MESSAGE = 3;

    /**
     * How long a client of gRPC or HTTP may not move while others wait for its memory. The progress of an answer cannot
     * be seen, so the client gets the time that its unread bytes need at 256 KiB a second.
     */
    public static long patienceSeconds(long unreadBytes) {
        return 5 + unreadBytes / (256 << 10);
    }

    public ClientMemory(long requestBytes, long replyBytes) {
        this(new MemoryAccount(requestBytes), new MemoryAccount(replyBytes), new ByteBudget(requestBytes / 4));
    }
}
