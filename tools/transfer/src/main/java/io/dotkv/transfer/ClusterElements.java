package io.dotkv.transfer;

import io.dotkv.cli.format.PageCursor;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.collections.CollectionInfo;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.ElementRange;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.types.ContentPage;
import io.dotkv.client.types.Types;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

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
        boolean hasOthers = page.content().large().stream().anyMatch(type -> type != DataType.LIST);
        while (hasOthers && page.nextToken().isPresent()) {
            page = types.readPage(key, page.nextToken());
            if (!page.content().has(DataType.LIST)) {
                parts.take(page.content(), page.expiresAt());
            }
        }
        return rest;
    }

    private void list(Bytes key, Parts parts) throws IOException {
        CollectionKeys<Bytes, Bytes> collections =
                db.collections(Codec.binary(), Codec.binary()).withConsistency(level);
        Optional<Instant> expiresAt = collections.describe(key).flatMap(CollectionInfo::expiresAt);
        PageCursor<Bytes> pages = PageCursor.of(ElementRange.ALL, ElementRange::after, collections.list(key)::page);
        while (pages.hasNext()) {
            parts.take(Contents.ofList(pages.next()), expiresAt);
        }
    }
}
