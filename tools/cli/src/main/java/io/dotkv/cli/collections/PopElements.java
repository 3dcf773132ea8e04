package io.dotkv.cli.collections;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.data.Bytes;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command that removes elements at one end, and prints them. */
@Command(
        footer = ElementLine.FORMS,
        exitCodeList = {
            ExitCode.LINE_OK,
            OnCollection.NO_ELEMENT,
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE,
            ExitCode.LINE_UNKNOWN_OUTCOME,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
abstract class PopElements extends OnCollection.Write {

    @Option(
            names = "--count",
            paramLabel = "COUNT",
            description = "Maximum number of elements, up to 1000. Fewer are popped if they reach 1 MiB. Default: 1.")
    private int count = 1;

    abstract Stream<ElementLine> pop(CollectionKeys<Bytes, Bytes> collections, Bytes key, int most);

    /** Nothing is shortened, because it cannot be read again. */
    @Override
    final int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
        UsageException.refuse(count < 1, "--count is 1 or more, not " + count);
        List<ElementLine> popped = pop(collections, key, count).toList();
        ElementLine.print(popped, options.form(), console, Integer.MAX_VALUE);
        return popped.isEmpty() ? lacks("no elements") : ExitCode.OK;
    }
}
