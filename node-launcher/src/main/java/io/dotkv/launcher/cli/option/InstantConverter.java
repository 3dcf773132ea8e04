package io.dotkv.launcher.cli.option;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import java.text.ParseException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses an instant: a date and time with its zone, or a duration for so long ago. */
public final class InstantConverter implements ITypeConverter<Timestamp> {
    @Override
    public Timestamp convert(String text) {
        try {
            return text.contains("-")
                    ? Timestamps.parse(text)
                    : Timestamps.fromMillis(System.currentTimeMillis()
                            - new DurationConverter().convert(text).toMillis());
        } catch (ParseException | IllegalArgumentException e) {
            throw new TypeConversionException("\"" + text + "\" is not a time; write 2030-01-31T12:00:00Z");
        }
    }
}
