package io.dotkv.kernel.collections;

/**
 * The data structures that commands work on. A kind says which parts its {@linkplain Element elements} have, and their
 * order, encoding and limits follow from those parts.
 *
 * <p>The codes and letters are stored, and so is the place of a kind in {@link ElementRows#kinds}.
 */
public enum Kind {
    /** The plain values and the counter of a key. */
    STRING("string", 1, 't', Order.NONE, Value.PRESENT),
    SET("set", 4, 's', Order.NONE, Value.ABSENT),
    HASH("hash", 8, 'h', Order.NONE, Value.PRESENT),
    SORTED_SET("zset", 9, 'z', Order.SCORE, Value.ABSENT),
    LIST("list", 10, 'l', Order.POSITION, Value.PRESENT),
    /** Its elements are records: the entries, and the state of writers and consumer groups. */
    STREAM("stream", 15, 'x', Order.GIVEN, Value.PRESENT);

    /** What the {@linkplain Element#rank rank} of an element is. */
    public enum Order {
        /** There is no rank, and elements are walked by the digests of their names. */
        NONE,
        /** A number that the client chooses. */
        SCORE,
        /** A place between neighbours. The command chooses the place and the name, and clients see neither. */
        POSITION,
        /** The verb chooses rank and name, and both have a meaning, so a copy of the key keeps them. */
        GIVEN
    }

    private enum Value {
        PRESENT,
        ABSENT
    }

    private final String typeName;
    private final int pathCode;
    private final char letter;
    private final Order order;
    private final Value value;

    Kind(String typeName, int pathCode, char letter, Order order, Value value) {
        this.typeName = typeName;
        this.pathCode = pathCode;
        this.letter = letter;
        this.order = order;
        this.value = value;
    }

    /** What the Redis command {@code TYPE} replies. */
    public String typeName() {
        return typeName;
    }

    /** The code of its data type, with which the paths of its elements' leaves begin. */
    public int pathCode() {
        return pathCode;
    }

    /** Stands for the kind in the value of a strict key. */
    public char letter() {
        return letter;
    }

    public Order order() {
        return order;
    }

    /** Whether its elements have a {@linkplain Element#rank rank}. */
    public boolean isOrdered() {
        return order != Order.NONE;
    }

    public boolean hasScores() {
        return order == Order.SCORE;
    }

    public boolean hasValues() {
        return value == Value.PRESENT;
    }

    /** Whether clients choose the names of elements. */
    public boolean hasNames() {
        return order == Order.NONE || order == Order.SCORE;
    }

    /** Whether a client can add to the value or score of a named element. */
    public boolean hasIncrements() {
        return hasNames() && (hasValues() || hasScores());
    }

    /** The most bytes of the name of an element. */
    public int maxNameBytes() {
        return hasNames() ? Element.MAX_NAME_BYTES : Element.MAX_SORTED_NAME_BYTES;
    }
}
