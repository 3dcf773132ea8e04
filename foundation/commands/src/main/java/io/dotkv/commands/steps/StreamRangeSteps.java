package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;

/** The steps of {@code XRANGE} and {@code XREVRANGE}. Each step begins beyond the last entry of the one before. */
final class StreamRangeSteps extends Steps {

    private Bytes from;
    private long left;

    StreamRangeSteps(Command command) {
        super(command);
        List<Bytes> words = command.arguments();
        this.from = words.getFirst();
        this.left = words.size() == 2 ? Long.MAX_VALUE : Argument.integer(words.getLast());
    }

    @Override
    public Command next() {
        Bytes to = command.arguments().get(1);
        return step(command.verb(), from, to, Bytes.utf8("count"), Argument.of(Math.min(size, left)));
    }

    @Override
    void advance(Reply ofStep) {
        int found = collectAll(ofStep);
        left -= found;
        if (left == 0 || found < size) {
            endWithItems();
        } else {
            from = Bytes.utf8("(")
                    .concat(bytesOf(itemsOf(itemsOf(ofStep).getLast()).getFirst()));
        }
    }
}
