package io.dotkv.cli.collections;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.GroupCommand;
import io.dotkv.cli.keys.ExpiryOptions;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.StoredInfo;
import io.dotkv.client.data.Bytes;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dotkv collection}. */
@Command(
        name = "collection",
        description =
                "Describes, expires or deletes a whole set, hash, sorted set, list or stream, in the same time for any size.",
        subcommands = {
            CollectionCommand.Describe.class,
            CollectionCommand.Expire.class,
            CollectionCommand.Persist.class,
            CollectionCommand.Delete.class
        })
public final class CollectionCommand extends GroupCommand {

    @Command(
            name = "describe",
            description = "Shows the kind, size and expiry of a collection.",
            footer = "%n--output raw prints the kind.")
    static final class Describe extends OnCollection.Lookup {

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return collections.inspect(key).map(this::print).orElseGet(() -> lacks("no collection"));
        }

        private int print(StoredInfo info) {
            String kind = info.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
            switch (options.form()) {
                case JSON ->
                    console.out()
                            .println(Json.lines(json().with("kind", info.kind())
                                    .with("size", info.size())
                                    .with("expiresAt", info.expiresAt())));
                case RAW -> console.out().println(kind);
                case TABLE ->
                    new Table()
                            .row("kind", kind)
                            .row("size", Long.toString(info.size()))
                            .row(
                                    "expires",
                                    info.expiresAt().map(DisplayText::time).orElse("never"))
                            .printTo(console.out());
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "expire", description = "Sets when a collection expires, also with elements that are added later.")
    static final class Expire extends OnCollection.Write {

        @Mixin
        private ExpiryOptions expiry = new ExpiryOptions();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show(
                    "changed",
                    expiry.apply(ttl -> collections.expire(key, ttl), time -> collections.expire(key, time))
                            .orElseThrow(() -> new UsageException(
                                    "give --ttl or --expires-at; dotkv collection persist removes the expiry")));
        }
    }

    @Command(name = "persist", description = "Removes the expiry of a collection.")
    static final class Persist extends OnCollection.Write {

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("changed", collections.persist(key));
        }
    }

    @Command(name = "delete", description = "Deletes a key with all its elements. Their space is freed afterwards.")
    static final class Delete extends OnCollection.Write {

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("deleted", collections.delete(key));
        }
    }
}
