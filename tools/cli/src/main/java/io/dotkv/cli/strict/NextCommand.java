package io.dotkv.cli.strict;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Retry;
import io.dotkv.client.strict.SequenceOptions;
import io.dotkv.client.strict.Strict;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv next}. */
@Command(name = "next", description = "Prints unique, increasing numbers of a sequence, one on each line.")
public final class NextCommand extends ConsoleCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the sequence.")
    private String name = "";

    @Option(names = "--count", paramLabel = "COUNT", description = "Consecutive numbers per call. Default: 1.")
    private int count = 1;

    @Option(names = "--calls", paramLabel = "COUNT", description = "Number of calls. Default: 1.")
    private long calls = 1;

    @Option(
            names = "--cache",
            paramLabel = "COUNT",
            description = "Let the node reserve so many numbers at once. They then increase for this command, but not "
                    + "across clients.")
    private int cache;

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        UsageException.refuse(
                count < 1 || calls < 1 || cache < 0, "--count, --calls and --cache take positive numbers");
        SequenceOptions numbers = SequenceOptions.DEFAULT.withCount(count).withCache(cache);
        try (DotKv db = options.open()) {
            Strict<String> strict = db.withRetry(Retry.ROUNDS).strict();
            long last = 0;
            for (long call = 0; call < calls; call++) {
                long first = strict.next(name, numbers.after(last));
                last = first + (count - 1);
                console.out()
                        .println(LongStream.rangeClosed(first, last)
                                .mapToObj(Long::toString)
                                .collect(Collectors.joining("\n")));
            }
        }
        return ExitCode.OK;
    }
}
