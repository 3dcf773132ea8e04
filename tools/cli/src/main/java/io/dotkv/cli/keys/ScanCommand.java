package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.protobuf.ByteString;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.option.PrefixOption;
import io.dotkv.cli.option.StrictOption;
import io.dotkv.cli.transfer.KeyScan;
import io.dotkv.cli.transfer.StrictKeyScan;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.Form;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv scan}. */
@Command(
        name = "scan",
        description = {
            "Lists keys in byte order, each with its newest value, its number of siblings and its data types.",
            "Pages are read one after the other and are not one consistent snapshot. To copy data, use dump.",
            "Strict keys are listed only with --strict. Those with a tag are in the order of their tags."
        },
        footer = "%n--output raw prints the bytes of the keys, each followed by a line feed; --output "
                + "json prints one key per line.")
public final class ScanCommand extends ConsoleCommand {
    /** Of each value on a line of its own: enough to recognise it. */
    private static final int ROOM_FOR_A_VALUE = 60;

    @Mixin
    private StrictOption strict = new StrictOption();

    @Mixin
    private PrefixOption prefix = new PrefixOption();

    @Mixin
    private RangeOptions range = new RangeOptions();

    @Option(names = "--reverse", description = "List the same keys in descending order.")
    private boolean reverse;

    @Option(names = "--keys-only", description = "List the keys without their values.")
    private boolean keysOnly;

    @Option(
            names = "--limit",
            paramLabel = "COUNT",
            defaultValue = "1000",
            description = "Maximum number of keys; 0 for all. Default: ${DEFAULT-VALUE}.")
    private long limit = 1000;

    @Mixin
    private FullOption full = new FullOption();

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() throws CallFailed {
        refuse(limit < 0, "--limit is 0 or more, not " + limit);
        boolean isStrict = strict.isGiven();
        boolean withoutValues = keysOnly || options.form() == Output.RAW;
        try (Client client = options.openClient()) {
            if (isStrict) {
                StrictKeyScan scan = new StrictKeyScan(client, prefix.bytes()).keysOnly(withoutValues);
                list(
                        scan::hasNext,
                        scan::next,
                        entry -> new Line(entry.getKeyBytes(), () -> json(entry), () -> what(entry)));
            } else {
                Form form = options.form() == Output.JSON ? Form.FORM_UNSPECIFIED : Form.RAW;
                KeyScan scan = new KeyScan(client, options.consistency(), prefix.bytes(), form)
                        .within(range.start(), range.end(), reverse)
                        .keysOnly(withoutValues)
                        .expecting(wanted());
                list(
                        scan::hasNext,
                        scan::next,
                        entry -> new Line(DisplayText.keyBytes(entry), () -> json(entry), () -> what(entry)));
            }
        }
        return ExitCode.OK;
    }

    private long wanted() {
        return limit == 0 ? Long.MAX_VALUE : limit;
    }

    /** A key in each form of output. */
    private record Line(ByteString key, Supplier<String> json, Supplier<String> what) {}

    private interface Pages<E> {
        List<E> next() throws CallFailed;
    }

    private <E> void list(BooleanSupplier hasNext, Pages<E> pages, Function<E, Line> line) throws CallFailed {
        long left = wanted();
        boolean cut = false;
        while (hasNext.getAsBoolean() && !cut) {
            List<E> page = pages.next();
            cut = page.size() > left || (page.size() == left && hasNext.getAsBoolean());
            show(page.stream().limit(left).map(line).toList());
            left -= Math.min(left, page.size());
        }
        if (cut) {
            console.say("there are more keys; --limit 0 lists all.");
        }
    }

    private void show(List<Line> page) {
        switch (options.form()) {
            case JSON -> page.forEach(line -> console.out().println(line.json.get()));
            case RAW -> page.forEach(line -> console.rawLine(line.key));
            case TABLE -> {
                Table table = new Table();
                page.forEach(line -> table.row(DisplayText.line(line.key), keysOnly ? "" : line.what.get()));
                table.printTo(console.out());
            }
        }
    }

    private String json(io.dotkv.proto.strict.v1.Entry entry) {
        return keysOnly ? Json.of(Json.fields(entry, "key")) : Json.lineOf(entry);
    }

    private String what(io.dotkv.proto.strict.v1.Entry entry) {
        return shortened(entry.getValueBytes().concat(entry.getRawValue()));
    }

    private String shortened(ByteString value) {
        int room = full.room(console) == Integer.MAX_VALUE ? Integer.MAX_VALUE : ROOM_FOR_A_VALUE;
        return DisplayText.line(DisplayText.text(value, room));
    }

    private String json(Entry entry) {
        return keysOnly ? Json.of(Json.fields(entry, entry.hasKey() ? "key" : "rawKey")) : Json.lineOf(entry);
    }

    private String what(Entry entry) {
        String types = entry.getTypesList().stream()
                .map(type -> type.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .collect(Collectors.joining(", "));
        if (entry.getValuesCount() == 0) {
            return "(" + types + ")";
        }
        int others = entry.getValuesCount() - 1;
        return shortened(DisplayText.bytes(entry.getValues(0)))
                + (others == 0
                        ? ""
                        : " (and " + DisplayText.count(others, "concurrent value", "concurrent values") + ")")
                + (types.isEmpty() ? "" : " (" + types + ")");
    }
}
