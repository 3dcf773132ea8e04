package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the keyspace notifications of the changes that this node makes for clients. Any thread; it must be short.
 */
public interface ChangeListener {

    ChangeListener NONE = new ChangeListener() {
        @Override
        public List<KeyEvent> eventsOf(Command command, Executed executed, String origin) {
            return List.of();
        }

        @Override
        public void publish(int database, Bytes key, KeyEvent event, @Nullable MessageRelay relay) {}

        @Override
        public CompletionStage<?> room(@Nullable MessageRelay relay) {
            return CompletableFuture.completedFuture(true);
        }
    };

    /**
     * The notifications of a change; none while they are switched off.
     *
     * @param origin the client's command in lower case: the verb, or what it is a step of, such as {@code rename}
     */
    List<KeyEvent> eventsOf(Command command, Executed executed, String origin);

    /**
     * Publishes a notification, once its change is acknowledged.
     *
     * @param relay takes the messages if the client is at another node; null if it is at this one
     */
    void publish(int database, Bytes key, KeyEvent event, @Nullable MessageRelay relay);

    /** Completes when few of the notifications so far still wait for other nodes. */
    CompletionStage<?> room(@Nullable MessageRelay relay);
}
