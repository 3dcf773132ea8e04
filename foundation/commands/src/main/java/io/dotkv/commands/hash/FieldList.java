package io.dotkv.commands.hash;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The words of a command that ends with {@code FIELDS count field...}.
 *
 * @param options the words before {@code FIELDS}
 * @param counted the count and the words after it
 */
record FieldList(List<Bytes> options, List<Bytes> counted) {

    static final String WRONG_COUNT = "ERR numfields should be greater than 0 and match the provided number of fields";

    static FieldList parse(List<Bytes> words) {
        for (int at = 0; at < words.size() - 1; at++) {
            if (Argument.option(words.get(at)).equals("fields")) {
                return new FieldList(words.subList(0, at), words.subList(at + 1, words.size()));
            }
        }
        throw new CommandException(WRONG_COUNT);
    }

    /** The fields of a command without options. There Valkey accepts any word instead of {@code FIELDS}. */
    static List<Bytes> withoutOptions(List<Bytes> words, String wrongCount) {
        CommandException.unless(Argument.integer(words.get(1)) == words.size() - 2, wrongCount);
        return words.subList(2, words.size());
    }

    List<Bytes> names() {
        return fields(1);
    }

    List<Element> withValues() {
        List<Bytes> pairs = fields(2);
        return IntStream.range(0, pairs.size() / 2)
                .mapToObj(at -> Element.field(pairs.get(2 * at), pairs.get(2 * at + 1)))
                .toList();
    }

    /** The words after the count. Each field takes {@code width} words. */
    private List<Bytes> fields(int width) {
        long count = Argument.integer(counted.getFirst());
        List<Bytes> rest = counted.subList(1, counted.size());
        CommandException.unless(count > 0 && rest.size() % width == 0 && count == rest.size() / width, WRONG_COUNT);
        return rest;
    }
}
