package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the items of a reply, within its {@link Allowance}. One thread. */
public final class ReplyItems {

    private final Allowance allowance = Allowance.ofReply();
    private final List<Reply> items = new ArrayList<>();

    /** Refuses at once what is known to be too many. */
    public ReplyItems expect(long count) {
        allowance.expect(count);
        return this;
    }

    public ReplyItems add(Reply item) {
        allowance.take(item instanceof Reply.Bulk(Bytes bytes) ? bytes.length() : 0);
        items.add(item);
        return this;
    }

    /** Adds a bulk string, or nil. */
    public ReplyItems add(@Nullable Bytes bytes) {
        return add(Reply.of(bytes));
    }

    public Reply as(Reply.Shape shape) {
        return new Reply.Items(shape, items);
    }

    public Reply array() {
        return as(Reply.Shape.ARRAY);
    }
}
