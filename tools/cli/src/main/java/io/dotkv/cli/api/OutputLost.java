package io.dotkv.cli.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

/** A write to the output of a command failed. All later output is lost too. */
public final class OutputLost extends UncheckedIOException {
    OutputLost(IOException cause) {
        super("the output cannot be written: " + cause.getMessage(), cause);
    }

    /** Why, as the end of a sentence. */
    public String reason() {
        return "cannot be written: " + Objects.requireNonNull(getCause()).getMessage();
    }
}
