package io.dotkv.client.keys;

import com.google.protobuf.ByteString;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.AsyncLoop;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.ContentMessages;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Pages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/** Reads the pages of scans. */
record Scans<K, V>(Caller caller, KeySettings<K, V> settings) {
    CompletableFuture<Page<KeyEntry<K, V>>> page(Scan scan) {
        return page(scan.template.toBuilder(), entry -> KeyAnswers.entry(entry, settings));
    }

    CompletableFuture<Page<K>> keyPage(Scan scan) {
        return page(scan.template.toBuilder().setKeysOnly(true), this::key);
    }

    private <T> CompletableFuture<Page<T>> page(ScanRequest.Builder request, Function<Entry, T> item) {
        return Stages.map(
                send(request),
                page -> Pages.of(page.getEntriesList().stream().map(item).toList(), page.getNextPageToken()));
    }

    CompletableFuture<Page<ContentEntry<K, V>>> contentPage(Scan scan) {
        return Stages.then(send(scan.template.toBuilder().setWithContent(true)), page -> {
            Iterator<Entry> entries = page.getEntriesList().iterator();
            List<ContentEntry<K, V>> items = new ArrayList<>();
            return AsyncLoop.repeat(
                    () -> entries.hasNext()
                            ? add(scan, entries.next(), items)
                            : CompletableFuture.completedFuture(false),
                    () -> Pages.of(List.copyOf(items), page.getNextPageToken()));
        });
    }

    /** A key that was deleted since its page was read is not added. */
    private CompletableFuture<Boolean> add(Scan scan, Entry entry, List<ContentEntry<K, V>> items) {
        return Stages.map(content(scan, entry), content -> {
            if (!content.isEmpty()) {
                items.add(new ContentEntry<>(key(entry), content));
            }
            return true;
        });
    }

    /**
     * An entry has no content if that is too large for a page or has a large collection, or if the node is of an older
     * version.
     */
    private CompletableFuture<Content<V>> content(Scan scan, Entry entry) {
        if (entry.hasContent()) {
            return CompletableFuture.completedFuture(ContentMessages.decode(entry.getContent(), settings.values()));
        } else if (entry.getTypesCount() > 0 || entry.getLeftOutCount() > 0) {
            return Stages.map(
                    caller.call(
                            scan.readsLargeCollections
                                    ? settings.read(KeyAnswers.key(entry))
                                    : settings.readPage(KeyAnswers.key(entry), "")),
                    answer -> ContentMessages.decode(answer.getContent(), settings.values()));
        }
        return CompletableFuture.completedFuture(
                Content.ofValues(KeyAnswers.entry(entry, settings).values()));
    }

    CompletableFuture<Long> count(Scan scan, LongPredicate goesOn) {
        ScanRequest.Builder request = scan.template.toBuilder().setCountOnly(true);
        long[] keys = {0};
        return AsyncLoop.repeat(
                () -> Stages.then(send(request), page -> {
                    // A node of an older version answers with entries.
                    keys[0] += page.hasCount() ? page.getCount() : page.getEntriesCount();
                    request.setPageToken(page.getNextPageToken());
                    return page.getNextPageToken().isEmpty()
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.supplyAsync(() -> goesOn.test(keys[0]), caller.executor());
                }),
                () -> keys[0]);
    }

    private K key(Entry entry) {
        return Messages.decode(settings.keys(), KeyAnswers.key(entry));
    }

    private CompletableFuture<ScanResponse> send(ScanRequest.Builder request) {
        request.setConsistency(settings.readLevel()).setForm(Form.RAW);
        return caller.call(Call.read(ReplicationServiceGrpc.getScanMethod(), inDatabase(request.build())));
    }

    private ScanRequest inDatabase(ScanRequest request) {
        if (!(settings.keys() instanceof DatabaseCodec<K> database)) {
            return request;
        }
        ByteString prefix = Messages.of(database.prefix());
        UnaryOperator<ByteString> bound = name -> name.isEmpty() ? name : prefix.concat(name);
        return request.toBuilder()
                .setRawPrefix(prefix.concat(request.getRawPrefix()))
                .setRawStart(bound.apply(request.getRawStart()))
                .setRawEnd(bound.apply(request.getRawEnd()))
                .build();
    }
}
