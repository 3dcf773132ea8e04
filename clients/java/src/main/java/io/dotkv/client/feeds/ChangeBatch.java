package io.dotkv.client.feeds;

import java.util.List;
import java.util.Optional;

/**
 * What a watch delivers at once: about 512 KiB at most, plus one key. A batch without changes is a heartbeat, which
 * comes at least every 5 s while a node answers.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 * @param changes in order
 * @param token the position behind this batch, about once a second. Store or commit it when all changes up to here are
 *     processed
 * @param isCaughtUp whether everything was delivered that the serving replicas had when the watch began at its node
 * @param clusterId makes the ids of events unique among clusters; only batches with changes have it
 */
public record ChangeBatch<K, V>(
        List<KeyChange<K, V>> changes,
        Optional<String> token,
        boolean isCaughtUp,
        WatchLag lag,
        Optional<String> clusterId) {}
