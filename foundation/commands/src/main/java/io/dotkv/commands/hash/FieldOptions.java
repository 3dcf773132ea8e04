package io.dotkv.commands.hash;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.ExpiryUnit;
import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code HGETEX} and {@code HSETEX}.
 *
 * @param given the names of the given options, in lower case
 * @param unit the unit of {@code amount}; null if the options give no expiry time
 */
record FieldOptions(List<String> given, @Nullable ExpiryUnit unit, Bytes amount) {

    /** The options within one inner list exclude each other. */
    static final List<List<String>> OF_GET = List.of(List.of("ex", "px", "exat", "pxat", "persist"));

    static final List<List<String>> OF_SET =
            List.of(List.of("ex", "px", "exat", "pxat", "keepttl"), List.of("nx", "xx"), List.of("fnx", "fxx"));

    static FieldOptions parse(List<Bytes> words, List<List<String>> allowed) {
        List<String> given = new ArrayList<>();
        ExpiryUnit unit = null;
        Bytes amount = Bytes.EMPTY;
        for (Iterator<Bytes> rest = words.iterator(); rest.hasNext(); ) {
            String option = Argument.option(rest.next());
            given.remove(option);
            if (allowed.stream().noneMatch(rivals -> rivals.contains(option) && Collections.disjoint(rivals, given))) {
                throw CommandException.syntax();
            }
            given.add(option);
            for (ExpiryUnit each : ExpiryUnit.values()) {
                if (each.name().equalsIgnoreCase(option)) {
                    unit = each;
                    amount = Argument.next(rest);
                }
            }
        }
        return new FieldOptions(given, unit, amount);
    }

    boolean has(String option) {
        return given.contains(option);
    }

    OptionalLong expiresMillis(long nowMillis, String verb) {
        return unit == null ? OptionalLong.empty() : OptionalLong.of(unit.millisOfCount(amount, nowMillis, verb));
    }

    /**
     * Whether the expiry time of these options had already passed when the command ran, so that its fields expired at
     * once. The time of the command is not known here, so this is true only for an amount of 0, or if the command has
     * deleted the key. Other times in the past, as in {@code EXAT 1}, go unnoticed while the hash has further fields.
     */
    boolean hasEnded(Executed executed) {
        return executed.hasDeleted() || amount.equals(Argument.of(0));
    }
}
