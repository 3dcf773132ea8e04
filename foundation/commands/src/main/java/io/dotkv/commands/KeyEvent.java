package io.dotkv.commands;

/** A keyspace notification, under the name and in the class that Valkey gives it. */
public record KeyEvent(EventClass eventClass, String name) {

    public static final KeyEvent DEL = new KeyEvent(EventClass.GENERIC, "del");
    public static final KeyEvent EXPIRED = new KeyEvent(EventClass.EXPIRED, "expired");
    public static final KeyEvent EVICTED = new KeyEvent(EventClass.EVICTED, "evicted");

    /**
     * A whole value was stored under a key. Commands such as {@code COPY} and {@code SUNIONSTORE} store their result in
     * the same way, and replace this notification with their own.
     */
    public static final KeyEvent RESTORE = new KeyEvent(EventClass.GENERIC, "restore");

    public static final KeyEvent EXPIRE = new KeyEvent(EventClass.GENERIC, "expire");
    public static final KeyEvent PERSIST = new KeyEvent(EventClass.GENERIC, "persist");
    public static final KeyEvent SET = new KeyEvent(EventClass.STRING, "set");
}
