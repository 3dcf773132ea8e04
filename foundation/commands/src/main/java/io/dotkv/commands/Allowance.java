package io.dotkv.commands;

/** What one command may return, or change: {@value #MAX_ITEMS} items and {@value #MAX_BYTES} bytes. One thread. */
public final class Allowance {

    public static final int MAX_ITEMS = 250_000;
    public static final int MAX_BYTES = 16 << 20;
    public static final String REPLY_TOO_LARGE =
            "ERR the reply would have more than 250000 items or 16 MiB: read it in pages";

    private final String error;
    private long items;
    private long bytes;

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

    /** Counts one item. The first may have any size. */
    public void take(long itemBytes) {
        items++;
        bytes += itemBytes;
        if (items > MAX_ITEMS || (bytes > MAX_BYTES && items > 1)) {
            throw new CommandException(error);
        }
    }
}
