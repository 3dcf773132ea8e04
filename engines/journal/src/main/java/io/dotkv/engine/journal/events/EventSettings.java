package io.dotkv.engine.journal.events;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * The sizes of {@link EventFiles}. They may differ from one start to the next.
 *
 * @param filterBytes memory off the heap for Bloom filters, which take two bytes for each request id. Filters that do
 *     not fit are mapped from their files, and the system may then have to read them again
 * @param blockBytes what is read at once. Default 4 KiB
 * @param fanout so many runs of one level are merged. More means fewer merges and more filters to probe. Default 8
 * @param fullEntries a run of so many entries is not merged any more. More means fewer filters to probe, and more
 *     deleted entries that wait for the rest of their file. Default 6 million
 * @param maxTombstones beyond so many deleted ranges of a kind, runs are rewritten without what these hide. Default
 *     16,384
 */
public record EventSettings(long filterBytes, int blockBytes, int fanout, int fullEntries, int maxTombstones) {
    public EventSettings {
        checkArgument(filterBytes >= 0 && blockBytes > 0 && fullEntries > 0, "sizes must be positive");
        checkArgument(fanout >= 2 && maxTombstones >= 0, "a merge joins 2 runs or more");
    }

    /** The defaults. */
    public static EventSettings of(long filterBytes) {
        return new EventSettings(filterBytes, 4096, 8, 6_000_000, 16_384);
    }

    /** Sizes with which a few hundred entries take every path. */
    public static EventSettings tiny() {
        return new EventSettings(0, 128, 3, 256, 24);
    }
}
