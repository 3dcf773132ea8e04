package io.dotkv.cli.collections;

import com.google.common.collect.Lists;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.keys.ExpiryOptions;
import io.dotkv.cli.keys.FullOption;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.ElementRange;
import io.dotkv.client.collections.StoredCollection;
import io.dotkv.client.collections.StoredHash;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv hash}. */
@Command(
        name = "hash",
        description = "Reads and changes hashes of any size: fields with values.",
        subcommands = {
            HashCommand.Put.class,
            HashCommand.Get.class,
            HashCommand.Remove.class,
            HashCommand.Increment.class,
            HashCommand.Expire.class,
            HashCommand.Persist.class,
            HashCommand.Size.class,
            HashCommand.Elements.class
        })
public final class HashCommand extends KindCommand<Map.Entry<Bytes, Bytes>> {
    @Override
    StoredCollection<Map.Entry<Bytes, Bytes>> collection(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
        return collections.hash(key, Codec.binary());
    }

    @Override
    ElementLine line(Map.Entry<Bytes, Bytes> field) {
        return ElementLine.field(field);
    }

    @Override
    PageCursor<ElementLine> lines(CollectionKeys<Bytes, Bytes> collections, Bytes key, ElementRange range) {
        return PageCursor.of(range, ElementRange::after, collections.hash(key, Codec.binary())::fieldPage)
                .map(field -> line(Map.entry(field.name(), field.value())).expiring(field.expiresAt()));
    }

    @Command(name = "put", description = "Writes fields of a hash, and prints how many are new.")
    static final class Put extends OnCollection.Write {

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "FIELD VALUE",
                description = "Up to 1000 fields, each followed by its value.")
        private List<String> words = new ArrayList<>();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            UsageException.refuse(words.size() % 2 != 0, "the last FIELD has no VALUE");
            Map<Bytes, Bytes> fields = new LinkedHashMap<>();
            Lists.partition(bytes(words), 2).forEach(pair -> fields.put(pair.getFirst(), pair.getLast()));
            return show("added", collections.hash(key, Codec.binary()).putAll(fields));
        }
    }

    @Command(
            name = "get",
            description = "Prints the value of a field.",
            footer = "%n--output raw prints its bytes, and nothing else.")
    static final class Get extends OnCollection.Lookup {

        @Parameters(index = "1", paramLabel = "FIELD", description = "The field.")
        private String field = "";

        @Mixin
        private FullOption full = new FullOption();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            Bytes value = collections.hash(key).get(field).orElse(null);
            if (value == null) {
                return lacks("no field " + DisplayText.line(field));
            }
            switch (options.form()) {
                case JSON ->
                    console.out().println(Json.lines(ElementLine.value(value).json()));
                case RAW -> console.bytes().writeBytes(value.toByteArray());
                case TABLE -> console.out().println(DisplayText.text(value, full.room(console)));
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "remove", description = "Removes fields from a hash, and prints how many were there.")
    static final class Remove extends OnCollection.Write {

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "FIELD", description = "Up to 1000 fields.")
        private List<String> fields = new ArrayList<>();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("removed", collections.hash(key).removeAll(fields));
        }
    }

    @Command(name = "increment", description = "Adds to the integer in a field. A missing field counts as 0.")
    static final class Increment extends OnCollection.Write {

        @Parameters(index = "1", paramLabel = "FIELD", description = "The field.")
        private String field = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "AMOUNT",
                description = "Negative to subtract. Default: 1.")
        private long amount = 1;

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("value", collections.hash(key).increment(field, amount));
        }
    }

    @Command(name = "expire", description = "Sets when fields of a hash expire, and prints how many were there.")
    static final class Expire extends OnCollection.Write {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "FIELD", description = "Up to 1000 fields.")
        private List<String> fields = new ArrayList<>();

        @Mixin
        private ExpiryOptions expiry = new ExpiryOptions();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            StoredHash<String, Bytes> hash = collections.hash(key);
            return show(
                    "changed",
                    expiry.apply(ttl -> hash.expire(fields, ttl), time -> hash.expire(fields, time))
                            .orElseThrow(() -> new UsageException(
                                    "give --ttl or --expires-at; dotkv hash persist removes the expiry")));
        }
    }

    @Command(name = "persist", description = "Removes the expiry of fields, and prints how many had one.")
    static final class Persist extends OnCollection.Write {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "FIELD", description = "Up to 1000 fields.")
        private List<String> fields = new ArrayList<>();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("changed", collections.hash(key).persist(fields));
        }
    }

    @Command(name = "size", description = "Prints the number of fields of a hash.")
    static final class Size extends CountElements {}

    @Command(name = "scan", description = "Lists the fields of a hash with their values, in an arbitrary order.")
    static final class Elements extends ScanElements {}
}
