package io.dotkv.transfer;

import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.format.TypeNames;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.ElementRange;
import io.dotkv.client.collections.StoredInfo;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.types.ContentPage;
import io.dotkv.client.types.Types;
import io.dotkv.commands.verbs.StringPart;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads large collections from the cluster. A paged read has all that is in a field, and the expiries of single
 * elements. Only the scan of a collection has the order of a list.
 */
record ClusterElements(DotKv db, Consistency level) implements LargeKeys {

    @Override
    public Content<Bytes> read(Bytes key, Parts parts) throws IOException {
        Types<Bytes, Bytes> types = db.types(Codec.binary(), Codec.binary()).withConsistency(level);
        ContentPage<Bytes> page = types.readPage(key, Optional.empty());
        Content<Bytes> rest = Contents.withoutLarge(page.content());
        if (page.content().large().contains(DataType.LIST)) {
            list(key, parts);
        }
        boolean hasStream = page.content().large().contains(TypeNames.STREAM);
        boolean hasOthers =
                page.content().large().stream().anyMatch(type -> type != DataType.LIST && type != TypeNames.STREAM);
        while (hasOthers && page.nextToken().isPresent()) {
            page = types.readPage(key, page.nextToken());
            if (!page.content().has(DataType.LIST) && !page.content().has(TypeNames.STREAM)) {
                parts.take(page.content(), page.expiresAt());
            }
        }
        if (hasStream) {
            stream(key, parts);
        }
        return rest;
    }

    @Override
    public void readString(Bytes key, Consumer<DumpEntry> parts) throws IOException {
        new RedisView(db, level)
                .readString(
                        key,
                        (_, _, expiresMillis, elements) -> elements.forEach(
                                each -> parts.accept(DumpEntry.stringPart(key, StringPart.of(each), expiresMillis))));
    }

    private CollectionKeys<Bytes, Bytes> collections() {
        return db.collections(Codec.binary(), Codec.binary()).withConsistency(level);
    }

    private void stream(Bytes key, Parts parts) throws IOException {
        Optional<Instant> expiresAt = collections().inspect(key).flatMap(StoredInfo::expiresAt);
        PageCursor<StoredRecord> pages =
                new PageCursor<>(token -> collections().readRecords(key, StoredKind.STREAM, token));
        while (pages.hasNext()) {
            parts.take(Contents.STREAM, pages.next(), expiresAt);
        }
    }

    private void list(Bytes key, Parts parts) throws IOException {
        CollectionKeys<Bytes, Bytes> collections = collections();
        Optional<Instant> expiresAt = collections.inspect(key).flatMap(StoredInfo::expiresAt);
        PageCursor<Bytes> pages = PageCursor.of(ElementRange.ALL, ElementRange::after, collections.list(key)::page);
        while (pages.hasNext()) {
            parts.take(Contents.ofList(pages.next()), expiresAt);
        }
    }
}
