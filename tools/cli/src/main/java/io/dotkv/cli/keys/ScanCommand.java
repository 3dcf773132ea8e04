package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.ContentLines;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.format.StrictJson;
import io.dotkv.cli.option.PrefixOption;
import io.dotkv.cli.option.StrictOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.keys.KeyEntry;
import io.dotkv.client.keys.Keys;
import io.dotkv.client.keys.Scan;
import io.dotkv.client.strict.Strict;
import io.dotkv.client.strict.StrictScan;
import java.util.List;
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
            "Strict keys are listed only with --strict. Those with a tag are in the order of their tags.",
            "The keys of the databases 1 to 15 are listed only with --database."
        },
        footer = "%n--output raw prints the bytes of the keys, each followed by a line feed; --output "
                + "json prints one key per line.")
public final class ScanCommand extends ConsoleCommand {
    /** Of each value on a line of its own: enough to recognise it. */
    private static final int ROOM_FOR_A_VALUE = 60;

    private static final int LEAST_PAGE = 20;
    private static final int PAGE = 1000;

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
    public Integer call() {
        refuse(limit < 0, "--limit is 0 or more, not " + limit);
        boolean isStrict = strict.isGiven();
        boolean withoutValues = keysOnly || options.form() == Output.RAW;
        try (DotKv db = options.open()) {
            list(
                    isStrict
                            ? strictLines(db.strict(Codec.binary()), withoutValues)
                            : lines(options.keys(db), withoutValues));
        }
        return ExitCode.OK;
    }

    /** Reads small pages if few keys are wanted. One key more shows whether others follow. */
    private PageCursor<Line> lines(Keys<Bytes, Bytes> keys, boolean withoutValues) {
        Scan ascending =
                range.of(Scan.prefix(prefix.text())).withPageSize(Math.clamp(wanted(), LEAST_PAGE, PAGE - 1) + 1);
        Scan scan = reverse ? ascending.reversed() : ascending;
        return withoutValues
                ? PageCursor.of(scan, Scan::after, keys::keyPage).map(Line::of)
                : PageCursor.of(scan, Scan::after, keys::page)
                        .map(entry -> new Line(entry.key(), () -> KeyJson.entry(entry), () -> what(entry)));
    }

    private PageCursor<Line> strictLines(Strict<Bytes> keys, boolean withoutValues) {
        StrictScan scan = StrictScan.prefix(prefix.text());
        return withoutValues
                ? PageCursor.of(scan, StrictScan::after, keys::keyPage).map(key -> Line.of(Bytes.of(key)))
                : PageCursor.of(scan, StrictScan::after, keys::page)
                        .map(entry -> new Line(
                                Bytes.of(entry.key()), () -> StrictJson.of(entry), () -> shortened(entry.value())));
    }

    private long wanted() {
        return limit == 0 ? Long.MAX_VALUE : limit;
    }

    /** A key in each form of output. */
    private record Line(Bytes key, Supplier<Object> json, Supplier<String> what) {
        static Line of(Bytes key) {
            return new Line(key, () -> KeyJson.key(key), () -> "");
        }
    }

    private void list(PageCursor<Line> pages) {
        long left = wanted();
        boolean cut = false;
        while (pages.hasNext() && !cut) {
            List<Line> page = pages.next();
            cut = page.size() > left || (page.size() == left && pages.hasNext());
            show(page.stream().limit(left).toList());
            left -= Math.min(left, page.size());
        }
        if (cut) {
            console.say("there are more keys; --limit 0 lists all.");
        }
    }

    private void show(List<Line> page) {
        switch (options.form()) {
            case JSON -> page.forEach(line -> console.out().println(Json.of(line.json.get())));
            case RAW -> page.forEach(line -> console.rawLine(line.key));
            case TABLE -> {
                Table table = new Table();
                page.forEach(line -> table.row(DisplayText.line(line.key), line.what.get()));
                table.printTo(console.out());
            }
        }
    }

    private String shortened(Bytes value) {
        int room = full.room(console) == Integer.MAX_VALUE ? Integer.MAX_VALUE : ROOM_FOR_A_VALUE;
        return DisplayText.line(DisplayText.text(value, room));
    }

    private String what(KeyEntry<Bytes, Bytes> entry) {
        String types = entry.types().stream().map(ContentLines::name).collect(Collectors.joining(", "));
        if (!entry.isFound() && !entry.leftOut().isEmpty()) {
            return "(a value that is too long to list" + (types.isEmpty() ? "" : ", " + types) + ")";
        } else if (!entry.isFound()) {
            return "(" + types + ")";
        }
        int others = entry.stored().size() - 1;
        return shortened(entry.newest().orElseThrow())
                + (others == 0
                        ? ""
                        : " (and " + DisplayText.count(others, "concurrent value", "concurrent values") + ")")
                + (types.isEmpty() ? "" : " (" + types + ")");
    }
}
