package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;

/** The steps of a pop with a count. Each step is the same pop with a lower count. */
final class PopSteps extends Steps {

    /**
     * No step begins beyond this. With the largest further step, the reply then still fits into that of a transaction,
     * which would otherwise drop the popped elements.
     */
    private static final long ENOUGH_BYTES = 14 << 20;

    private long left;

    PopSteps(Command command) {
        super(command);
        this.left = Argument.count(command.arguments().getFirst());
    }

    @Override
    public Command next() {
        return step(command.verb(), Argument.of(Math.min(size, left)));
    }

    /** A list that is absent replies nil, also after an earlier step has taken its last element. */
    @Override
    void advance(Reply ofStep) {
        int popped = ofStep instanceof Reply.Nil ? 0 : collectAll(ofStep);
        total += popped;
        left -= popped;
        if (total == 0) {
            end(ofStep);
        } else if (left == 0 || popped < size || heldBytes() > ENOUGH_BYTES) {
            endWithItems();
        }
    }

    /** Replies fewer elements than were asked for, because an error would lose those that have been popped. */
    @Override
    public void fail(Reply.Failed error) {
        if (total > 0) {
            endWithItems();
        } else {
            end(error);
        }
    }
}
