package io.dotkv.commands.steps;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.stream.StreamIds;
import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.List;

/** The steps of {@code XCLAIM}. Each step claims some of the ids, with all options. */
final class ClaimSteps extends Steps {

    /** The group, the consumer and the least idle time come before the ids. */
    private static final int FIRST_ID = 3;

    private final List<Bytes> words;
    private final int endOfIds;
    private int from = FIRST_ID;
    private boolean isNewConsumer;

    ClaimSteps(Command command) {
        super(command);
        this.words = command.arguments();
        this.endOfIds = FIRST_ID
                + (int) words.stream()
                        .skip(FIRST_ID)
                        .takeWhile(word -> StreamIds.ifExact(word) != null)
                        .count();
    }

    @Override
    public Command next() {
        List<Bytes> head = new ArrayList<>(words.subList(0, FIRST_ID));
        head.addAll(words.subList(from, endOfStep()));
        return step(command.verb(), head, words.subList(endOfIds, words.size()));
    }

    private int endOfStep() {
        return Math.min(endOfIds, from + size);
    }

    @Override
    void advance(Reply ofStep) {
        collectAll(itemsOf(ofStep).getFirst());
        isNewConsumer |= itemsOf(ofStep).getLast().equals(Reply.of(true));
        from = endOfStep();
        if (from == endOfIds) {
            end(Reply.array(List.of(new Reply.Items(shape(), items()), Reply.of(isNewConsumer))));
        }
    }
}
