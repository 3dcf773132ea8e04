package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.format.Progress;
import io.dotkv.cli.option.PrefixOption;
import io.dotkv.cli.option.StrictOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.keys.Scan;
import io.dotkv.client.strict.StrictScan;
import java.util.Map;
import java.util.function.LongPredicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv count}. */
@Command(
        name = "count",
        description = {
            "Counts the keys of the whole cluster, by plain values and data types.",
            "It reads all keys page by page. The pages are not one consistent snapshot.",
            "Strict keys are counted only with --strict, and the keys of the databases 1 to 15 only with --database."
        },
        footer = "%n--output raw prints the number only, without separators.")
public final class CountCommand extends ConsoleCommand {
    @Mixin
    private StrictOption strict = new StrictOption();

    @Mixin
    private PrefixOption prefix = new PrefixOption();

    @Mixin
    private RangeOptions range = new RangeOptions();

    @Option(
            names = "--limit",
            paramLabel = "COUNT",
            description = "Stop counting at this number. Default: 0, no limit.")
    private long limit;

    @Mixin
    private CallOptions options = new CallOptions();

    @Override
    public Integer call() {
        refuse(limit < 0, "--limit is 0 or more, not " + limit);
        try (DotKv db = options.open()) {
            long keys;
            try (Progress progress = new Progress(console)) {
                long most = limit == 0 ? Long.MAX_VALUE : limit;
                LongPredicate goesOn = counted -> {
                    progress.keys(Math.min(counted, most), "counted");
                    return counted < most;
                };
                keys = Math.min(
                        most,
                        strict.isGiven()
                                ? countStrict(db, goesOn)
                                : options.keys(db).count(range.of(Scan.prefix(prefix.text())), goesOn));
            }
            switch (options.form()) {
                case JSON -> console.out().println(Json.of((Object) Map.of("keys", keys)));
                case RAW -> console.out().println(keys);
                case TABLE -> console.out().println(DisplayText.count(keys, "key", "keys"));
            }
        }
        return ExitCode.OK;
    }

    private long countStrict(DotKv db, LongPredicate goesOn) {
        var pages = PageCursor.of(StrictScan.prefix(prefix.text()), StrictScan::after, db.strict()::keyPage);
        long keys = 0;
        do {
            keys += pages.next().size();
        } while (pages.hasNext() && goesOn.test(keys));
        return keys;
    }
}
