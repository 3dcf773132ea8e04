package io.dotkv.transfer.redis;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.transfer.KeyPart;
import io.dotkv.client.admin.transfer.TransferAdmin;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.StoredInfo;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.keys.Keys;
import io.dotkv.client.keys.PutOptions;
import io.dotkv.kernel.collections.Element;
import io.dotkv.transfer.CollectionWriter;
import io.dotkv.transfer.Compatibility;
import io.dotkv.transfer.LongStrings;
import io.dotkv.transfer.RecordCodec;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Writes ordinary keys. A batch replaces each of its keys in one step. A single key is deleted first: a list would be
 * doubled otherwise, and a string would be added to a counter. A collection is visible while it is written, and is
 * deleted again when a part of it cannot be taken.
 */
final class OrdinaryTarget implements ImportTarget {

    private final Keys<Bytes, Bytes> strings;
    private final CollectionKeys<Bytes, Bytes> collections;
    private final TransferAdmin transfer;
    private final Consistency level;
    private final Bytes prefix;

    OrdinaryTarget(DotKv db, Consistency level, int database) {
        this.transfer = db.admin().transfer();
        this.level = level;
        this.prefix = Codec.binary().inDatabase(database).encode(Bytes.EMPTY);
        strings = db.keys(Codec.binary().inDatabase(database), Codec.binary()).withConsistency(level);
        collections = db.collections(Codec.binary().inDatabase(database), Codec.binary())
                .withConsistency(level);
    }

    @Override
    public void replace(SourceKey key, List<SourceItem> first, IntConsumer counted) {
        List<SourceItem> second = key.kind() == StoredKind.STRING ? key.next() : List.of();
        if (!second.isEmpty()) {
            replaceInParts(key, first, second, counted);
            return;
        }
        var _ = collections.delete(key.name());
        if (key.kind() == StoredKind.STRING) {
            Bytes value = first.getFirst().first();
            PutOptions options =
                    key.expiresAt().map(PutOptions.DEFAULT::withExpiresAt).orElse(PutOptions.DEFAULT);
            try {
                await(LongStrings.after(
                        strings.async().put(key.name(), value, options),
                        collections.async(),
                        key.name(),
                        value,
                        key.expiresAt()));
            } catch (RefusedException refused) {
                throw afterDelete(refused);
            }
            return;
        }
        long elements;
        try {
            elements = fill(key, first, counted);
        } catch (NotImported | RefusedException | SourceException incomplete) {
            var _ = collections.delete(key.name());
            throw Compatibility.needsUpgrade(incomplete) ? key.needsUpgrade() : afterDelete(incomplete);
        }
        // A list that has expired between two pages has only the later ones.
        if (key.kind() == StoredKind.LIST
                && key.expiresAt().map(Instant.now()::isBefore).orElse(true)) {
            requireLength(key, elements);
        }
    }

    /** The refusal of a value says that nothing was done, which holds only for its own call. */
    private static RuntimeException afterDelete(RuntimeException why) {
        return why instanceof RefusedException refused && refused.code() == ErrorCode.INVALID_ARGUMENT
                ? new NotImported(
                        NotImported.Why.REFUSED,
                        refused.getMessage() + " The import had already deleted any earlier key of this name.")
                : why;
    }

    private void replaceInParts(SourceKey key, List<SourceItem> first, List<SourceItem> second, IntConsumer counted) {
        try {
            await(LongStrings.requireParts(collections.async(), key.name()));
        } catch (RefusedException refused) {
            throw Compatibility.needsUpgrade(refused) ? key.needsUpgrade() : refused;
        }
        discard(key.name());
        try {
            writePart(key, first.getFirst());
            for (List<SourceItem> page = second; !page.isEmpty(); page = key.next()) {
                counted.accept(0);
                writePart(key, page.getFirst());
            }
        } catch (NotImported | RefusedException | SourceException incomplete) {
            discard(key.name());
            throw incomplete;
        }
    }

    private void writePart(SourceKey key, SourceItem part) {
        await(LongStrings.writePart(collections.async(), key.name(), part.offset(), part.first(), key.expiresAt()));
    }

