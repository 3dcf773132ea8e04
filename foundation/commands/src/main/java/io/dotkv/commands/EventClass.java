package io.dotkv.commands;

import java.util.List;

/** The classes of keyspace notifications, which are switched on one by one. */
public enum EventClass {
    GENERIC('g'),
    STRING('$'),
    LIST('l'),
    SET('s'),
    HASH('h'),
    ZSET('z'),
    EXPIRED('x'),
    EVICTED('e'),
    STREAM('t');

    private final char letter;

    EventClass(char letter) {
        this.letter = letter;
    }

    /** The letter of the class in {@code notify-keyspace-events}. */
    public char letter() {
        return letter;
    }

    /**
     * The usual notifications of a verb: the event {@code name} in this class, and then {@code del} if the command has
     * removed the key's last element.
     */
    public Verb.Events event(String name) {
        KeyEvent event = new KeyEvent(this, name);
        return (_, executed) -> executed.hasDeleted() ? List.of(event, KeyEvent.DEL) : List.of(event);
    }
}
