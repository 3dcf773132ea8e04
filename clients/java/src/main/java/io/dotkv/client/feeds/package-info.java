/**
 * Change feeds, consumer groups and the history of keys. {@link io.dotkv.client.feeds.Feeds} opens a {@link
 * io.dotkv.client.feeds.Watch}, from which the consumer pulls one {@link io.dotkv.client.feeds.ChangeBatch} after
 * another. Behind it, {@code ResumingWatch} goes from node to node with the last token.
 */
@NullMarked
package io.dotkv.client.feeds;

import org.jspecify.annotations.NullMarked;
