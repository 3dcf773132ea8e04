package io.dotkv.cli.option;

import com.google.common.collect.Range;
import io.dotkv.cli.api.DurationConverter;
import java.time.DateTimeException;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses an instant: a date and time with its zone, or a duration for so long ago. */
public final class InstantConverter implements ITypeConverter<Instant> {
    /** What RFC 3339 can write. */
    private static final Range<Instant> YEARS =
            Range.closed(Instant.parse("0001-01-01T00:00:00Z"), Instant.parse("9999-12-31T23:59:59.999999999Z"));

    @Override
    public Instant convert(String text) {
        try {
            Instant time = text.contains("-")
                    ? Instant.parse(text)
                    : Instant.ofEpochMilli(System.currentTimeMillis()
                            - new DurationConverter().convert(text).toMillis());
            if (YEARS.contains(time)) {
                return time;
            }
        } catch (DateTimeException | IllegalArgumentException malformed) {
            // Told below.
        }
        throw new TypeConversionException("\"" + text + "\" is not a time; write 2030-01-31T12:00:00Z");
    }
}
