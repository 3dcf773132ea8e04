package io.dotkv.commands;

/** What one command may return, or change: {@value #MAX_ITEMS} items and {@value #MAX_BYTES} bytes. One thread. */
public final class Allowance {

    public static final int MAX_ITEMS = 250_000;
    public static final int MAX_BYTES = 16 << 20;
    public static final String REPLY_TOO_LARGE =
            "ERR the reply would have more than 250000 items or 16 MiB: read it in pages";

    /** A full page of a scan and the name of a field, which must fit beside the largest value. */
    private static final int BESIDE_LARGEST_BYTES = 2 << 20;

    private final String error;
    private long items;
    private long bytes;
    private long largestBytes;

    private Allowance(String error) {
        this.error = error;
    }

    public static Allowance ofReply() {
        return new Allowance(REPLY_TOO_LARGE);
    }

    public static Allowance ofChange() {
        return new Allowance("ERR the command would change more than 250000 elements or 16 MiB: do it in parts");
    }

    /** Refuses at once what is known to be too many. */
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
