package io.dotkv.redis.pubsub;

/**
 * The letters of {@code notify-keyspace-events}. {@code K} and {@code E} choose the channels, the others the classes of
 * events. They are kept in the order in which Valkey shows them.
 */
public final class EventLetters {

    static final char KEYSPACE = 'K';
    static final char KEYEVENT = 'E';

    /** What {@code A} stands for. The last one is for modules, which have no events here. */
    private static final String CLASSES = "g$lshzxetd";

    private EventLetters() {}

    /** @throws IllegalArgumentException for a letter that is unknown or not offered */
    public static String canonical(String letters) {
        if (letters.contains("n") || letters.contains("m")) {
            throw new IllegalArgumentException("DotKV has no events for new keys (n) or key misses (m).");
        } else if (!letters.chars().allMatch(letter -> ("AKE" + CLASSES).indexOf(letter) >= 0)) {
            throw new IllegalArgumentException("Invalid event class character. Use 'A" + CLASSES + "KE'.");
        }
        StringBuilder kept = new StringBuilder();
        (CLASSES + "KE").chars().filter(letter -> has(letters, (char) letter)).forEach(kept::appendCodePoint);
        return kept.toString().replace(CLASSES, "A");
    }

    static boolean has(String letters, char letter) {
        return letters.indexOf(letter) >= 0 || (letter != KEYSPACE && letter != KEYEVENT && letters.contains("A"));
    }

    /** Whether they name a channel. */
    static boolean areOn(String letters) {
        return has(letters, KEYSPACE) || has(letters, KEYEVENT);
    }
}
