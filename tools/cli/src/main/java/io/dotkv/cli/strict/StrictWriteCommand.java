package io.dotkv.cli.strict;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.ConditionalCommand;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.StrictJson;
import io.dotkv.cli.format.UnknownWrite;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.NonEmptyText;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Retry;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.strict.StrictBatch;
import io.dotkv.client.strict.StrictBatchResult;
import io.dotkv.client.strict.StrictVerdict;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A command that sends one batch. It retries with the same request id until it knows the outcome or its time is over.
 */
@Command(footer = "%n--output raw prints the sums of increments, or else the new version.")
abstract class StrictWriteCommand extends ConditionalCommand {
    /** Retries must end while the nodes remember the request id. */
    private static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(55);

    @Option(
            names = "--request-id",
            paramLabel = "ID",
            converter = NonEmptyText.class,
            description = "Id of this write. A retry with it within 60 s is the same write. Default: a generated id.")
    private String requestId = UUID.randomUUID().toString();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    abstract Consumer<StrictBatch<Bytes>> operations() throws IOException;

    @Override
    public Integer call() throws UnknownWrite, IOException {
        UsageException.refuse(
                options.timeout().compareTo(LONGEST_TIMEOUT) > 0, "--timeout is at most 55s for a strict write");
        Consumer<StrictBatch<Bytes>> operations = operations();
        try (DotKv db = options.open()) {
            return show(db.withRetry(Retry.ROUNDS)
                    .strict(Codec.binary())
                    .batch(batch -> operations.accept(batch.requestId(requestId))));
        } catch (UnknownOutcomeException failure) {
            throw new UnknownWrite(
                    failure, "--request-id " + failure.requestId().orElse(requestId));
        }
    }

    private int show(StrictBatchResult<Bytes> result) {
        List<Long> version = result.version() == 0 ? List.of() : List.of(result.version());
        switch (output.form()) {
            case JSON -> console.out().println(Json.lines(json(result)));
            case RAW -> (result.numbers().isEmpty() ? version : result.numbers()).forEach(console.out()::println);
            case TABLE -> {
                Table table = new Table();
                result.numbers().forEach(number -> table.row("number", number.toString()));
                version.forEach(number -> table.row("version", number.toString()));
                result.current().forEach((key, entry) -> StrictGetCommand.rows(key, entry, table));
                table.printTo(console.out());
            }
        }
        if (result.isApplied()) {
            return ExitCode.OK;
        }
        console.say((result.verdict() == StrictVerdict.OUT_OF_BOUNDS
                        ? "the sum would leave its bounds"
                        : "the condition does not hold")
                + "; nothing was changed.");
        return ExitCode.CONDITION_FAILED;
    }

    private static Fields json(StrictBatchResult<Bytes> result) {
        List<Fields> current = new ArrayList<>();
        result.current().forEach((key, entry) -> current.add(StrictJson.of(key, entry)));
        return new Fields()
                .with("result", result.verdict().name())
                .with("version", result.version())
                .with("numbers", result.numbers())
                .with("current", current);
    }
}
