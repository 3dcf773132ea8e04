package io.dotkv.cli.option;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.FileErrors;
import io.dotkv.client.data.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The source of the value of a put: an argument, a file, or standard input. */
public final class ValueArgument {
    /** Above every limit a node can have. */
    private static final int MAX_BYTES = 32 << 20;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the value from this file.")
    private @Nullable Path file;

    public boolean isGiven() {
        return file != null;
    }

    public Bytes read(@Nullable String value, InputStream in) throws IOException {
        refuse(
                (value == null) == (file == null),
                "give either VALUE, or --file FILE, or - to read the value from standard input");
        if (file != null) {
            Optional<String> trouble = FileErrors.reading(file);
            trouble.ifPresent(why -> refuse(true, "--file: " + why));
            try (InputStream content = Files.newInputStream(file)) {
                return bounded(content);
            }
        }
        return "-".equals(value) ? bounded(in) : Bytes.of(Objects.requireNonNull(value));
    }

    private Bytes bounded(InputStream content) throws IOException {
        byte[] bytes = content.readNBytes(MAX_BYTES + 1);
        refuse(bytes.length > MAX_BYTES, "the value has more than " + MAX_BYTES + " bytes; no node takes that");
        return Bytes.copyOf(bytes);
    }
}
