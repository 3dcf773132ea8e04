package io.dotkv.cli.keys;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.ContentJson;
import io.dotkv.cli.option.KeyForm;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.types.SetOperand;
import io.dotkv.client.types.SetOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv combine}. */
@Command(
        name = "combine",
        description = {
            "Prints the union, intersection or difference of the sets of several keys.",
            "The difference has the elements of the first set that are in no other. A key without a set counts as an "
                    + "empty set. The keys are not read as one snapshot. Nothing is stored."
        },
        footer = "%n--output raw prints the bytes of the elements, each followed by a line feed.")
public final class CombineCommand extends ConsoleCommand {
    /** The operations, by the names that they have in the API. */
    private enum Combination {
        UNION,
        INTERSECTION,
        DIFFERENCE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(index = "0", paramLabel = "OPERATION", description = "One of: ${COMPLETION-CANDIDATES}.")
    private Combination operation = Combination.UNION;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "KEY",
            description = "Up to 100 keys, as text unless --raw-key is given.")
    private List<String> keys = new ArrayList<>();

    @Mixin
    private KeyForm writing = new KeyForm();

    @Option(names = "--remove-wins", description = "Use the remove-wins sets of the keys, not their add-wins sets.")
    private boolean removeWins;

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() {
        List<SetOperand<Bytes>> sets = keys.stream()
                .map(key -> new SetOperand<>(writing.bytes(key), removeWins))
                .toList();
        try (DotKv db = options.open()) {
            Set<Bytes> elements = options.types(db).combineSets(SetOperation.valueOf(operation.name()), sets);
            switch (options.form()) {
                case JSON -> console.out().println(Json.lines(Map.of("set", ContentJson.OUTPUT.set(elements))));
                case RAW -> elements.forEach(console::rawLine);
                case TABLE -> elements.forEach(element -> console.out().println(DisplayText.line(element)));
            }
        }
        return ExitCode.OK;
    }
}
