package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.set.MemberQuery;
import io.dotkv.kernel.Bytes;
import java.util.List;

/**
 * The steps that read members of a sorted set by score or by name. Each step appends a {@code LIMIT}, which overrides
 * any {@code LIMIT} of the client.
 */
final class RangeSteps extends Steps {

    private long offset;
    private long left;

    private RangeSteps(Command command, MemberQuery query) {
        super(command);
        this.offset = query.offset();
        this.left = query.limit() < 0 ? Long.MAX_VALUE : query.limit();
    }

    /** The steps of {@code ZRANGE} or of one of its older forms. */
    public static Steps of(Command command) {
        String verb = command.verb().name();
        MemberQuery.By implied =
                verb.equals("zrange") ? null : verb.equals("zrevrange") ? MemberQuery.By.INDEX : MemberQuery.By.SCORE;
        MemberQuery query = MemberQuery.parse(command.arguments().listIterator(2), implied, false);
        return query.by() == MemberQuery.By.INDEX ? new IndexSteps(command) : new RangeSteps(command, query);
    }

    @Override
    public Command next() {
        List<Bytes> limit = List.of(Bytes.utf8("limit"), Argument.of(offset), Argument.of(Math.min(size, left)));
        return step(command.verb(), command.arguments(), limit);
    }

    @Override
    void advance(Reply ofStep) {
        int found = collectAll(ofStep);
        offset += found;
        left -= found;
        if (left == 0 || found < size) {
            endWithItems();
        }
    }
}
