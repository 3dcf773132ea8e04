package io.dotkv.redis.pubsub;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.ChangeListener;
import io.dotkv.redis.database.MessageRelay;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.ConfigParameter;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Publishes keyspace notifications, and is the parameter that switches them. Only a large program waits for them. When
 * the bus has no room they are dropped. Any thread.
 */
public record KeyspaceEvents(Bus bus) implements ConfigParameter {

    /** Publishes the changes that the commands of a table make. */
    public ChangeListener listener(CommandTable table) {
        return new ChangeListener() {
            @Override
            public List<KeyEvent> eventsOf(Command command, Executed executed, String origin) {
                return EventLetters.areOn(bus.eventLetters())
                        ? table.eventsOf(origin).of(command, executed)
                        : List.of();
            }

            @Override
            public void publish(int database, Bytes key, KeyEvent event, @Nullable MessageRelay relay) {
                KeyspaceEvents.this.publish(database, key, event, relay);
            }

            @Override
            public CompletionStage<?> room(@Nullable MessageRelay relay) {
                return relay == null ? bus.room() : relay.room();
            }
        };
    }

    /** Publishes that this node has evicted a key, which is given in its stored form. */
    public void evicted(Key stored) {
        publish(DatabaseKeys.databaseOf(stored), DatabaseKeys.nameOf(stored), KeyEvent.EVICTED);
    }

    void publish(int database, Bytes key, KeyEvent event) {
        publish(database, key, event, null);
    }

    private void publish(int database, Bytes key, KeyEvent event, @Nullable MessageRelay relay) {
        String letters = bus.eventLetters();
        if (!EventLetters.has(letters, event.eventClass().letter())) {
            return;
        }
        Bytes name = Bytes.utf8(event.name());
        if (EventLetters.has(letters, EventLetters.KEYSPACE)) {
            send(Flavor.CHANNEL.topic(ChannelAccess.keyspace(database, key)), name, relay);
        }
        if (EventLetters.has(letters, EventLetters.KEYEVENT)) {
            send(Flavor.CHANNEL.topic(ChannelAccess.keyevent(database, name)), key, relay);
        }
    }

    private void send(Topic topic, Bytes payload, @Nullable MessageRelay relay) {
        if (relay == null) {
            var _ = bus.publish(topic, payload);
        } else {
            relay.offer(topic, payload);
        }
    }

    @Override
    public String name() {
        return "notify-keyspace-events";
    }

    @Override
    public String value() {
        return bus.eventLetters();
    }

    @Override
    public ConfigParameter.Change parse(String value) {
        try {
            String letters = EventLetters.canonical(value);
            return _ -> bus.setEventLetters(letters);
        } catch (IllegalArgumentException refused) {
            throw ConfigParameter.refusal(name(), String.valueOf(refused.getMessage()));
        }
    }
}
