package io.dotkv.cli.transfer;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.strict.v1.Entry;
import io.dotkv.proto.strict.v1.ScanRequest;
import io.dotkv.proto.strict.v1.ScanResponse;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import java.util.List;
import java.util.function.LongConsumer;

/** Reads the strict keys with a prefix, page by page, in the order of their groups. */
public final class StrictKeyScan implements EntrySource {
    private static final int MOST_GROUPS = 1000;

    private final Client client;
    private final ScanRequest.Builder request;
    private boolean more = true;

    public StrictKeyScan(Client client, ByteString prefix) {
        this.client = client;
        this.request = ScanRequest.newBuilder().setPrefixBytes(prefix);
    }

    public StrictKeyScan keysOnly(boolean keysOnly) {
        request.setKeysOnly(keysOnly);
        return this;
    }

    /** Asks for so many groups in each page, as far as nodes allow. */
    public StrictKeyScan inPagesOf(int groups) {
        request.setPageSize(Math.min(groups, MOST_GROUPS));
        return this;
    }

    @Override
    public boolean hasNext() {
        return more;
    }

    public List<Entry> next() throws CallFailed {
        ScanResponse page = client.read(StrictServiceGrpc.getScanMethod(), request.build());
        request.setPageToken(page.getNextPageToken());
        more = !page.getNextPageToken().isEmpty();
        return page.getEntriesList();
    }

    /** A time to live becomes an instant, by the clock of this machine. */
    @Override
    public List<DumpEntry> nextPage() throws CallFailed {
        return next().stream().map(StrictKeyScan::dumped).toList();
    }

    private static DumpEntry dumped(Entry entry) {
        DumpEntry plain = DumpEntry.plain(
                entry.getKeyBytes(), List.of(entry.getValueBytes().concat(entry.getRawValue())));
        return entry.hasTtl()
                ? plain.expiringAt(Timestamps.add(Timestamps.fromMillis(System.currentTimeMillis()), entry.getTtl()))
                : plain;
    }

    /** Counts the keys that are left, up to a limit, and reports the sum between pages. */
    public long count(long limit, LongConsumer progress) throws CallFailed {
        keysOnly(true);
        long keys = 0;
        while (hasNext() && keys < limit) {
            keys = Math.min(limit, keys + next().size());
            if (hasNext()) {
                progress.accept(keys);
            }
        }
        return keys;
    }
}
