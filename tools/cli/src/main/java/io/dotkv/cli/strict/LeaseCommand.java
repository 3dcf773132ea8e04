package io.dotkv.cli.strict;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.ConditionalCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Retry;
import io.dotkv.client.locks.Leases;
import io.dotkv.client.locks.LockResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv lease}. */
@Command(
        name = "lease",
        description = {
            "Manages a lease and its locks step by step. dotkv lock does all steps around a command.",
            "grant              prints the id of a new lease",
            "keep-alive ID      begins its time again",
            "lock ID NAME       gets a lock, and prints the fencing token",
            "unlock ID NAME     frees the lock",
            "revoke ID          ends the lease and frees all its locks"
        })
public final class LeaseCommand extends ConditionalCommand {
    @Parameters(
            arity = "1..3",
            paramLabel = "ACTION [ID [NAME]]",
            hideParamSyntax = true,
            description = "One of the above.")
    private List<String> words = new ArrayList<>();

    @Option(names = "--ttl", paramLabel = "TIME", description = "For grant: the time of the lease. Default: 10s.")
    private Duration ttl = Duration.ofSeconds(10);

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        try (DotKv db = options.open()) {
            Leases leases = db.withRetry(Retry.ROUNDS).locks().leases();
            switch (words.getFirst() + "/" + (words.size() - 1)) {
                case "grant/0" -> console.out().println(leases.grant(ttl));
                case "keep-alive/1" -> leases.keepAlive(words.get(1));
                case "revoke/1" -> leases.revoke(words.get(1));
                case "unlock/2" -> leases.unlock(words.get(1), words.get(2));
                case "lock/2" -> {
                    LockResult result = leases.lock(words.get(1), words.get(2));
                    if (!result.isAcquired()) {
                        console.say(LockNotices.heldBy(result.holders()) + ".");
                        return ExitCode.CONDITION_FAILED;
                    }
                    console.out().println(result.token().getAsLong());
                }
                default ->
                    throw new UsageException("write grant, keep-alive ID, lock ID NAME, unlock ID NAME or revoke ID");
            }
        }
        return ExitCode.OK;
    }
}
