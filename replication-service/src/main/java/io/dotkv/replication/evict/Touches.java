package io.dotkv.replication.evict;

import io.dotkv.commands.Command;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.coordinate.RequestPorts;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tells eviction of keys that were read without a Redis command, as by a read of the client API. The preferred replica
 * of a key tracks its uses, but such a read may have asked only other replicas. So this class sends {@code TOUCH} for
 * these keys, in batches. While a batch is full, further keys are dropped. Any thread.
 */
final class Touches {
    private static final Verb TOUCH = Verbs.named("touch");
    private static final long BATCH_BYTES = 512 << 10;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RequestPorts port;
    private final KeyCommands commands;
    private final LinkedHashSet<Command> batch = new LinkedHashSet<>();
    private long bytes;
    private boolean isSending;

    Touches(RequestPorts port, KeyCommands commands) {
        this.port = port;
        this.commands = commands;
    }

    synchronized void add(Key key) {
        Command touch = Command.of(TOUCH, key);
        if (bytes < BATCH_BYTES && batch.add(touch)) {
            bytes += touch.sizeBytes();
        }
        if (!isSending) {
            sendSoon();
        }
    }

    private synchronized void sendSoon() {
        isSending = !batch.isEmpty();
        if (isSending) {
            port.timers().run(this::send, PAUSE_NANOS);
        }
    }

    private void send() {
        var _ = commands.run(take(), Consistency.ONE, port.clock().monotonicNanos() + CALL_NANOS, _ -> {})
                .whenComplete((_, _) -> sendSoon());
    }

    private synchronized List<Command> take() {
        List<Command> taken = List.copyOf(batch);
        batch.clear();
        bytes = 0;
        return taken;
    }
}
