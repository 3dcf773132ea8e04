package io.dotkv.commands;

import java.util.stream.Stream;

/**
 * What one command may return or change at once: {@value #MAX_ITEMS} items and {@value #MAX_BYTES} bytes. An
 * <i>item</i> is one entry in the array of a reply, or one changed element. A command that exceeds a limit is refused
 * without a change, and the Redis port then runs it {@linkplain io.dotkv.commands.steps in steps} if it can. Used by
 * one thread.
 */
public final class Allowance {

    public static final int MAX_ITEMS = 250_000;
    public static final int MAX_BYTES = 16 << 20;

    /** The most elements of an ordinary key that one write changes. A write is one batch and one message. */
    public static final int MAX_WRITTEN = 16_384;

    /**
     * The most entry ids that one command on a stream may name. It is below {@link #MAX_WRITTEN}, because the write
     * also changes bookkeeping elements of the stream.
     */
    public static final int MAX_IDS = 16_000;

    // When a reply comes from another node, Reply.Failed.decode recognizes the cause TOO_LONG by the next six texts,
    // and the command is then run in steps. So these texts must stay those of the last release.
    public static final Reply.Failed REPLY_TOO_LARGE = new Reply.Failed(
            "ERR the reply would have more than 250000 items or 16 MiB: ask for fewer elements", Reply.Cause.TOO_LONG);
    public static final Reply.Failed CHANGE_TOO_LARGE = new Reply.Failed(
            "ERR the command would change too much at once: give it at most 16000 elements and 16 MiB",
            Reply.Cause.TOO_LONG);
    public static final Reply.Failed SEARCH_TOO_LONG = new Reply.Failed(
            "ERR the command would search more than 1000000 elements: keep the list shorter, or use a sorted set",
            Reply.Cause.TOO_LONG);

    public static final Reply.Failed STRING_TOO_LONG = new Reply.Failed(
            "ERR the command would read more than 16 MiB of a string at once: read it in parts with GETRANGE",
            Reply.Cause.TOO_LONG);

    public static final Reply.Failed TOO_MANY_PENDING = new Reply.Failed(
            "ERR the command would go through more than 1000000 pending entries and consumers: read them in ranges with"
                    + " XPENDING, and acknowledge them",
            Reply.Cause.TOO_LONG);

    private static final String AREA_TOO_LARGE = "ERR the search would examine more than ";

    /** The reply of a command that was not run, because an earlier one on its key has exceeded its allowance. */
    public static final Reply POSTPONED =
            new Reply.Failed("ERR the command was not run, because an earlier one on its key was too long");

    /** The only reply to a whole call whose commands cannot all run in one step. None of them has run. */
    public static final Reply.Failed NOT_WHOLE = new Reply.Failed("ERR the commands cannot run in one step");

    /**
     * If one very large item takes the total beyond {@link #MAX_BYTES}, all other items together may have this many
     * bytes. That is enough for the other elements in the reply of a scan, and for the name of a field.
     */
    private static final int BESIDE_LARGEST_BYTES = 2 << 20;

    private final Reply.Failed error;
    private long items;
    private long bytes;
    private long largestBytes;

    private Allowance(Reply.Failed error) {
        this.error = error;
    }

    public static Allowance ofReply() {
        return new Allowance(REPLY_TOO_LARGE);
    }

    public static Allowance ofChange() {
        return new Allowance(CHANGE_TOO_LARGE);
    }

    /** The refusal of a geo search that may examine only so many members. */
    public static Reply.Failed areaTooLarge(long members) {
        return new Reply.Failed(
                AREA_TOO_LARGE + members + " members: use a smaller area, or COUNT with ANY", Reply.Cause.TOO_LONG);
    }

    static boolean isRefusal(String text) {
        return text.startsWith(AREA_TOO_LARGE)
                || Stream.of(CHANGE_TOO_LARGE, REPLY_TOO_LARGE, SEARCH_TOO_LONG, STRING_TOO_LONG, TOO_MANY_PENDING)
                        .anyMatch(each -> each.text().equals(text));
    }

    /** Refuses a command early if {@code moreItems} further items are sure to exceed the allowance. */
    public void expect(long moreItems) {
        if (moreItems > MAX_ITEMS - items) {
            throw new CommandException(error);
        }
    }

    /** Counts one item. One item may have any size if the others are small. */
    public void take(long itemBytes) {
        items++;
        bytes += itemBytes;
        largestBytes = Math.max(largestBytes, itemBytes);
        if (items > MAX_ITEMS || (bytes > MAX_BYTES && bytes - largestBytes > BESIDE_LARGEST_BYTES)) {
            throw new CommandException(error);
        }
    }
}
