package io.dotkv.cli.collections;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.UnknownWrite;
import io.dotkv.cli.keys.CallOptions;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.cli.option.RetryOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.data.Bytes;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A command on the collection under one key. Its subclasses differ by their exit codes. */
abstract class OnCollection extends ConsoleCommand {

    static final String NO_ELEMENT = "1:not found: there is no such element";

    @Mixin
    private KeyArgument key = new KeyArgument();

    @Mixin
    CallOptions options = new CallOptions();

    /** Makes the calls, prints the answer, and returns the exit code. */
    abstract int run(CollectionKeys<Bytes, Bytes> collections, Bytes key);

    @Override
    public final Integer call() throws UnknownWrite {
        Bytes bytes = key.bytes();
        try (DotKv db = options.open()) {
            return runWith(db, bytes);
        }
    }

    int runWith(DotKv db, Bytes bytes) throws UnknownWrite {
        return run(options.collections(db), bytes);
    }

    /** Prints an answer that is one number or truth value, under its name in the API. */
    final int show(String name, Object value) {
        switch (options.form()) {
            case JSON -> console.out().println(Json.lines(json().with(name, value)));
            case RAW -> console.out().println(value);
            case TABLE -> new Table().row(name, value.toString()).printTo(console.out());
        }
        return ExitCode.OK;
    }

    /** What each answer in JSON has. */
    Fields json() {
        return new Fields();
    }

    /** Says what the key lacks. */
    final int lacks(String what) {
        console.say(key + " has " + what + ".");
        return ExitCode.NOT_FOUND;
    }

    static List<Bytes> bytes(List<String> texts) {
        return texts.stream().map(Bytes::of).toList();
    }

    /** A read of something that may be missing. */
    @Command(
            exitCodeList = {
                ExitCode.LINE_OK,
                NO_ELEMENT,
                ExitCode.LINE_USAGE,
                ExitCode.LINE_UNAVAILABLE_TO_READ,
                ExitCode.LINE_REFUSED,
                ExitCode.LINE_INTERNAL
            })
    abstract static class Lookup extends OnCollection {}

    /** One write. */
    @Command(
            exitCodeList = {
                ExitCode.LINE_OK,
                ExitCode.LINE_USAGE,
                ExitCode.LINE_UNAVAILABLE,
                ExitCode.LINE_UNKNOWN_OUTCOME,
                ExitCode.LINE_REFUSED,
                ExitCode.LINE_INTERNAL
            })
    abstract static class Write extends OnCollection {

        @Mixin
        private RetryOptions write = new RetryOptions();

        @Override
        final int runWith(DotKv db, Bytes bytes) throws UnknownWrite {
            return write.write(db, its -> {
                CollectionKeys<Bytes, Bytes> collections = options.collections(its);
                return run(write.named(collections::withRequestId, collections::asRetryOf), bytes);
            });
        }

        @Override
        final Fields json() {
            return new Fields().with("requestId", write.requestId());
        }
    }
}
