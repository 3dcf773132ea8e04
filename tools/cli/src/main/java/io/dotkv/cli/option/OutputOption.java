package io.dotkv.cli.option;

import io.dotkv.cli.format.Output;
import picocli.CommandLine.Option;

/** The option for the output format. */
public final class OutputOption {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORM",
            description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private Output output = Output.TABLE;

    public Output form() {
        return output;
    }
}
