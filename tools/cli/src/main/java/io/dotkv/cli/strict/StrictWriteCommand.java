package io.dotkv.cli.strict;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.ConditionalCommand;
import io.dotkv.cli.format.UnknownWrite;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.NonEmptyText;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.RetryDecision;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.BatchResponse;
import io.dotkv.proto.strict.v1.Result;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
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

    abstract BatchRequest.Builder request() throws IOException;

    @Override
    public Integer call() throws CallFailed, UnknownWrite, IOException {
        UsageException.refuse(
                options.timeout().compareTo(LONGEST_TIMEOUT) > 0, "--timeout is at most 55s for a strict write");
        BatchRequest request = BatchRequest.newBuilder()
                .setRequestId(requestId)
                .mergeFrom(request().build())
                .build();
        try (Client client = options.openClient()) {
            return show(client.writeUntilKnown(StrictServiceGrpc.getBatchMethod(), request));
        } catch (CallFailed failure) {
            if (failure.verdict() == RetryDecision.UNKNOWN_OUTCOME) {
                throw new UnknownWrite(failure, request.getRequestId());
            }
            throw failure;
        }
    }

    private int show(BatchResponse response) {
        List<Long> version = response.getVersion() == 0 ? List.of() : List.of(response.getVersion());
        switch (output.form()) {
            case JSON -> console.out().println(Json.of(response));
            case RAW ->
                (response.getNumbersCount() > 0 ? response.getNumbersList() : version).forEach(console.out()::println);
            case TABLE -> {
                Table table = new Table();
                response.getNumbersList().forEach(number -> table.row("number", number.toString()));
                version.forEach(number -> table.row("version", number.toString()));
                response.getCurrentList().forEach(entry -> StrictGetCommand.rows(entry, table));
                table.printTo(console.out());
            }
        }
        if (response.getResult() == Result.APPLIED) {
            return ExitCode.OK;
        }
        console.say((response.getResult() == Result.OUT_OF_BOUNDS
                        ? "the sum would leave its bounds"
                        : "the condition does not hold")
                + "; nothing was changed.");
        return ExitCode.CONDITION_FAILED;
    }
}
