package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.Scan;
import picocli.CommandLine.Option;

/** The options for the bounds of a scan. */
public final class RangeOptions {
    @Option(names = "--from", paramLabel = "TEXT", description = "Lower bound of the keys, inclusive.")
    private String from = "";

    @Option(names = "--to", paramLabel = "TEXT", description = "Upper bound of the keys, exclusive.")
    private String to = "";

    /** The scan within these bounds. */
    public Scan of(Scan scan) {
        refuse(
                !to.isEmpty() && Bytes.of(from).compareTo(Bytes.of(to)) > 0,
                "--from is above --to; --from is always the lower bound");
        return scan.from(from).to(to);
    }
}
