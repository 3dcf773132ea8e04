package io.dotkv.transfer;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.AsyncCollectionKeys;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Loads the lines of large collections and strings. The first line of a key deletes it, and each adds its elements, so
 * that nothing has to be read. Any thread; the lines of one key come one after the other.
 */
final class PartWriter {

    private final AsyncCollectionKeys<Bytes, Bytes> collections;
    private final BiFunction<Bytes, ContentChanges.Update, CompletionStage<?>> update;

    /**
     * Their further lines fail too: if the first line were loaded again without them, it would delete their elements.
     */
    private final Set<Bytes> failedKeys = ConcurrentHashMap.newKeySet();

    PartWriter(
            AsyncCollectionKeys<Bytes, Bytes> collections,
            BiFunction<Bytes, ContentChanges.Update, CompletionStage<?>> update) {
        this.collections = collections;
        this.update = update;
    }

    CompletionStage<?> write(DumpEntry entry, DumpEntry.Part part) {
        List<Supplier<CompletionStage<?>>> calls = new ArrayList<>();
        if (part.offset() == 0) {
            failedKeys.remove(entry.key());
            if (entry.isStringPart()) {
                calls.add(() -> LongStrings.requireParts(collections, entry.key()));
            }
            calls.add(() -> collections.delete(entry.key()));
        } else if (failedKeys.contains(entry.key())) {
            return CompletableFuture.failedFuture(new RefusedException(
                    "An earlier line of this key has failed.",
                    ErrorCode.FAILED_PRECONDITION,
                    "CHANGE_IMPOSSIBLE",
                    null));
        }
        if (part.expiresAt().filter(time -> !time.isAfter(Instant.now())).isEmpty()) {
            calls.add(() -> entry.isStringPart()
                    ? LongStrings.writePart(
                            collections,
                            entry.key(),
                            (int) part.offset(),
                            entry.plainValues().getFirst(),
                            part.expiresAt())
                    : add(entry, part).exceptionallyCompose(thrown -> asSecondCollection(entry, part, thrown)));
        }
        return EntryWriter.inOrder(calls, Supplier::get).whenComplete((_, thrown) -> {
            if (thrown != null) {
                failedKeys.add(entry.key());
            }
        });
    }

    /** Only updates write into a key that has a collection of another kind. */
    private CompletionStage<Boolean> asSecondCollection(DumpEntry entry, DumpEntry.Part part, Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        return cause instanceof DotKvException failure
                        && failure.reason().equals("WRONG_KIND")
                        && !CollectionWriter.isNeededFor(entry.content())
                ? add(entry, part, _ -> true, Map.of())
                : CompletableFuture.failedFuture(thrown);
    }

    /** Until all nodes know the expiry of fields, updates write the fields that expire. */
    private CompletionStage<Boolean> add(DumpEntry entry, DumpEntry.Part part) {
        Set<Bytes> updated = needingUpdates(entry.content());
        Map<Bytes, Content<Bytes>> expiring =
                Maps.filterValues(Contents.fields(entry.content()), PartWriter::isExpiringField);
        return add(entry, part, Sets.difference(updated, expiring.keySet())::contains, expiring)
                .exceptionallyCompose(thrown -> !expiring.isEmpty()
                                && Compatibility.needsUpgrade(thrown)
                                && updated.containsAll(expiring.keySet())
                        ? add(entry, part, updated::contains, Map.of())
                        : CompletableFuture.failedFuture(thrown));
    }

    private static boolean isExpiringField(Content<Bytes> field) {
        return field.types().size() == 1
                && (field.has(DataType.LAST_WRITE) || field.has(DataType.COUNTER))
                && field.expiries().size() == 1
                && field.has(field.expiries().getFirst().type());
    }

    private CompletionStage<Boolean> add(
            DumpEntry entry, DumpEntry.Part part, Predicate<Bytes> needsUpdate, Map<Bytes, Content<Bytes>> expiring) {
        CollectionWriter plain = new CollectionWriter(collections, entry.key());
        plain.putExpiring(expiring);
        plain.add(entry.content(), part, needsUpdate.or(expiring::containsKey));
        List<Supplier<CompletionStage<?>>> calls = new ArrayList<>(plain.calls());
        for (ContentChanges.Update each : ContentChanges.adding(Contents.forUpdates(entry.content(), needsUpdate))) {
            calls.add(() -> update.apply(
                    entry.key(),
                    new ContentChanges.Update(each.changes(), each.expiresAt().or(part::expiresAt))));
        }
        if (part.expiresAt().isPresent()) {
            Set<Bytes> lasting = Maps.filterValues(Contents.fields(entry.content()), PartWriter::isLastingField)
                    .keySet();
            ElementBatches.of(Sets.filter(lasting, needsUpdate::test), Bytes::size, CollectionWriter.CALL_BYTES)
                    .forEach(names -> calls.add(() -> persist(entry.key(), names)));
        }
        return EntryWriter.inOrder(calls, Supplier::get).thenApply(_ -> true);
    }

    private static boolean isLastingField(Content<Bytes> field) {
        return field.expiries().isEmpty()
                && (field.has(DataType.LAST_WRITE) || field.has(DataType.COUNTER))
                && !field.has(DataType.MAP);
    }

    /**
     * An update has given these fields the expiry of the key as their own. They would keep it when the key gets a later
     * one. A cluster that does not know the expiry of fields yet cannot take it away.
     */
    private CompletionStage<Integer> persist(Bytes key, List<Bytes> fields) {
        return collections
                .hash(key, Codec.binary())
                .persist(fields)
                .exceptionallyCompose(thrown -> Compatibility.needsUpgrade(thrown)
                        ? CompletableFuture.completedFuture(0)
                        : CompletableFuture.failedFuture(thrown));
    }

    /** The elements with an expiry of their own, and the fields that hold more than one value. */
    private static Set<Bytes> needingUpdates(Content<Bytes> content) {
        Set<Bytes> names = new HashSet<>();
        content.expiries().forEach(expiry -> expiry.element().ifPresent(names::add));
        content.map().forEach((name, field) -> {
            if (!field.types().equals(Set.of(DataType.LAST_WRITE))
                    || !field.expiries().isEmpty()) {
                names.add(Bytes.of(name));
            }
        });
        names.removeIf(name -> !Contents.isUpdatable(name));
        return names;
    }
}