    /** Of the other kinds, two imports at once write the same elements. A list would have those of both. */
    private void requireLength(SourceKey list, long elements) {
        long length = collections.inspect(list.name()).map(StoredInfo::size).orElse(elements);
        if (length != elements) {
            throw new DisturbedCopy("the list " + DisplayText.line(list.name()) + " has " + length
                    + " elements instead of " + elements + ", because another import or client writes it");
        }
    }

    @Override
    public void discard(Bytes name) {
        var _ = collections.delete(name);
    }

    @Override
    public boolean takesBatches() {
        return true;
    }

    /** A batch is refused as a whole for one of its keys, and by a node of an earlier release. */
    @Override
    public List<Boolean> replaceAll(List<WholeKey> keys) {
        try {
            return transfer.replace(keys.stream().map(this::partOf).toList(), level);
        } catch (RefusedException _) {
            return Collections.nCopies(keys.size(), false);
        }
    }

    private KeyPart partOf(WholeKey whole) {
        SourceKey key = whole.key();
        StoredKind kind = key.kind();
        return KeyPart.whole(
                prefix.concat(key.name()),
                kind,
                Lists.transform(whole.page(), item -> switch (kind) {
                    case STRING, LIST -> new StoredRecord(Bytes.EMPTY, Bytes.EMPTY, item.first());
                    case SORTED_SET -> RecordCodec.of(Element.scored(RecordCodec.stored(item.first()), item.score()));
                    case SET, HASH, STREAM -> item.record();
                }),
                key.expiresAt().map(Instant::toEpochMilli).orElse(0L));
    }

    /**
     * Returns the number of elements. The expiry is set early in case the import is stopped, and again in case it has
     * passed between two pages.
     */
    private long fill(SourceKey key, List<SourceItem> first, IntConsumer counted) {
        int calls = 0;
        long elements = 0;
        for (List<SourceItem> page = first; !page.isEmpty(); page = key.next()) {
            for (Supplier<CompletionStage<?>> call : plan(key, page).calls()) {
                await(call.get());
                if (++calls == 1) {
                    expire(key);
                }
            }
            int added = key.elementsIn(page);
            elements += added;
            counted.accept(added);
        }
        if (calls > 1) {
            expire(key);
        }
        return elements;
    }

    private void expire(SourceKey key) {
        key.expiresAt().ifPresent(time -> collections.expire(key.name(), time));
    }

    private CollectionWriter plan(SourceKey key, List<SourceItem> page) {
        CollectionWriter writer = new CollectionWriter(collections.async(), key.name());
        switch (key.kind()) {
            case SET -> writer.addMembers(Lists.transform(page, SourceItem::first));
            case LIST -> writer.append(Lists.transform(page, SourceItem::first));
            case HASH, STREAM -> {
                if (SourceItem.needRecords(page)) {
                    writer.load(key.kind(), Lists.transform(page, SourceItem::record));
                } else {
                    writer.putValues(byName(page, SourceItem::second));
                }
            }
            case SORTED_SET -> writer.score(byName(page, SourceItem::score));
            case STRING -> throw new IllegalArgumentException("a string has no elements");
        }
        return writer;
    }

    private static <V> Map<Bytes, V> byName(List<SourceItem> page, Function<SourceItem, V> value) {
        return page.stream().collect(ImmutableMap.toImmutableMap(SourceItem::first, value, (_, later) -> later));
    }

    private static void await(CompletionStage<?> call) {
        try {
            var _ = call.toCompletableFuture().get();
        } catch (ExecutionException failed) {
            Throwables.throwIfUnchecked(Objects.requireNonNull(failed.getCause()));
            throw new IllegalStateException(failed);
        } catch (InterruptedException _) {
            call.toCompletableFuture().cancel(false);
            Thread.currentThread().interrupt();
            throw new UnknownOutcomeException(
                    "the call was interrupted.", ErrorCode.CANCELLED, "INTERRUPTED", null, "");
        }
    }
}
