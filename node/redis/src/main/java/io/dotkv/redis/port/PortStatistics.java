package io.dotkv.redis.port;

import io.dotkv.commands.Reply;
import io.dotkv.redis.session.CommandSpec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** What the Redis port has done since the start. Any thread. */
public final class PortStatistics {

    /** Stands for all names that are no command. */
    private static final String UNKNOWN = "unknown";

    private final LongAdder opened = new LongAdder();
    private final LongAdder inputBytes = new LongAdder();
    private final LongAdder outputBytes = new LongAdder();
    private final AtomicInteger open = new AtomicInteger();
    private final Map<String, LongAdder> commands = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
    private final Map<Cut, LongAdder> cuts = new ConcurrentHashMap<>();

    /** Why the node has ended a connection. */
    public enum Cut {
        PROTOCOL_ERROR,
        HTTP,
        NO_ROOM,
        SLOW_CLIENT,
        CREDENTIALS
    }

    PortStatistics() {
        List.of(Cut.values()).forEach(cut -> cuts.put(cut, new LongAdder()));
    }

    void opened() {
        opened.increment();
        open.incrementAndGet();
    }

    void closed() {
        open.decrementAndGet();
    }

    void answered(@Nullable CommandSpec command, Reply reply) {
        String name = command == null ? UNKNOWN : command.name();
        count(commands, name);
        if (reply instanceof Reply.Failed) {
            count(errors, name);
        }
    }

    void cut(Cut why) {
        count(cuts, why);
    }

    private static <K> void count(Map<K, LongAdder> counts, K key) {
        LongAdder known = counts.get(key);
        (known != null ? known : counts.computeIfAbsent(key, _ -> new LongAdder())).increment();
    }

    public int connections() {
        return open.get();
    }

    public long connectionsReceived() {
        return opened.sum();
    }

    /** Replies, by the name of their command. */
    public Map<String, LongAdder> commands() {
        return Collections.unmodifiableMap(commands);
    }

    /** Those of them that were errors. */
    public Map<String, LongAdder> errors() {
        return Collections.unmodifiableMap(errors);
    }

    public Map<Cut, LongAdder> cuts() {
        return Collections.unmodifiableMap(cuts);
    }

    /** What clients have sent, without TLS. */
    public LongAdder inputBytes() {
        return inputBytes;
    }

    /** What has gone out to clients, without TLS. */
    public LongAdder outputBytes() {
        return outputBytes;
    }
}
