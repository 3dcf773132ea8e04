package io.dotkv.cli.transfer;

import com.google.protobuf.ByteString;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import java.util.List;
import java.util.function.LongConsumer;

/** Reads the keys of the cluster with a prefix, in byte order, page by page. */
public final class KeyScan {
    private static final int PAGE = 1000;
    private static final int LEAST_PAGE = 20;

    private final Client client;
    private final ScanRequest.Builder request;
    private boolean more = true;

    public KeyScan(Client client, Consistency level, ByteString prefix, Form form) {
        this(
                client,
                prefix,
                ScanRequest.newBuilder()
                        .setConsistency(level)
                        .setForm(form)
                        .setPageSize(PAGE)
                        .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES));
    }

    /** A scan with this request, which needs no prefix. */
    KeyScan(Client client, ByteString prefix, ScanRequest.Builder request) {
        this.client = client;
        this.request = prefix.isEmpty() ? request : request.setRawPrefix(prefix);
    }

    /** From the start, inclusive, to the end, exclusive; an empty bound is none. Call it before the first page. */
    public KeyScan within(ByteString start, ByteString end, boolean reverse) {
        request.setRawStart(start).setRawEnd(end).setReverse(reverse);
        return this;
    }

    public KeyScan keysOnly(boolean keysOnly) {
        request.setKeysOnly(keysOnly);
        return this;
    }

    /** Reads small pages if few keys are wanted. One key more shows whether others follow. */
    public KeyScan expecting(long keys) {
        request.setPageSize(Math.clamp(keys, LEAST_PAGE, PAGE - 1) + 1);
        return this;
    }

    public boolean hasNext() {
        return more;
    }

    public List<Entry> next() throws CallFailed {
        return page().getEntriesList();
    }

    private ScanResponse page() throws CallFailed {
        ScanResponse page = client.read(ReplicationServiceGrpc.getScanMethod(), request.build());
        request.setPageToken(page.getNextPageToken());
        more = !page.getNextPageToken().isEmpty();
        return page;
    }

    /** Counts the keys that are left, up to a limit, and reports the sum between pages. */
    public long count(long limit, LongConsumer progress) throws CallFailed {
        request.setCountOnly(true);
        long keys = 0;
        while (hasNext() && keys < limit) {
            ScanResponse page = page();
            // A node of an older version answers with entries.
            keys = Math.min(limit, keys + (page.hasCount() ? page.getCount() : page.getEntriesCount()));
            if (hasNext()) {
                progress.accept(keys);
            }
        }
        return keys;
    }
}
