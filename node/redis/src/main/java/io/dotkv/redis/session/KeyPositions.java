package io.dotkv.redis.session;

import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where the keys of a request are. The name is word 0.
 *
 * @param first the first key at a fixed place; 0 if there is none
 * @param last the last one; negative counts from the end, where -1 is the last word
 * @param countAt the word that says how many more keys follow it; 0 if there is none, and -1 for {@link #STREAMS}
 * @param optionsAt the word from which on an option {@code STORE} or {@code STOREDIST} can name one more key; 0 if the
 *     command has no such option
 */
public record KeyPositions(int first, int last, int step, int countAt, int optionsAt) {

    public static final KeyPositions NONE = new KeyPositions(0, 0, 0, 0);
    public static final KeyPositions FIRST = range(1, 1, 1);

    /** The first half of the words after {@code STREAMS}, as of {@code XREAD}. */
    public static final KeyPositions STREAMS = new KeyPositions(0, 0, 0, -1);

    public KeyPositions(int first, int last, int step, int countAt) {
        this(first, last, step, countAt, 0);
    }

    public static KeyPositions range(int first, int last, int step) {
        return new KeyPositions(first, last, step, 0);
    }

    /** As of {@code EVAL}, where it is word 2. */
    public static KeyPositions counted(int countAt) {
        return new KeyPositions(0, 0, 0, countAt);
    }

    /** As of {@code MSETEX}, where a value follows each of the counted keys. */
    public static KeyPositions countedPairs(int countAt) {
        return new KeyPositions(0, 0, 2, countAt);
    }

    /** As of {@code SORT}, whose options begin with word 2. */
    public static KeyPositions firstAndStored(int optionsAt) {
        return new KeyPositions(1, 1, 1, 0, optionsAt);
    }

    /** Whether the arguments decide where keys are. */
    public boolean areMovable() {
        return countAt != 0 || optionsAt != 0;
    }

    /** The keys of a request of the right arity. An invalid count names none: the handler refuses it. */
    public List<Bytes> in(Request request) {
        List<Bytes> words = request.words();
        if (equals(STREAMS)) {
            return afterStreams(words);
        }
        List<Bytes> keys = new ArrayList<>();
        int end = last < 0 ? words.size() + last : Math.min(last, words.size() - 1);
        for (int at = first; first > 0 && at <= end; at += step) {
            keys.add(words.get(at));
        }
        if (countAt > 0) {
            long count = Argument.asInteger(words.get(countAt)).orElse(0);
            int stride = Math.max(1, step);
            for (int key = 0; count <= (words.size() - countAt - 1) / stride && key < count; key++) {
                keys.add(words.get(countAt + 1 + key * stride));
            }
        }
        if (optionsAt > 0) {
            destination(words).ifPresent(keys::add);
        }
        return keys;
    }

    /** The last one counts. A pattern of {@code SORT} can be named "store" too. */
    private Optional<Bytes> destination(List<Bytes> words) {
        Bytes found = null;
        for (int at = optionsAt; at < words.size() - 1; at++) {
            switch (Argument.option(words.get(at))) {
                case "store", "storedist" -> found = words.get(++at);
                case "by", "get" -> at++;
                default -> {}
            }
        }
        return Optional.ofNullable(found);
    }

    /** A group or consumer can be named "streams" too. */
    private static List<Bytes> afterStreams(List<Bytes> words) {
        int at = 1;
        while (at < words.size()) {
            String option = Argument.option(words.get(at++));
            if (option.equals("streams")) {
                return words.subList(at, at + (words.size() - at) / 2);
            }
            at += option.equals("group") ? 2 : 0;
        }
        return List.of();
    }
}
