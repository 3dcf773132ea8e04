package io.dotkv.replication.feed;

import io.dotkv.kernel.Key;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.strict.Group;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One answer of a watch. Without pages it is a heartbeat.
 *
 * @param groups for a watch of strict keys: the chosen state of each row in the pages
 * @param token continues behind this answer; given about once a second
 * @param isCaughtUp whether everything was delivered that the replicas had when the watch began
 * @param behind how many partitions have further changes
 * @param stalled how many of these cannot deliver them, because their replica lacks earlier events
 * @param unavailable how many partitions have no majority that this node can reach
 */
public record FeedBatch(
        List<FeedPage> pages,
        Map<Key, Group> groups,
        Optional<String> token,
        boolean isCaughtUp,
        int behind,
        int stalled,
        int unavailable) {}
