package io.dotkv.security;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import io.dotkv.kernel.Bytes;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.strict.v1.Operation;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.tls.DeniedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Checks what one request names against the roles of its caller. It refuses with a {@link DeniedException}, and never
 * looks at data.
 */
final class KeyCheck {
    private final Caller caller;
    private final List<ByteString> written = new ArrayList<>(1);
    private int keys;

    KeyCheck(Caller caller) {
        this.caller = caller;
    }

    /** How many requests it counts as. */
    int weight() {
        return Math.max(1, keys);
    }

    List<ByteString> written() {
        return written;
    }

    void read(ByteString keyOrPrefix) {
        keys++;
        caller.require(AccessLevel.READ, keyOrPrefix);
    }

    void write(ByteString key) {
        write(key, false);
    }

    /** A write whose answer can tell about the current value needs both roles. */
    void write(ByteString key, boolean reveals) {
        keys++;
        caller.require(AccessLevel.WRITE, key);
        if (reveals) {
            caller.require(AccessLevel.READ, key);
        }
        written.add(key);
    }

    /** A node speaks only under the name of its certificate. */
    void sentBy(String node) {
        if (!caller.user().getName().equals(node)) {
            throw new DeniedException(
                    Code.PERMISSION_DENIED,
                    "WRONG_NODE",
                    "The certificate is that of " + caller + ", and the message names another sender.");
        }
    }

    void get(GetRequest get) {
        read(get.getKeyBytes().concat(get.getRawKey()));
    }

    void put(PutRequest put) {
        write(put.getKeyBytes().concat(put.getRawKey()), put.getIfAbsent() || put.getIfFound() || put.getIfContext());
    }

    void delete(DeleteRequest delete) {
        write(delete.getKeyBytes().concat(delete.getRawKey()));
    }

    void pipelined(PipelineRequest request) {
        switch (request.getOperationCase()) {
            case PUT -> put(request.getPut());
            case GET -> get(request.getGet());
            case DELETE -> delete(request.getDelete());
            case UPDATE ->
                write(request.getUpdate()
                        .getKeyBytes()
                        .concat(request.getUpdate().getRawKey()));
            case READ ->
                read(request.getRead().getKeyBytes().concat(request.getRead().getRawKey()));
            case OPERATION_NOT_SET -> {}
        }
    }

    /** All keys of a scan have its prefix, and the prefix that its bounds enclose. */
    void scan(ScanRequest scan) {
        ByteString prefix = scan.getPrefixBytes().concat(scan.getRawPrefix());
        ByteString enclosed = enclosedPrefix(
                scan.getStartBytes().concat(scan.getRawStart()),
                scan.getEndBytes().concat(scan.getRawEnd()));
        read(enclosed.size() > prefix.size() ? enclosed : prefix);
    }

    /** What all keys from start to before end begin with. From a/ to a0 that is a/, since a0 is the first key after. */
    private static ByteString enclosedPrefix(ByteString start, ByteString end) {
        int common = Arrays.mismatch(start.toByteArray(), end.toByteArray());
        if (common < 0) {
            return start;
        }
        boolean endsAtSuccessor = common == end.size() - 1
                && common < start.size()
                && Byte.toUnsignedInt(end.byteAt(common)) == Byte.toUnsignedInt(start.byteAt(common)) + 1;
        return start.substring(0, endsAtSuccessor ? common + 1 : common);
    }

    void strict(Operation operation) {
        switch (operation.getKindCase()) {
            case CHECK -> read(operation.getCheck().getKeyBytes());
            case PUT -> write(operation.getPut().getKeyBytes(), true);
            case DELETE -> write(operation.getDelete().getKeyBytes(), true);
            case INCREMENT -> write(operation.getIncrement().getKeyBytes(), true);
            case EXPIRE -> write(operation.getExpire().getKeyBytes(), true);
            case KIND_NOT_SET -> {}
        }
    }

    void watch(WatchRequest watch) {
        ByteString prefix = watch.getKeyBytes()
                .concat(watch.getRawKey())
                .concat(watch.getPrefixBytes())
                .concat(watch.getRawPrefix());
        read(
                watch.getStrict()
                        ? ByteString.copyFrom(KeySpace.groupOf(Bytes.wrap(prefix.toByteArray()))
                                .array())
                        : prefix);
        if (watch.hasGroup()) {
            read(watch.getGroupBytes());
        }
    }

    /** Without the strict keys that share a tag with the watched ones, and have another prefix. */
    WatchResponse readable(WatchResponse response) {
        if (response.getChangesList().stream().allMatch(change -> change.getEntriesCount() == 0)) {
            return response;
        }
        WatchResponse.Builder filtered = response.toBuilder();
        filtered.getChangesBuilderList().forEach(change -> {
            var entries = change.getEntriesList().stream()
                    .filter(entry -> caller.has(AccessLevel.READ, entry.getKeyBytes()))
                    .toList();
            change.clearEntries().addAllEntries(entries);
        });
        return filtered.build();
    }
}
