package io.dotkv.client.feeds;

import io.dotkv.client.data.Content;
import io.dotkv.client.data.StrictEntry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A change of one key, or of one group of strict keys.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 * @param key the key, or the name of the group; empty for {@link ChangeKind#RESYNC}
 * @param id the same in each delivery of an event, and unique within the cluster. The same id can come with a newer
 *     state, and a snapshot has none
 * @param content everything under an ordinary key; its plain values are in {@link Content#register}
 * @param entries all strict keys of the group that have a value
 * @param time when an event was written; empty for a state
 * @param element for {@link ChangeKind#ELEMENT_WRITTEN} and {@link ChangeKind#ELEMENT_REMOVED}: which one
 */
public record KeyChange<K, V>(
        ChangeKind kind,
        Optional<K> key,
        int partition,
        Optional<String> id,
        Content<V> content,
        List<StrictEntry<V>> entries,
        Optional<Instant> time,
        Optional<ChangedElement> element) {}
