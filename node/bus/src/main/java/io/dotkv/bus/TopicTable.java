package io.dotkv.bus;

import io.dotkv.commands.Glob;
import io.dotkv.proto.bus.v1.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Values by topic. Finding those for a message costs one lookup, and for a channel a match with each pattern. Any
 * thread.
 */
final class TopicTable<V> {

    private final Map<Topic, V> names = new ConcurrentHashMap<>();
    private final Map<Topic, V> patterns = new ConcurrentHashMap<>();
    private final Map<Topic, V> ofSentinels = new ConcurrentHashMap<>();

    /** The part that has the topics of a space, among others. */
    Map<Topic, V> of(Space space) {
        if (space == Space.REDIS_ADDRESS || space == Space.MASTER_NAME || space == Space.SHARD_OFFER) {
            return ofSentinels;
        }
        return space == Space.PATTERN ? patterns : names;
    }

    Stream<Topic> topics() {
        return Stream.of(names, patterns, ofSentinels).flatMap(part -> part.keySet().stream());
    }

    /** The values of all topics that a message reaches: that of its own first. */
    List<V> matching(Topic published) {
        V own = names.get(published);
        if (published.space() != Space.CHANNEL || patterns.isEmpty()) {
            return own == null ? List.of() : List.of(own);
        }
        List<V> found = new ArrayList<>();
        if (own != null) {
            found.add(own);
        }
        patterns.forEach((pattern, value) -> {
            if (Glob.matches(pattern.name(), published.name())) {
                found.add(value);
            }
        });
        return found;
    }
}
