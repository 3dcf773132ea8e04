package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.protobuf.ByteString;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.option.WriteOptions;
import io.dotkv.cli.transfer.KeyScan;
import io.dotkv.client.internal.BatchMethod;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.KeyResult;
import io.dotkv.client.internal.RetryDecision;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Runs one command for several keys, batch after batch. Each method returns the exit code. */
public final class ManyKeys {
    private static final int BATCH_KEYS = 100;
    private static final int BATCH_BYTES = 1 << 20;

    /** Leaves room for the number of a key in the 64 characters of a request id. */
    private static final int MAX_REQUEST_ID = 56;

    private final Console console;
    private final CallOptions options;
    private final BatchOutput output;

    public ManyKeys(Console console, CallOptions options) {
        this.console = console;
        this.options = options;
        this.output = new BatchOutput(console, options.form());
    }

    /** Shows at most {@code room} characters of each value. */
    public int get(List<BatchItem> items, Function<ByteString, GetRequest> request, int room) throws CallFailed {
        return run(
                BatchMethod.GET,
                items,
                index -> request.apply(items.get(index).key()),
                false,
                (key, response) -> output.read(key, response, room));
    }

    /** The same for all keys with a prefix that have a plain value. */
    public int getPrefix(ByteString prefix, int room) throws CallFailed {
        long keys = 0;
        try (Client client = options.openClient()) {
            KeyScan scan = new KeyScan(client, options.consistency(), prefix, Form.FORM_UNSPECIFIED);
            while (scan.hasNext()) {
                for (Entry entry : scan.next()) {
                    if (entry.getValuesCount() > 0) {
                        keys++;
                        output.read(DisplayText.keyBytes(entry), asGet(entry), room);
                    }
                }
                output.flush();
            }
            if (keys == 0) {
                console.say("no key with this prefix has a plain value.");
                return ExitCode.NOT_FOUND;
            }
            return output.end(client, keys);
        }
    }

    private static GetResponse asGet(Entry entry) {
        return GetResponse.newBuilder()
                .setPresence(Presence.FOUND)
                .addAllValues(entry.getValuesList())
                .setContext(entry.getContext())
                .addAllTypesValue(entry.getTypesValueList())
                .addAllLeftOut(entry.getLeftOutList())
                .build();
    }

    /** The function makes the request of an item with a request id. */
    public int put(List<BatchItem> items, BiFunction<BatchItem, String, PutRequest> request, WriteOptions write)
            throws CallFailed {
        return write(BatchMethod.PUT, items, request, write, (key, response) -> output.put(key, response));
    }

    /** The function makes the request of an item with a request id. */
    public int delete(List<BatchItem> items, BiFunction<BatchItem, String, DeleteRequest> request, WriteOptions write)
            throws CallFailed {
        return write(
                BatchMethod.DELETE,
                items,
                request,
                write,
                (key, response) -> output.written(key, response, response.getContextBytes(), "deleted"));
    }

    private <Q, B, A, R> int write(
            BatchMethod<Q, B, A, R> method,
            List<BatchItem> items,
            BiFunction<BatchItem, String, Q> request,
            WriteOptions write,
            BiConsumer<ByteString, R> show)
            throws CallFailed {
        String id = write.requestId();
        refuse(
                id.length() > MAX_REQUEST_ID,
                "--request-id has up to " + MAX_REQUEST_ID + " characters for several keys");
        try {
            return run(
                    method, items, index -> request.apply(items.get(index), id + "/" + index), write.isRetried(), show);
        } catch (CallFailed failure) {
            if (failure.verdict() == RetryDecision.UNKNOWN_OUTCOME) {
                console.say("to resolve unknown outcomes, repeat the same command with --request-id " + id + ".");
            }
            throw failure;
        }
    }

    private <Q, B, A, R> int run(
            BatchMethod<Q, B, A, R> method,
            List<BatchItem> items,
            IntFunction<Q> request,
            boolean untilKnown,
            BiConsumer<ByteString, R> show)
            throws CallFailed {
        try (Client client = options.openClient()) {
            int next = 0;
            boolean isAvailable = true;
            while (next < items.size() && isAvailable) {
                List<Q> batch = IntStream.range(next, endOfBatch(items, next))
                        .mapToObj(request)
                        .toList();
                isAvailable = false;
                for (KeyResult<R> result : method.call(client, batch, untilKnown)) {
                    ByteString key = items.get(next++).key();
                    switch (result) {
                        case KeyResult.Done<R>(R response) -> {
                            show.accept(key, response);
                            isAvailable = true;
                        }
                        case KeyResult.Failed<R>(CallFailed failure) -> {
                            output.failed(key, failure);
                            isAvailable |= failure.verdict() == RetryDecision.REFUSED;
                        }
                    }
                }
                output.flush();
            }
            return output.end(client, items.size());
        }
    }

    /** A batch ends before a key that it already has, because its operations have no order. */
    private static int endOfBatch(List<BatchItem> items, int first) {
        Set<ByteString> keys = new HashSet<>();
        long bytes = 0;
        int end = first;
        while (end < items.size()
                && keys.size() < BATCH_KEYS
                && bytes < BATCH_BYTES
                && keys.add(items.get(end).key())) {
            bytes += items.get(end).value().size();
            end++;
        }
        return end;
    }
}
