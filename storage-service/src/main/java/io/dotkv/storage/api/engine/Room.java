package io.dotkv.storage.api.engine;

/**
 * The memory of an engine that keeps all its keys in it.
 *
 * @param usedBytes what data and indexes take, with what snapshots keep
 * @param capacityBytes the engine is full when it uses so much
 * @param reserveBytes how much more it can take before a batch fails
 */
public record Room(long usedBytes, long capacityBytes, long reserveBytes) {
    /** Of an engine whose data is not limited by memory. */
    public static final Room UNLIMITED = new Room(0, Long.MAX_VALUE, 0);

    /** Part of the words of every refusal by a full engine. */
    public static final String FULL = "the storage is full";

    public boolean isLimited() {
        return capacityBytes != Long.MAX_VALUE;
    }

    public boolean isFull() {
        return usedBytes >= capacityBytes;
    }
}
