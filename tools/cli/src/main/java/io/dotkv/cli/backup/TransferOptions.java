package io.dotkv.cli.backup;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of commands that transfer a backup. */
final class TransferOptions {
    @Option(
            names = "--rate-mib",
            paramLabel = "MIB",
            description =
                    "At most so many MiB of rows per second, before compression; 0 for no limit. Default: ${DEFAULT-VALUE}.")
    private int rateMib = 64;

    @Option(
            names = "--retry-for",
            paramLabel = "TIME",
            defaultValue = "2m",
            description = "How long a failing call is retried. Each attempt has --timeout. Default: ${DEFAULT-VALUE}.")
    private Duration patience = Duration.ofMinutes(2);

    @Mixin
    private ClientOptions client = new ClientOptions();

    DotKv connect() {
        return client.open();
    }

    BackupTransfer open(BackupProgress progress) {
        UsageException.refuse(rateMib < 0, "--rate-mib is 0 or more, not " + rateMib);
        return new BackupTransfer(
                client.openClient(),
                patience,
                rateMib == 0 ? Double.POSITIVE_INFINITY : Math.scalb((double) rateMib, 20),
                progress);
    }
}
