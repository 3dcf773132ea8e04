package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.IndexRange;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import java.util.List;

/**
 * The steps of a command whose first two arguments are indexes of a list or sorted set. The first step asks for the
 * size, which gives negative indexes their meaning. Each step that reads or removes is the original command with a
 * smaller range of indexes.
 *
 * <p>The key is latched during the steps, but the latch can be lost in a fault. Another client may then trim the key
 * too, and the indexes computed earlier would remove elements that should stay. So the size is read again before each
 * removal, and the command fails if another client has changed the size.
 */
final class IndexSteps extends Steps {

    private static final Reply.Failed INTERRUPTED =
            Reply.Failed.unknown("The command was applied in part. After a fault, another client has changed its key.");

    /** The elements that are still to be read or removed. For {@code LTRIM}, the elements before the kept range. */
    private IndexRange left = new IndexRange(0, 0);

    /** How many elements {@code LTRIM} has yet to remove after the kept range. */
    private long leftAtTail;

    /** The size before the first removal; negative until it is known. */
    private long firstSize = -1;

    private boolean asksForSize = true;

    IndexSteps(Command command) {
        super(command);
    }

    @Override
    public Command next() {
        if (asksForSize) {
            return step(isVerb("lrange") || isVerb("ltrim") ? Verbs.LLEN : Verbs.ZCARD);
        }
        long count = Math.min(size, left.count());
        if (!isVerb("ltrim")) {
            return between(left.first(), left.first() + count - 1);
        }
        return count > 0 ? between(count, -1) : between(0, -1 - Math.min(size, leftAtTail));
    }

    private Command between(long start, long stop) {
        List<Bytes> words = command.arguments();
        return step(command.verb(), List.of(Argument.of(start), Argument.of(stop)), words.subList(2, words.size()));
    }

    @Override
    void advance(Reply ofStep) {
        if (!asksForSize) {
            pass(ofStep);
        } else if (firstSize < 0) {
            begin(numberOf(ofStep));
        } else if (numberOf(ofStep) != firstSize - total) {
            end(INTERRUPTED);
            return;
        }
        asksForSize = !asksForSize && command.verb().writes();
        if (left.count() > 0 || leftAtTail > 0) {
            return;
        } else if (command.verb().writes()) {
            end(isVerb("ltrim") ? Reply.OK : Reply.of(total));
        } else {
            endWithItems();
        }
    }

    private void begin(long elements) {
        List<Bytes> words = command.arguments();
        IndexRange named = IndexRange.of(Argument.integer(words.get(0)), Argument.integer(words.get(1)), elements);
        firstSize = elements;
        left = isVerb("ltrim") ? new IndexRange(0, named.first()) : named;
        leftAtTail = isVerb("ltrim") ? named.mirrored(elements).first() : 0;
    }

    /**
     * Advances past the elements of one step. After a removal the start index stays, because the remaining elements
     * have moved up to it.
     */
    private void pass(Reply ofStep) {
        long count = Math.min(size, left.count());
        if (!command.verb().writes()) {
            collectAll(ofStep);
            left = new IndexRange(left.first() + count, left.count() - count);
            return;
        }
        long atTail = count > 0 ? 0 : Math.min(size, leftAtTail);
        total += count + atTail;
        leftAtTail -= atTail;
        left = new IndexRange(left.first(), left.count() - count);
    }
}
