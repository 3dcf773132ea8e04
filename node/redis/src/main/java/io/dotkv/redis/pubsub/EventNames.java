package io.dotkv.redis.pubsub;

import io.dotkv.commands.Command;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import java.util.List;

/** The events that Valkey has for a step of a command on several keys. */
final class EventNames {

    private EventNames() {}

    /** @param origin the client's command, of which this one is a step */
    static List<KeyEvent> of(Command command, Executed executed, String origin) {
        List<KeyEvent> own = command.events(executed);
        if (origin.startsWith("flush")) {
            return List.of();
        } else if (own.contains(KeyEvent.RESTORE)) {
            return List.of(stored(origin));
        }
        return origin.startsWith("rename") && command.arguments().isEmpty()
                ? List.of(new KeyEvent(EventClass.GENERIC, "rename_from"))
                : own;
    }

    private static KeyEvent stored(String origin) {
        return switch (origin) {
            case "rename", "renamenx" -> new KeyEvent(EventClass.GENERIC, "rename_to");
            case "copy" -> new KeyEvent(EventClass.GENERIC, "copy_to");
            case "sort" -> new KeyEvent(EventClass.LIST, "sortstore");
            default -> new KeyEvent(origin.startsWith("z") ? EventClass.ZSET : EventClass.SET, origin);
        };
    }
}
