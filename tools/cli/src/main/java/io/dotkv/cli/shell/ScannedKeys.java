package io.dotkv.cli.shell;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Page;
import io.dotkv.client.keys.Scan;
import io.dotkv.client.strict.StrictScan;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Finds keys by one page of a scan, with a short deadline. Keys that are not text are left out. */
record ScannedKeys(Supplier<DotKv> client) implements Completion.KeySource {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public Found find(String prefix, boolean isStrict) {
        DotKv db = client.get().withTimeout(TIMEOUT);
        try {
            if (isStrict) {
                Page<String> page =
                        db.strict().keyPage(StrictScan.prefix(prefix).withPageSize(Completion.MOST));
                return found(page.items(), page);
            }
            Page<Bytes> page = db.keys(Codec.binary(), Codec.binary())
                    .keyPage(Scan.prefix(prefix).withPageSize(Completion.MOST));
            return found(
                    page.items().stream().flatMap(key -> key.text().stream()).toList(), page);
        } catch (DotKvException unanswered) {
            // The command tells the reason, when it is run.
            return new Found(List.of(), true);
        }
    }

    /** A page of strict keys counts groups, so it may have more keys. */
    private static Found found(List<String> keys, Page<?> page) {
        return new Found(
                keys.stream().limit(Completion.MOST).toList(),
                page.nextToken().isEmpty() && keys.size() <= Completion.MOST);
    }
}
