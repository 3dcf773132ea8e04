package io.dotkv.cli.collections;

import com.google.common.collect.Lists;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.Fields;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.ElementRange;
import io.dotkv.client.collections.StoredCollection;
import io.dotkv.client.collections.StoredStream;
import io.dotkv.client.collections.StreamGroupInfo;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.StreamEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv stream}. */
@Command(
        name = "stream",
        description = {
            "Reads and changes streams: entries in the order of their ids.",
            "Redis clients create and use their consumer groups."
        },
        subcommands = {
            StreamCommand.Append.class,
            StreamCommand.Remove.class,
            StreamCommand.Trim.class,
            StreamCommand.Size.class,
            StreamCommand.Elements.class,
            StreamCommand.Groups.class
        })
public final class StreamCommand extends KindCommand<StreamEntry<Bytes>> {

    @Override
    StoredCollection<StreamEntry<Bytes>> collection(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
        return collections.stream(key);
    }

    @Override
    ElementLine line(StreamEntry<Bytes> entry) {
        return ElementLine.entry(entry);
    }

    @Command(
            name = "append",
            description = {
                "Adds an entry to a stream, and prints its id.",
                "Repeating it after an unknown outcome can add a second entry."
            })
    static final class Append extends OnCollection.Write {
        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "FIELD VALUE",
                description = "Up to 1000 fields, each followed by its value.")
        private List<String> words = new ArrayList<>();

        @Option(
                names = "--id",
                paramLabel = "ID",
                description = "An id above the last, such as 5-1. Default: by the time.")
        private String id = "";

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            UsageException.refuse(words.size() % 2 != 0, "the last FIELD has no VALUE");
            List<Map.Entry<Bytes, Bytes>> fields = Lists.partition(bytes(words), 2).stream()
                    .map(pair -> Map.entry(pair.getFirst(), pair.getLast()))
                    .toList();
            return show("id", collections.stream(key).append(new StreamEntry<>(id, fields)));
        }
    }

    @Command(name = "remove", description = "Removes entries from a stream, and prints how many were there.")
    static final class Remove extends OnCollection.Write {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "ID", description = "Up to 1000 ids.")
        private List<String> ids = new ArrayList<>();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("removed", collections.stream(key).removeAll(ids));
        }
    }

    @Command(name = "trim", description = "Removes the oldest entries of a stream, and prints how many.")
    static final class Trim extends OnCollection.Write {
        @Option(names = "--max-size", paramLabel = "COUNT", description = "Keep the newest so many entries.")
        private @Nullable Long maxSize;

        @Option(names = "--min-id", paramLabel = "ID", description = "Keep the entries from this id on.")
        private String minId = "";

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            UsageException.refuse((maxSize == null) == minId.isEmpty(), "give either --max-size or --min-id");
            UsageException.refuse(maxSize != null && maxSize < 0, "--max-size is 0 or more");
            StoredStream<Bytes> stream = collections.stream(key);
            return show("removed", maxSize == null ? stream.trimBelow(minId) : stream.trimToSize(maxSize));
        }
    }

    @Command(name = "size", description = "Prints the number of entries of a stream.")
    static final class Size extends CountElements {}

    @Command(name = "scan", description = "Lists the entries of a stream from the oldest: all, or a range.")
    static final class Elements extends ScanElements.InOrder {
        @Option(names = "--min-id", paramLabel = "ID", description = "Only entries from this id on.")
        private String minId = "";

        @Option(names = "--max-id", paramLabel = "ID", description = "Only entries up to this id.")
        private String maxId = "";

        @Override
        ElementRange range() {
            return super.range().withMinId(minId).withMaxId(maxId);
        }
    }

    @Command(
            name = "groups",
            description = "Lists the consumer groups of a stream.",
            footer = "%n--output json prints one group per line; --output raw prints their names.")
    static final class Groups extends OnCollection.Lookup {
        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            if (collections.inspect(key).isEmpty()) {
                return lacks("no stream");
            }
            ElementLine.print(
                    Lists.transform(collections.stream(key).groups(), Groups::line),
                    options.form(),
                    console,
                    Integer.MAX_VALUE);
            return ExitCode.OK;
        }

        private static ElementLine line(StreamGroupInfo group) {
            return new ElementLine(
                    new Fields()
                            .bytes("name", "rawName", group.name())
                            .with("consumers", group.consumers())
                            .with("pending", group.pending())
                            .with("lastDeliveredId", group.lastDeliveredId()),
                    List.of(group.name()),
                    Optional.of(DisplayText.count(group.consumers(), "consumer", "consumers") + ", "
                            + DisplayText.number(group.pending()) + " pending, delivered up to "
                            + group.lastDeliveredId()));
        }
    }
}
