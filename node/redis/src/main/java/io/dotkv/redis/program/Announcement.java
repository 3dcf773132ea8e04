package io.dotkv.redis.program;

import io.dotkv.commands.KeyEvent;
import io.dotkv.kernel.Key;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** What others hear of a program once its changes are durable. */
public sealed interface Announcement {

    /**
     * A change, for listeners and blocked clients.
     *
     * @param events its keyspace notifications
     */
    record Change(int database, Key key, boolean wakesWaiters, List<KeyEvent> events) implements Announcement {}

    /** Changes that follow each other. The list makes each of them only when it is asked for. */
    record Changes(List<Change> all) implements Announcement {}

    /** A published message. The next announcement waits for the stage of its sending. */
    record Message(Supplier<CompletionStage<?>> send) implements Announcement {}
}
