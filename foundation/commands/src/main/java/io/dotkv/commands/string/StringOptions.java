package io.dotkv.commands.string;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Behavior;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.ExpiryUnit;
import io.dotkv.kernel.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code SET}, {@code MSETEX} and {@code GETEX}, in lower case. An option may be repeated, but it
 * excludes its alternatives, as {@code nx} excludes {@code xx}.
 *
 * @param condition {@code nx}, {@code xx}, {@code ifeq} or empty
 * @param compared the word after {@code ifeq}
 * @param expiry {@code keepttl}, {@code persist}, the name of an {@link ExpiryUnit}, or empty
 * @param amount the word after a unit
 */
public record StringOptions(
        String condition,
        Bytes compared,
        boolean returnsOld,
        String expiry,
        @Nullable Bytes amount) {

    static StringOptions parse(Iterator<Bytes> words, boolean isSet) {
        String condition = "";
        Bytes compared = Bytes.EMPTY;
        boolean returnsOld = false;
        String expiry = "";
        Bytes amount = null;
        while (words.hasNext()) {
            String option = Argument.option(words.next());
            switch (option) {
                case "nx", "xx" -> condition = chosen(condition, option, isSet);
                case "ifeq" -> {
                    condition = chosen(condition, option, isSet && condition.isEmpty());
                    compared = Argument.next(words);
                }
                case "get" -> returnsOld = !chosen("", option, isSet).isEmpty();
                case "keepttl" -> expiry = chosen(expiry, option, isSet);
                case "persist" -> expiry = chosen(expiry, option, !isSet);
                case "ex", "px", "exat", "pxat" -> {
                    expiry = chosen(expiry, option, true);
                    amount = Argument.next(words);
                }
                default -> throw CommandException.syntax();
            }
        }
        return new StringOptions(condition, compared, returnsOld, expiry, amount);
    }

    /**
     * Parses the options of {@code MSETEX}, and checks the expiry time. {@code MSETEX} takes the options of {@code SET}
     * except {@code GET} and {@code IFEQ}.
     */
    public static StringOptions ofSeveralKeys(List<Bytes> words, long nowMillis) {
        StringOptions options = parse(words.iterator(), true);
        if (options.behaviorOfSet() == Behavior.EXCHANGES) {
            throw CommandException.syntax();
        }
        var _ = options.expiresMillis(nowMillis, "msetex");
        return options;
    }

    /** The words that give a {@code SET} this expiry. */
    public List<Bytes> expiryWords() {
        return expiry.isEmpty()
                ? List.of()
                : amount == null ? List.of(Bytes.utf8(expiry)) : List.of(Bytes.utf8(expiry), amount);
    }

    private static String chosen(String before, String option, boolean isAllowed) {
        if (!isAllowed || !(before.isEmpty() || before.equals(option))) {
            throw CommandException.syntax();
        }
        return option;
    }

    /** The expiry in milliseconds since 1970; 0 if the options give no expiry time. */
    long expiresMillis(long nowMillis, String verb) {
        return amount == null
                ? 0
                : ExpiryUnit.valueOf(expiry.toUpperCase(Locale.ROOT)).millisOfPositive(amount, nowMillis, verb);
    }

    /**
     * Classifies a {@code SET} with these options: it {@code EXCHANGES} if its reply tells of the old value,
     * {@code OVERWRITES} if nothing depends on the old value, and otherwise {@code CHANGES}. With an absolute expiry,
     * the command depends on the old value: if the time has passed, it deletes the key, and sends a keyspace
     * notification only if the key existed.
     */
    Behavior behaviorOfSet() {
        if (returnsOld || condition.equals("ifeq")) {
            return Behavior.EXCHANGES;
        }
        boolean isBlind = condition.isEmpty() && (expiry.isEmpty() || expiry.equals("ex") || expiry.equals("px"));
        return isBlind ? Behavior.OVERWRITES : Behavior.CHANGES;
    }
}
