package io.dotkv.redis.stream;

import com.google.common.base.Ascii;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import org.jspecify.annotations.Nullable;

/**
 * The words of {@code XREAD} or {@code XREADGROUP}.
 *
 * @param ids one for each key. The verbs read them
 * @param count the most entries of each stream
 * @param blockMillis 0 to wait without end; negative not to wait
 * @param member null for {@code XREAD}
 */
public record StreamRequest(
        List<Key> keys,
        List<Bytes> ids,
        long count,
        long blockMillis,
        @Nullable Member member) {

    /** A consumer of a group. */
    public record Member(Bytes group, Bytes consumer, boolean acknowledges) {}

    public static StreamRequest of(Request request) {
        boolean isOfGroup = request.name().equals("xreadgroup");
        List<Bytes> names = List.of();
        boolean acknowledges = true;
        long count = 0;
        long blockMillis = -1;
        ListIterator<Bytes> rest = request.words().listIterator(1);
        for (String option = nextOption(rest); !option.equals("streams"); option = nextOption(rest)) {
            switch (option) {
                case "block" -> blockMillis = millisOf(Argument.next(rest));
                case "count" -> count = Argument.integer(Argument.next(rest));
                case "group" -> names = List.of(Argument.next(rest), Argument.next(rest));
                case "noack" -> acknowledges = false;
                default -> throw CommandException.syntax();
            }
            if (!isOfGroup && (!acknowledges || !names.isEmpty())) {
                throw new CommandException("ERR The " + Ascii.toUpperCase(option)
                        + " option is only supported by XREADGROUP. You called XREAD instead.");
            }
        }
        List<Bytes> streams = request.after(rest.previousIndex());
        int half = halfOf(streams, request.name(), isOfGroup ? '>' : '$');
        CommandException.unless(!isOfGroup || !names.isEmpty(), "ERR Missing GROUP option for XREADGROUP");
        return new StreamRequest(
                streams.subList(0, half).stream().map(KeyNames::keyOf).toList(),
                streams.subList(half, streams.size()),
                count > 0 ? count : Long.MAX_VALUE,
                blockMillis,
                isOfGroup ? new Member(names.getFirst(), names.getLast(), acknowledges) : null);
    }

    private static String nextOption(Iterator<Bytes> rest) {
        return Argument.option(Argument.next(rest));
    }

    private static int halfOf(List<Bytes> streams, String command, char newest) {
        if (streams.isEmpty()) {
            throw CommandException.syntax();
        } else if (streams.size() % 2 != 0) {
            throw new CommandException("ERR Unbalanced '" + command
                    + "' list of streams: for each stream key an ID or '" + newest + "' must be specified.");
        }
        return streams.size() / 2;
    }

    private static long millisOf(Bytes word) {
        long millis = Argument.integer(word, Long.MIN_VALUE, "ERR timeout is not an integer or out of range");
        CommandException.unless(millis >= 0, "ERR timeout is negative");
        CommandException.unless(millis < Long.MAX_VALUE, "ERR timeout is out of range");
        return millis;
    }
}
