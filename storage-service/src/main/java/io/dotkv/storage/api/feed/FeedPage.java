package io.dotkv.storage.api.feed;

import io.dotkv.kernel.PartitionId;
import java.util.List;

/**
 * The next changes of one partition.
 *
 * @param isResync whether changes before them cannot be delivered any more. A snapshot follows, or the rest of the
 *     history
 * @param position behind these changes
 */
public record FeedPage(PartitionId partition, boolean isResync, List<KeyChange> changes, FeedPosition position) {}
