package io.dotkv.client.keys;

import com.google.protobuf.ByteString;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.internal.Stages;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The last context of each key that was used recently, within a limit of memory.
 *
 * <p>Threading: any thread.
 */
final class Session {
    /** Remembers nothing. */
    static final Session NONE = new Session(0);

    static final long MAX_BYTES = 4 << 20;

    /** About what an entry takes beside its key and context. */
    private static final int OVERHEAD_BYTES = 128;

    /** With these a node refuses a context for good, and asks for a new read. */
    private static final Set<String> OUTDATED = Set.of("FOREIGN_TOKEN", "CONTEXT_FROM_NOWHERE");

    private final Map<ByteString, String> contexts = new LinkedHashMap<>(16, 0.75f, true);
    private final long maxBytes;
    private long bytes;

    Session(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The context for a request: the one that the user gave, else the one that is remembered, else none. */
    String contextFor(ByteString key, String given) {
        if (this == NONE || !given.isEmpty()) {
            return given;
        }
        synchronized (this) {
            return contexts.getOrDefault(key, "");
        }
    }

    /** Takes the context of an answer. A put whose condition failed has none, and changes nothing. */
    void answered(ByteString key, String context) {
        if (this == NONE || context.isEmpty()) {
            return;
        }
        synchronized (this) {
            forget(key);
            contexts.put(key, context);
            bytes += size(key, context);
            while (bytes > maxBytes) {
                forget(contexts.keySet().iterator().next());
            }
        }
    }

    /**
     * Forgets a context that a get cannot use, so that the next get brings a new one. After a write it stays, because
     * the next write would otherwise replace what the session has not read.
     */
    void getFailed(ByteString key, Throwable thrown) {
        if (Stages.causeOf(thrown) instanceof RefusedException refused && OUTDATED.contains(refused.reason())) {
            synchronized (this) {
                forget(key);
            }
        }
    }

    private void forget(ByteString key) {
        String context = contexts.remove(key);
        bytes -= context == null ? 0 : size(key, context);
    }

    private static long size(ByteString key, String context) {
        return (long) OVERHEAD_BYTES + key.size() + context.length();
    }
}
