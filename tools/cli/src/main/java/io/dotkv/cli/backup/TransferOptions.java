package io.dotkv.cli.backup;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.backup.BackupAdmin;
import io.dotkv.client.admin.backup.BackupListener;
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

    DotKv open() {
        UsageException.refuse(rateMib < 0, "--rate-mib is 0 or more, not " + rateMib);
        return client.open();
    }

    BackupAdmin backups(DotKv db, BackupListener listener) {
        return db.admin()
                .backups()
                .withRate(rateMib == 0 ? Long.MAX_VALUE : (long) rateMib << 20)
                .withPatience(patience)
                .withListener(listener);
    }
}
