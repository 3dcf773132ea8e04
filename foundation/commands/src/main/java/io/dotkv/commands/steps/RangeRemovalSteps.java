package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import java.util.List;

/**
 * The steps that remove members by score or by name. In turn, one step reads the first members of the range, and the
 * next step removes those members.
 */
final class RangeRemovalSteps extends Steps {

    /** The members that the last step has read; empty if the next step reads. */
    private List<Bytes> found = List.of();

    RangeRemovalSteps(Command command) {
        super(command);
    }

    @Override
    public Command next() {
        if (!found.isEmpty()) {
            return step(Verbs.REMOVE, List.of(Bytes.utf8(Kind.SORTED_SET.name())), found);
        }
        Bytes by = Bytes.utf8(isVerb("zremrangebyscore") ? "byscore" : "bylex");
        return step(
                Verbs.ZRANGE, command.arguments(), List.of(by, Bytes.utf8("limit"), Argument.of(0), Argument.of(size)));
    }

    @Override
    void advance(Reply ofStep) {
        boolean isDone;
        if (found.isEmpty()) {
            found = itemsOf(ofStep).stream().map(Steps::bytesOf).toList();
            isDone = found.isEmpty();
        } else {
            total += numberOf(ofStep);
            isDone = found.size() < size || numberOf(ofStep) == 0;
            found = List.of();
        }
        if (isDone) {
            end(Reply.of(total));
        }
    }
}
