package io.dotkv.redis.session;

import io.dotkv.commands.Command;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Verb;
import java.util.List;

/** The keyspace notifications for the steps of a client's command. Each step is a verb on one key. */
@FunctionalInterface
public interface StepEvents {

    /** Each step has the events of its verb. */
    StepEvents OF_VERBS = Command::events;

    StepEvents NONE = (_, _) -> List.of();

    List<KeyEvent> of(Command step, Executed executed);

    /** Each step has the events of this verb, which must not depend on its arguments. */
    static StepEvents of(Verb verb) {
        return (step, executed) -> Command.of(verb, step.key()).events(executed);
    }

    /** For a command that stores its result under a key, with this event. */
    static StepEvents storing(EventClass eventClass, String name) {
        return (step, executed) -> step.events(executed).stream()
                .map(event -> event.equals(KeyEvent.RESTORE) ? new KeyEvent(eventClass, name) : event)
                .toList();
    }
}
