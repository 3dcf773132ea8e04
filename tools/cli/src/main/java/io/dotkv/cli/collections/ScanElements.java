package io.dotkv.cli.collections;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.keys.FullOption;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.ElementRange;
import io.dotkv.client.data.Bytes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * A command that prints a range of a collection, page by page.
 */
@Command(footer = ElementLine.FORMS)
abstract class ScanElements extends OnCollection {

    private static final int DEFAULT_LIMIT = 1000;

    @Option(
            names = "--limit",
            paramLabel = "COUNT",
            description = "Maximum number of elements; 0 for all. Default: " + DEFAULT_LIMIT + ".")
    private @Nullable Long limit;

    @Mixin
    private FullOption full = new FullOption();

    @ParentCommand
    private @Nullable KindCommand<?> parent;

    ElementRange range() {
        return ElementRange.ALL;
    }

    /** It asks for one element more than it prints, which shows whether others follow. */
    @Override
    final int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
        long wanted = limit == null ? DEFAULT_LIMIT : limit;
        UsageException.refuse(wanted < 0, "--limit is 0 or more, not " + wanted);
        long left = wanted == 0 ? Long.MAX_VALUE - 1 : Math.min(wanted, Long.MAX_VALUE - 1);
        PageCursor<ElementLine> pages =
                Objects.requireNonNull(parent).lines(collections, key, range().withLimit(left + 1));
        while (pages.hasNext()) {
            List<ElementLine> page = pages.next();
            ElementLine.print(page.stream().limit(left).toList(), options.form(), console, full.room(console));
            left -= page.size();
        }
        if (left < 0 && limit == null) {
            console.say("there are more elements; --limit 0 lists all.");
        }
        return ExitCode.OK;
    }

    /**
     * The same for a sorted set or list.
     */
    abstract static class InOrder extends ScanElements {

        @Option(names = "--reverse", description = "Begin at the other end.")
        private boolean reverse;

        @Option(
                names = "--offset",
                paramLabel = "COUNT",
                description = "Skip so many elements, at the cost of a step for each.")
        private long offset;

        @Override
        ElementRange range() {
            UsageException.refuse(offset < 0, "--offset is 0 or more; --reverse counts from the other end");
            return (reverse ? ElementRange.ALL.reversed() : ElementRange.ALL).withOffset(offset);
        }
    }
}
