package io.dotkv.cli.api;

import io.dotkv.net.HostPort;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an option that says where to listen. */
public class HostPortConverter implements ITypeConverter<HostPort> {
    @Override
    public HostPort convert(String text) {
        try {
            return read(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    /** The address; refuses with a sentence. */
    protected HostPort read(String text) {
        return HostPort.parse(text);
    }

    /** Reads an option that says where something is reached: a wildcard is refused. */
    public static final class Reachable extends HostPortConverter {
        @Override
        protected HostPort read(String text) {
            return HostPort.parse(text).reachable();
        }
    }
}
