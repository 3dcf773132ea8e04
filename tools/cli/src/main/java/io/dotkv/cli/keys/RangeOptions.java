package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.protobuf.ByteString;
import picocli.CommandLine.Option;

/** The options for the bounds of a scan. */
public final class RangeOptions {
    @Option(names = "--from", paramLabel = "TEXT", description = "Lower bound of the keys, inclusive.")
    private String from = "";

    @Option(names = "--to", paramLabel = "TEXT", description = "Upper bound of the keys, exclusive.")
    private String to = "";

    public ByteString start() {
        ByteString start = ByteString.copyFromUtf8(from);
        refuse(
                !to.isEmpty() && ByteString.unsignedLexicographicalComparator().compare(start, end()) > 0,
                "--from is above --to; --from is always the lower bound");
        return start;
    }

    public ByteString end() {
        return ByteString.copyFromUtf8(to);
    }
}
