package io.dotkv.commands;

import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.KeyState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One key in memory, with a clock that a test sets. */
public final class TestedKey {

    public static final int MAX_VALUE_BYTES = 1 << 20;

    public final MemoryValue value;
    public long nowMillis = 1_000_000;
    private int commands;

    public TestedKey() {
        this(new MemoryValue());
    }

    public TestedKey(MemoryValue value) {
        this.value = value;
    }

    /** Arguments are {@link Bytes}, or stand for their text. */
    public static Command command(String verb, List<?> arguments) {
        return new Command(
                Verbs.named(verb),
                new Key(Bytes.utf8("key")),
                arguments.stream()
                        .map(word -> word instanceof Bytes bytes ? bytes : Bytes.utf8(word.toString()))
                        .toList());
    }

    /** The slot of a command that is not applied. */
    public Slot slot(KeyState state) {
        return new Slot(state, new Edit(), nowMillis, new CommandId(7, commands++), MAX_VALUE_BYTES);
    }

    public Executed execute(Command command) {
        return value.run(command, nowMillis, new CommandId(7, commands++), MAX_VALUE_BYTES);
    }

    public Reply run(String verb, Object... arguments) {
        return execute(command(verb, List.of(arguments))).reply();
    }

    /** The reply as text: its items between spaces, an error after a minus sign. */
    public String text(String verb, Object... arguments) {
        return textOf(run(verb, arguments));
    }

    public static String textOf(Reply reply) {
        return switch (reply) {
            case Reply.Status(String text) -> text;
            case Reply.Failed(String text, var _) -> "-" + text;
            case Reply.Int(long number) -> Long.toString(number);
            case Reply.Real(double number) -> Doubles.format(number);
            case Reply.Bulk(Bytes bytes) -> new String(bytes.array(), StandardCharsets.UTF_8);
            case Reply.Nil _ -> "nil";
            case Reply.Items items ->
                items.items().stream().map(TestedKey::textOf).collect(Collectors.joining(" "));
        };
    }

    public static List<Reply> itemsOf(Reply reply) {
        return ((Reply.Items) reply).items();
    }

    public static Bytes bytesOf(Reply reply) {
        return ((Reply.Bulk) reply).bytes();
    }

    /** The names m0, m1 and so on. */
    public static Object[] names(int count) {
        return IntStream.range(0, count).mapToObj(index -> "m" + index).toArray();
    }
}
