package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;

/**
 * The steps of an {@code XPENDING} that lists entries. They read all pending entries of the range in pages, and keep
 * those that are idle for long enough.
 */
final class PendingSteps extends Steps {

    /** The first and the last id, the count, and perhaps a consumer. */
    private final List<Bytes> range;

    private final long idleMillis;
    private Bytes from;
    private long left;

    PendingSteps(Command command) {
        super(command);
        List<Bytes> words = command.arguments();
        boolean hasIdle = Argument.option(words.get(1)).equals("idle");
        this.idleMillis = hasIdle ? Argument.integer(words.get(2)) : 0;
        this.range = words.subList(hasIdle ? 3 : 1, words.size());
        this.from = range.getFirst();
        this.left = Argument.integer(range.get(2));
    }

    @Override
    public Command next() {
        return step(
                command.verb(),
                List.of(command.arguments().getFirst(), from, range.get(1), Argument.of(size)),
                range.subList(3, Math.min(4, range.size())));
    }

    @Override
    void advance(Reply ofStep) {
        List<Reply> rows = itemsOf(ofStep);
        for (Reply row : rows) {
            if (left > 0 && numberOf(itemsOf(row).get(2)) >= idleMillis) {
                collect(row);
                left--;
            }
        }
        if (left <= 0 || rows.size() < size) {
            endWithItems();
        } else {
            from = Bytes.utf8("(").concat(bytesOf(itemsOf(rows.getLast()).getFirst()));
        }
    }
}
