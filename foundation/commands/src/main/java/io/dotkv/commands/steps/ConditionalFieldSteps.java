package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/** The steps of an {@code HSETEX} with a condition. They check the key and all fields before they set the first. */
final class ConditionalFieldSteps extends Steps {

    private static final Set<String> CONDITIONS = Set.of("nx", "xx", "fnx", "fxx");
    private static final Reply ABSENT = Reply.of(-2);

    private final List<String> options;
    private final Steps writes;
    private boolean isKeyChecked;
    private List<Bytes> unchecked;

    ConditionalFieldSteps(Command command) {
        super(command);
        List<Bytes> words = command.arguments();
        this.options = ArgumentSteps.optionsBefore("fields", words);
        List<Bytes> pairs = words.subList(options.size() + 2, words.size());
        this.unchecked = IntStream.range(0, options.contains("fnx") || options.contains("fxx") ? pairs.size() / 2 : 0)
                .mapToObj(at -> pairs.get(2 * at))
                .toList();
        List<Bytes> others = words.subList(0, options.size()).stream()
                .filter(word -> !CONDITIONS.contains(Argument.option(word)))
                .toList();
        this.writes = Objects.requireNonNull(
                ArgumentSteps.of(step(command.verb(), others, words.subList(options.size(), words.size()))));
    }

    static boolean hasCondition(List<Bytes> words) {
        return ArgumentSteps.optionsBefore("fields", words).stream().anyMatch(CONDITIONS::contains);
    }

    @Override
    public Command next() {
        if (!isKeyChecked) {
            return step(Verbs.EXISTS);
        } else if (!unchecked.isEmpty()) {
            int count = Math.min(size, unchecked.size());
            return step(
                    Verbs.named("hpttl"),
                    List.of(Bytes.utf8("fields"), Argument.of(count)),
                    unchecked.subList(0, count));
        }
        writes.size = size;
        return writes.next();
    }

    @Override
    void advance(Reply ofStep) {
        if (!isKeyChecked) {
            isKeyChecked = true;
            endIfGiven(numberOf(ofStep) == 0 ? "xx" : "nx");
        } else if (!unchecked.isEmpty()) {
            itemsOf(ofStep).forEach(field -> endIfGiven(field.equals(ABSENT) ? "fxx" : "fnx"));
            unchecked = unchecked.subList(itemsOf(ofStep).size(), unchecked.size());
        } else {
            writes.advance(ofStep);
            if (writes.reply() != null) {
                end(ofStep);
            }
        }
    }

    private void endIfGiven(String failedCondition) {
        if (options.contains(failedCondition)) {
            end(Reply.of(0));
        }
    }
}
