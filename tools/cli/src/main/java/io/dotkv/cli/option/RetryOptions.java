package io.dotkv.cli.option;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.format.UnknownWrite;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Retry;
import io.dotkv.client.call.UnknownOutcomeException;
import java.util.UUID;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The request id of a write, and whether to retry it. */
public class RetryOptions {

    @Option(
            names = "--request-id",
            paramLabel = "ID",
            converter = NonEmptyText.class,
            description = "Id of this write. A retry with the same id is the same write. Default: a generated id.")
    private String requestId = "";

    @Option(
            names = "--retry",
            description = "Retry as the same write until it succeeds, is refused, or --timeout expires.")
    private boolean retry;

    @Option(
            names = "--repeated",
            description =
                    "An earlier command with this --request-id may have applied the write. Ask a quorum for it first.")
    private boolean isRepeated;

    /** Whether the write is retried until its outcome is known. */
    public boolean isRetried() {
        return retry;
    }

    /** Whether the write can have several attempts. */
    public boolean mayHaveAttempts() {
        return retry || isRepeated;
    }

    /** Whether the write has its name: given on the command line, or made for its first call. */
    public boolean isNamed() {
        return !requestId.isEmpty();
    }

    /** The id of this write, the same at each call. */
    public String requestId() {
        if (requestId.isEmpty()) {
            refuse(isRepeated, "--repeated needs the --request-id of the earlier command.");
            requestId = UUID.randomUUID().toString();
        }
        return requestId;
    }

    /** Gives the id to the second function if the command repeats an earlier one, and otherwise to the first. */
    public <T> T named(Function<String, T> asFirst, Function<String, T> asRetry) {
        return named("", asFirst, asRetry);
    }

    /** The same for one of several writes, whose id ends with a suffix. */
    public <T> T named(String suffix, Function<String, T> asFirst, Function<String, T> asRetry) {
        String id = requestId() + suffix;
        return (isRepeated ? asRetry : asFirst).apply(id);
    }

    /** The options with which a later command repeats this write. */
    public String forRepetition() {
        return "--request-id " + requestId() + " --repeated";
    }

    /** Makes the write through a view of the client that retries as the options say. */
    public <R> R write(DotKv db, Function<DotKv, R> write) throws UnknownWrite {
        try {
            return write.apply(retry ? db.withRetry(Retry.ROUNDS) : db);
        } catch (UnknownOutcomeException failure) {
            throw new UnknownWrite(failure, forRepetition());
        }
    }
}
