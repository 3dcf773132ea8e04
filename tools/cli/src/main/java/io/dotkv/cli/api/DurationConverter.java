package io.dotkv.cli.api;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a duration: a whole number with {@code ms}, {@code s}, {@code m}, {@code h} or {@code d}, at least one
 * millisecond.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
    private static final Duration LONGEST = Duration.ofDays(366);
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})(ms|s|m|h|d)");

    @Override
    public Duration convert(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new TypeConversionException("\"" + text + "\" is not a duration; write 500ms, 5s, 2m or 1h");
        }
        long number = Long.parseLong(matcher.group(1));
        Duration span = switch (matcher.group(2)) {
            case "ms" -> Duration.ofMillis(number);
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "d" -> Duration.ofDays(number);
            default -> Duration.ofHours(number);
        };
        if (span.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("\"" + text + "\" is too long; write at most 8784h, a year");
        }
        if (span.isZero()) {
            throw new TypeConversionException("\"" + text + "\" is not a positive duration; write at least 1ms");
        }
        return span;
    }
}
