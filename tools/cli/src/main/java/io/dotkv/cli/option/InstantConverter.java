package io.dotkv.cli.option;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.dotkv.cli.api.DurationConverter;
import java.text.ParseException;
import java.time.DateTimeException;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses an instant: a date and time with its zone, or a duration for so long ago. */
public final class InstantConverter implements ITypeConverter<Timestamp> {
    @Override
    public Timestamp convert(String text) {
        try {
            // Timestamps alone takes February 30 for a day in March.
            return text.contains("-")
                    ? Timestamps.parse(Instant.parse(text).toString())
                    : Timestamps.fromMillis(System.currentTimeMillis()
                            - new DurationConverter().convert(text).toMillis());
        } catch (ParseException | DateTimeException | IllegalArgumentException e) {
            throw new TypeConversionException("\"" + text + "\" is not a time; write 2030-01-31T12:00:00Z");
        }
    }
}
