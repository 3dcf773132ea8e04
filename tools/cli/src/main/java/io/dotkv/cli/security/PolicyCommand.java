package io.dotkv.cli.security;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.IssuedToken;
import io.dotkv.client.admin.security.PolicyChange;
import io.dotkv.client.admin.security.SecurityAdmin;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.call.UnknownOutcomeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;

/** A command that reads or changes the access policy. */
abstract class PolicyCommand extends WriteCommand {
    private static final Duration SPREAD = Duration.ofSeconds(3);

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    ClientOptions options = new ClientOptions();

    abstract void run(DotKv db) throws IOException;

    @Override
    public final Integer call() throws IOException {
        try (DotKv db = options.open()) {
            run(db);
        }
        return ExitCode.OK;
    }

    final boolean isJson() {
        return output.form() == Output.JSON;
    }

    final void show(Fields json, Table table) {
        if (isJson()) {
            console.out().println(Json.lines(json));
        } else {
            table.printTo(console.out());
        }
    }

    /** Refuses what the library does not send, as a node would. */
    static <T> T valid(Supplier<T> part) {
        try {
            return part.get();
        } catch (IllegalArgumentException invalid) {
            throw new RefusedException(
                    "Nothing was changed: " + invalid.getMessage() + ".",
                    ErrorCode.FAILED_PRECONDITION,
                    "INVALID_CHANGE",
                    null);
        }
    }

    final void update(DotKv db, String done, PolicyChange change) {
        long revision = untilKnown(db, security -> security.update(change));
        awaitSpread(db, revision);
        console.out().println(isJson() ? Json.lines(new Fields().with("revision", revision)) : done);
    }

    /** Adds a token, and prints its secret with a suffix. */
    final void issue(DotKv db, Function<SecurityAdmin, IssuedToken> creation, String suffix) {
        IssuedToken token = untilKnown(db, creation);
        awaitSpread(db, token.revision());
        String secret = token.secret() + suffix;
        console.out()
                .println(isJson() ? Json.of(new Fields().with("id", token.id()).with("token", secret)) : secret);
        console.say("The token has the id " + token.id() + ". It cannot be shown again.");
    }

    private <T> T untilKnown(DotKv db, Function<SecurityAdmin, T> change) {
        try {
            return change.apply(db.withRetry(Retry.ROUNDS).admin().security());
        } catch (DotKvException failure) {
            if (failure instanceof UnknownOutcomeException) {
                console.say(
                        "The change needs a majority of the cluster register, and may still take effect. See dotkv cluster status, and repeat the command.");
            }
            throw failure;
        }
    }

    /**
     * So the next command finds the change at any node, and the operator learns where a revocation does not hold yet.
     */
    private void awaitSpread(DotKv db, long revision) {
        try {
            List<String> behind = db.admin().security().awaitApplied(revision, SPREAD);
            if (!behind.isEmpty()) {
                console.say("These nodes have not confirmed the change. They apply it when they reach the others: "
                        + String.join(", ", behind) + ".");
            }
        } catch (DotKvException failure) {
            console.say("The change is agreed, but the nodes could not be asked whether they apply it: "
                    + failure.getMessage());
        }
    }
}
