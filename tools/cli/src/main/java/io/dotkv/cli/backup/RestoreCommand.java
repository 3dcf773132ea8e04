package io.dotkv.cli.backup;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.cli.option.PrefixOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.PolicyRestore;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.RetryDecision;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.RestoreMode;
import io.dotkv.proto.backup.v1.RestoreRowsResponse;
import io.dotkv.proto.backup.v1.RestoreSpec;
import io.dotkv.proto.security.v1.Policy;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv restore}. */
@Command(
        name = "restore",
        description = {
            "Writes a backup into a running cluster of any size. All replicas must be up.",
            "Run the same command again to continue after an interruption. Keys that the backup lacks are never changed.",
            "--output raw prints the number of written rows."
        },
        exitCodeList = {
            "0:the restore is complete",
            ExitCode.LINE_USAGE,
            "4:unavailable: nothing was restored",
            "5:incomplete: some keys may be restored; the same command continues",
            "6:refused: the backup is damaged, or the restore could undo deletes; nothing was restored",
            ExitCode.LINE_INTERNAL
        })
public final class RestoreCommand extends ConsoleCommand {
    /** Which keys are written. */
    enum Mode {
        ONCE,
        MISSING,
        OVERWRITE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final RowVerifier check;

    @Mixin
    private BackupArguments selected = new BackupArguments();

    @Mixin
    private PrefixOption prefix = new PrefixOption();

    @Option(
            names = "--into",
            paramLabel = "TEXT",
            description = "Replace --prefix by this one. Without --prefix, put it before each key.")
    private @Nullable String target;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = {
                "once: write keys without a value, and never a second time (default).",
                "missing: also bring back deleted keys.",
                "overwrite: also replace newer contents."
            })
    private Mode mode = Mode.ONCE;

    @Option(
            names = "--sequence-gap",
            paramLabel = "COUNT",
            description =
                    "In another cluster, sequences skip so many numbers. Choose more than one can have given out since the backup. Default: ${DEFAULT-VALUE}.")
    private long sequenceGap = 1_000_000;

    @Option(
            names = "--users",
            description =
                    "After the keys, add the users that the cluster lacks, with their roles and limits, and the revocations of certificates. Tokens are not restored.")
    private boolean withUsers;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private TransferOptions transfer = new TransferOptions();

    public RestoreCommand(RowVerifier check) {
        this.check = check;
    }

    @Override
    public Integer call() throws CallFailed, IOException {
        UsageException.refuse(sequenceGap < 0, "--sequence-gap is 0 or more, not " + sequenceGap);
        BackupChain chain = BackupChain.of(selected.open(console), selected.number());
        BackupManifest manifest = chain.newest().manifest();
        if (withUsers && !manifest.hasPolicy()) {
            throw new BackupException(
                    "backup " + chain.newest().number() + " has no users and roles. Restore it without --users.");
        }
        RestoreRowsResponse total;
        int users;
        try (BackupProgress progress = new BackupProgress(console);
                BackupTransfer calls = transfer.open(progress)) {
            if (withUsers) {
                try (DotKv db = transfer.connect()) {
                    UserRestore.check(db, manifest.getPolicy());
                }
            }
            BackupRestorer restorer = new BackupRestorer(calls, chain, spec(manifest));
            String clusterId = restorer.begin(check);
            console.say("restoring backup " + chain.newest().number() + " of " + DisplayText.time(manifest.getStarted())
                    + ".");
            if (!clusterId.equals(manifest.getSource().getClusterId())) {
                warn();
            }
            try {
                total = restorer.restore(clusterId);
                users = withUsers ? restoreUsers(manifest.getPolicy()) : 0;
            } catch (CallFailed failure) {
                throw failure.afterOtherWrites(advice(failure.verdict() == RetryDecision.REFUSED));
            }
        }
        print(total, users);
        return ExitCode.OK;
    }

    private static String advice(boolean isRefused) {
        return isRefused
                ? "The restore is incomplete, and stops here again unless the cause is removed."
                : "The restore is incomplete. The same command continues it.";
    }

    /** Returns how many were added. The policy can have changed while the keys were restored. */
    private int restoreUsers(Policy saved) throws BackupException {
        PolicyRestore plan;
        try (DotKv db = transfer.connect()) {
            plan = UserRestore.apply(db, saved);
        } catch (DotKvException failure) {
            String sentence = failure.getMessage() + " " + advice(failure instanceof RefusedException);
            throw new UnknownOutcomeException(
                    sentence,
                    failure.code(),
                    failure.reason(),
                    failure.endpoint().orElse(null),
                    "");
        }
        if (!plan.keptUsers().isEmpty()) {
            console.say("these users have other roles or limits than in the backup, and keep them: "
                    + DisplayText.line(String.join(", ", plan.keptUsers())));
        }
        return plan.addedUsers().size();
    }

    private RestoreSpec spec(BackupManifest manifest) {
        return RestoreSpec.newBuilder()
                .setBackupId(manifest.getId())
                .setSource(manifest.getSource())
                .setPrefixBytes(prefix.bytes())
                .setTarget(target == null ? prefix.bytes().toStringUtf8() : target)
                .setMode(RestoreMode.valueOf(mode.name()))
                .setSequenceGap(sequenceGap)
                .build();
    }

    private void warn() {
        console.say("sequences skip " + DisplayText.number(sequenceGap)
                + " numbers (--sequence-gap). One that gave out more after the backup repeats numbers.");
        console.say("fencing tokens of locks continue above the old ones. Versions of strict keys begin again.");
        console.say("tokens, leases, locks, consumer groups and the history are not restored."
                + (withUsers ? "" : " Users and roles need --users."));
    }

    private void print(RestoreRowsResponse total, int users) {
        switch (output.form()) {
            case RAW -> console.out().println(total.getWritten());
            case JSON -> {
                Map<String, Object> fields =
                        Json.fields(total, "written equal kept expired doneBefore sequences sessions");
                fields.put("users", users);
                console.out().println(Json.of(fields));
            }
            case TABLE -> {
                Table table = new Table().row("written", DisplayText.number(total.getWritten()));
                row(table, "equal", total.getEqual(), "were there already");
                row(table, "kept", total.getKept(), "have other contents; --mode overwrite replaces them");
                row(table, "expired", total.getExpired(), "were skipped");
                row(table, "done before", total.getDoneBefore(), "were skipped; --mode missing looks at them again");
                row(table, "sequences", total.getSequences(), "were raised");
                row(table, "sessions", total.getSessions(), "leases, locks and consumer groups were skipped");
                row(table, "users", users, "were added; create new tokens for them");
                table.printTo(console.out());
            }
        }
    }

    private static void row(Table table, String name, long count, String meaning) {
        if (count > 0) {
            table.row(name, DisplayText.number(count), meaning);
        }
    }
}
