package io.dotkv.cli.transfer;

import com.google.protobuf.ByteString;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReadResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScanRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The entries of the whole cluster, through {@code ReplicationService.Scan}. */
public final class ClusterScan implements EntrySource {
    private final Client client;
    private final Consistency consistency;
    private final KeyScan keys;

    /** A scan of all keys with this prefix. A key that is larger than a page is read by itself. */
    public ClusterScan(Client client, Consistency consistency, ByteString prefix, int pageSize, int maxPageBytes) {
        this.client = client;
        this.consistency = consistency;
        this.keys = new KeyScan(
                client,
                prefix,
                ScanRequest.newBuilder()
                        .setConsistency(consistency)
                        .setForm(Form.RAW)
                        .setWithContent(true)
                        .setPageSize(pageSize)
                        .setMaxAnswerBytes(maxPageBytes));
    }

    @Override
    public boolean hasNext() {
        return keys.hasNext();
    }

    @Override
    public List<DumpEntry> nextPage() throws CallFailed {
        List<DumpEntry> entries = new ArrayList<>();
        for (Entry entry : keys.next()) {
            entry(entry).ifPresent(entries::add);
        }
        return entries;
    }

    /** The entry; nothing when it was deleted since the page was read. */
    private Optional<DumpEntry> entry(Entry entry) throws CallFailed {
        ByteString key = DisplayText.keyBytes(entry);
        if (entry.hasContent()) {
            return Optional.of(new DumpEntry(key, entry.getContent()));
        }
        if (entry.getTypesCount() > 0 || entry.getLeftOutCount() > 0) {
            return read(key);
        }
        return Optional.of(DumpEntry.plain(
                key, entry.getValuesList().stream().map(DisplayText::bytes).toList()));
    }

    /**
     * All that is under a key, of which the page did not tell all: it is too large for one, or the node is of an older
     * version.
     */
    private Optional<DumpEntry> read(ByteString key) throws CallFailed {
        ReadRequest read = ReadRequest.newBuilder()
                .setRawKey(key)
                .setConsistency(consistency)
                .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES)
                .build();
        ReadResponse answer = client.read(ReplicationServiceGrpc.getReadMethod(), read);
        return answer.getPresence() == Presence.FOUND
                ? Optional.of(new DumpEntry(key, answer.getContent()))
                : Optional.empty();
    }
}
