package io.dotkv.cli.backup;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.cli.option.PrefixOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.backup.Backup;
import io.dotkv.client.admin.backup.BackupAdmin;
import io.dotkv.client.admin.backup.BackupChain;
import io.dotkv.client.admin.backup.BackupStream;
import io.dotkv.client.admin.backup.RestoreOptions;
import io.dotkv.client.admin.backup.RestoreResult;
import io.dotkv.client.admin.backup.RowVerifier;
import io.dotkv.client.admin.security.PolicyRestore;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.UnknownOutcomeException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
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
            "5:incomplete: some keys may be restored; the same command continues, with a whole copy of a damaged stream",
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

    @Option(
            names = "--keep-rules",
            description = "Do not give empty databases the rules of partitioning that the backup has recorded.")
    private boolean keepsRules;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private TransferOptions transfer = new TransferOptions();

    public RestoreCommand(RowVerifier check) {
        this.check = check;
    }

    @Override
    public Integer call() throws IOException {
        UsageException.refuse(sequenceGap < 0, "--sequence-gap is 0 or more, not " + sequenceGap);
        BackupChain chain = selected.isStream() ? null : selected.open(console).chain(selected.number());
        RestoreResult result;
        try (InputStream in = chain == null ? selected.input(console) : InputStream.nullInputStream();
                BackupProgress progress = new RestoreProgress();
                DotKv db = transfer.open()) {
            BackupAdmin backups = transfer.backups(db, progress);
            result = chain == null
                    ? backups.restore(BackupStream.open(in), options())
                    : backups.restore(chain, options());
        } catch (UnknownOutcomeException failure) {
            throw failure.getCause() instanceof DotKvException cause ? withAdvice(cause) : failure;
        }
        List<String> kept = result.users().map(PolicyRestore::keptUsers).orElse(List.of());
        if (!kept.isEmpty()) {
            console.say("these users have other roles or limits than in the backup, and keep them: "
                    + DisplayText.line(String.join(", ", kept)));
        }
        print(result, result.users().map(users -> users.addedUsers().size()).orElse(0));
        return ExitCode.OK;
    }

    private RestoreOptions options() {
        RestoreOptions options = RestoreOptions.DEFAULT
                .withPrefix(prefix.text())
                .withMode(RestoreOptions.Mode.valueOf(mode.name()))
                .withSequenceGap(sequenceGap)
                .withVerifier(check);
        options = target == null ? options : options.into(target);
        options = keepsRules ? options.keepingRules() : options;
        return withUsers ? options.withUsers() : options;
    }

    private static UnknownOutcomeException withAdvice(DotKvException cause) {
        String advice = cause instanceof RefusedException
                ? "The restore is incomplete, and stops here again unless the cause is removed."
                : "The restore is incomplete. The same command continues it.";
        return new UnknownOutcomeException(
                cause.getMessage() + " " + advice,
                cause.code(),
                cause.reason(),
                cause.endpoint().orElse(null),
                "");
    }

    private final class RestoreProgress extends BackupProgress {
        RestoreProgress() {
            super(console);
        }

        @Override
        public void ruleNotRestored(int database, String rule, String why) {
            console.say("database " + database + " was partitioned by " + DisplayText.line(rule)
                    + ", and does not get that rule back: " + DisplayText.line(why));
        }

        @Override
        public void restoring(Backup backup, String clusterId) {
            console.say("restoring backup " + backup.number() + " of " + DisplayText.time(backup.started()) + ".");
            if (!clusterId.equals(backup.source().clusterId())) {
                warn();
            }
        }
    }

    private void warn() {
        console.say("sequences skip " + DisplayText.number(sequenceGap)
                + " numbers (--sequence-gap). One that gave out more after the backup repeats numbers.");
        console.say("fencing tokens of locks continue above the old ones. Versions of strict keys begin again.");
        console.say("tokens, leases, locks, consumer groups and the history are not restored."
                + (withUsers ? "" : " Users and roles need --users."));
    }

    private void print(RestoreResult total, int users) {
        switch (output.form()) {
            case RAW -> console.out().println(total.written());
            case JSON ->
                console.out()
                        .println(Json.of(new Fields()
                                .with("written", total.written())
                                .with("equal", total.equal())
                                .with("kept", total.kept())
                                .with("expired", total.expired())
                                .with("doneBefore", total.doneBefore())
                                .with("sequences", total.sequences())
                                .with("sessions", total.sessions())
                                .with("users", users)));
            case TABLE -> {
                Table table = new Table().row("written", DisplayText.number(total.written()));
                row(table, "equal", total.equal(), "were there already");
                row(table, "kept", total.kept(), "have other contents; --mode overwrite replaces them");
                row(table, "expired", total.expired(), "were skipped");
                row(table, "done before", total.doneBefore(), "were skipped; --mode missing looks at them again");
                row(table, "sequences", total.sequences(), "were raised");
                row(table, "sessions", total.sessions(), "leases, locks and consumer groups were skipped");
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
