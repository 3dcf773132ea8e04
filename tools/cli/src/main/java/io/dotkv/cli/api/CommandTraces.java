package io.dotkv.cli.api;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** The first calls of a command that runs with {@code --trace}. Any thread. */
public final class CommandTraces {
    /** Bound while such a command runs. */
    public static final ScopedValue<CommandTraces> CURRENT = ScopedValue.newInstance();

    /** Later calls of a command are not traced. */
    public static final int MAX_CALLS = 10;

    private final AtomicInteger calls = new AtomicInteger();
    private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();

    /** One attempt, with the credentials that may read its trace. */
    public record Sent(Endpoint node, String traceId, Credentials credentials) {}

    /** The same client, whose calls are traced if the command of this thread asks for it. */
    static DotKv ifWanted(DotKv db, Credentials credentials) {
        if (!CURRENT.isBound()) {
            return db;
        }
        CommandTraces traces = CURRENT.get();
        return db.withTracing((node, traceId) ->
                traces.calls.incrementAndGet() <= MAX_CALLS && traces.sent.add(new Sent(node, traceId, credentials)));
    }

    public List<Sent> sent() {
        return List.copyOf(sent);
    }

    /** How many calls were made, traced or not. */
    public int count() {
        return calls.get();
    }
}
