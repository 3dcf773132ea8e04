package io.dotkv.cli.keys;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.DatabaseOption;
import io.dotkv.cli.option.KeyArgument;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.keys.Explanation;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv explain}. */
@Command(
        name = "explain",
        description = {
            "Shows what each replica has for a key, what is missing where and why, and why there are siblings.",
            "It needs no quorum, repairs nothing, and works while replicas are down."
        },
        footer = "%n--output raw prints the findings only, one per line.",
        exitCodeList = {
            "0:ok: the key was explained, whether or not it has a value",
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE_TO_READ,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
public final class ExplainCommand extends ConsoleCommand {
    @Mixin
    private KeyArgument key = new KeyArgument();

    @Mixin
    private DatabaseOption database = new DatabaseOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private FullOption full = new FullOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        Bytes bytes = key.bytes();
        try (DotKv db = options.open()) {
            Explanation<Bytes> explanation =
                    db.keys(database.keys(), Codec.binary()).explain(bytes);
            switch (output.form()) {
                case JSON -> console.out().println(Json.lines(KeyJson.explanation(explanation)));
                case RAW -> explanation.findings().forEach(console.out()::println);
                case TABLE -> table(explanation);
            }
            return ExitCode.OK;
        }
    }

    private void table(Explanation<Bytes> explanation) {
        Table head = new Table().row("key", key.toString());
        head.row(
                "partition",
                explanation.partition() + ", on "
                        + explanation.replicas().stream()
                                .map(Explanation.Replica::node)
                                .collect(Collectors.joining(", ")));
        explanation.replicas().forEach(replica -> head.row(replica.node(), words(replica)));
        head.printTo(console.out());
        for (Explanation.Placement<Bytes> value : explanation.values()) {
            console.out().println();
            Table table =
                    new Table().row("value", DisplayText.text(value.stored().value(), full.room(console)));
            table.row("event", value.stored().dot());
            table.row(
                    "written",
                    DisplayText.time(value.stored().writtenAt()) + ", "
                            + age(value.stored().writtenAt()) + ", by " + value.takenBy());
            value.stored()
                    .expiresAt()
                    .ifPresent(time -> table.row("expires", DisplayText.time(time) + "; reads omit it from then on"));
            table.row("size", DisplayText.count(value.valueBytes(), "byte", "bytes"));
            table.row("on", String.join(", ", value.on()));
            rowOf(table, "missing on", value.missingOn());
            rowOf(table, "replaced on", value.replacedOn());
            rowOf(table, "concurrent with", value.concurrentWith());
            table.printTo(console.out());
        }
        console.out().println();
        explanation.findings().forEach(console.out()::println);
    }

    private static void rowOf(Table table, String name, List<String> items) {
        if (!items.isEmpty()) {
            table.row(name, String.join(", ", items));
        }
    }

    private static String words(Explanation.Replica replica) {
        return replica.state()
                .map(ExplainCommand::words)
                .orElseGet(() -> "not known: " + replica.trouble().orElse(""));
    }

    private static String words(Explanation.State replica) {
        String more = replica.values() > replica.dots().size() ? ", …" : "";
        String values = replica.values() == 0
                ? ""
                : DisplayText.count(replica.values(), "value", "values") + " ("
                        + String.join(", ", replica.dots()) + more + "), "
                        + DisplayText.count(replica.valueBytes(), "byte", "bytes");
        String parts = replica.parts() == 0
                ? ""
                : DisplayText.count(replica.parts(), "part of data types", "parts of data types");
        String what =
                !replica.isFound() ? "no value" : values + (values.isEmpty() || parts.isEmpty() ? "" : "; ") + parts;
        return replica.votes() ? what : what + "; does not vote";
    }

    private static String age(Instant written) {
        long millis = System.currentTimeMillis() - written.toEpochMilli();
        return millis < 0 ? "in the future by this machine's clock" : DisplayText.span(millis) + " ago";
    }
}
