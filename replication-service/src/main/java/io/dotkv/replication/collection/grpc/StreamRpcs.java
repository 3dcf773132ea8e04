package io.dotkv.replication.collection.grpc;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.proto.collection.v1.AppendEntryRequest;
import io.dotkv.proto.collection.v1.AppendEntryResponse;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.collection.v1.ListStreamGroupsResponse;
import io.dotkv.proto.collection.v1.ScanRequest;
import io.dotkv.proto.collection.v1.TrimEntriesRequest;
import io.dotkv.proto.collection.v1.TrimEntriesResponse;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.StreamField;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The commands for the rpcs that only streams have. */
final class StreamRpcs {

    private StreamRpcs() {}

    static Decoded<?, AppendEntryResponse> append(AppendEntryRequest append, CollectionRequest request) {
        request.count("fields", append.getFieldsCount());
        List<Bytes> words = new ArrayList<>();
        words.add(Bytes.utf8(
                append.getId().isEmpty()
                        ? "*"
                        : request.entryId("id", append.getId(), 0).toString()));
        for (int index = 0; index < append.getFieldsCount() && request.check.isValid(); index++) {
            StreamField field = append.getFields(index);
            if (!(field.hasName() || field.hasRawName()) || !(field.hasValue() || field.hasRawValue())) {
                request.check.wrong("fields[" + index + "]", "needs a name and a value");
            }
            words.add(AlgebraCodec.decode(field.getNameBytes().concat(field.getRawName())));
            words.add(AlgebraCodec.decode(field.getValueBytes().concat(field.getRawValue())));
        }
        return request.run(
                Verbs.XADD,
                words,
                reply -> AppendEntryResponse.newBuilder()
                        .setId(text(reply))
                        .setRequestId(request.id())
                        .build());
    }

    static Decoded<?, TrimEntriesResponse> trim(TrimEntriesRequest trim, CollectionRequest request) {
        if (!trim.hasMaxSize() && !trim.hasMinId()) {
            request.check.wrong("max_size", "is missing: set it, or min_id");
        }
        List<Bytes> words = trim.hasMinId()
                ? List.of(
                        Argument.of(0),
                        Bytes.utf8("minid"),
                        Bytes.utf8(request.entryId("min_id", trim.getMinId(), 0).toString()))
                : List.of(
                        Argument.of(0),
                        Bytes.utf8("maxlen"),
                        Argument.of(trim.getMaxSize() < 0 ? Long.MAX_VALUE : trim.getMaxSize()));
        return request.run(
                Verbs.XTRIM,
                words,
                reply -> TrimEntriesResponse.newBuilder()
                        .setRemoved((int)
                                ElementCodec.integer(ElementCodec.items(reply).getFirst()))
                        .setMore(ElementCodec.items(reply).getLast().equals(Reply.of(true)))
                        .setRequestId(request.id())
                        .build());
    }

    static Decoded<?, ListStreamGroupsResponse> groups(CollectionRequest request) {
        ElementCodec codec = new ElementCodec(request.key, Kind.STREAM, Form.FORM_UNSPECIFIED);
        return request.run(Verbs.XINFO_GROUPS, List.of(), reply -> {
            ListStreamGroupsResponse.Builder response = ListStreamGroupsResponse.newBuilder();
            for (Reply each : ElementCodec.items(reply)) {
                // Labels and values alternate, in the order of XINFO GROUPS.
                List<Reply> facts = ElementCodec.items(each);
                var group = response.addGroupsBuilder()
                        .setConsumers(ElementCodec.integer(facts.get(3)))
                        .setPending(ElementCodec.integer(facts.get(5)))
                        .setLastDeliveredId(text(facts.get(7)));
                codec.write(ElementCodec.bytes(facts.get(1)), group::setNameBytes, group::setRawName);
            }
            return response.build();
        });
    }

    /**
     * The options with which the internal command {@code .page} reads only the stream's entries within the bounds of
     * the scan, and none of its other records, such as consumer groups.
     */
    static List<Bytes> boundsOf(ScanRequest scan, CollectionRequest request) {
        Range range = StreamRecords.entries(
                scan.getMinId().isEmpty() ? StreamId.ZERO : request.entryId("min_id", scan.getMinId(), 0),
                scan.getMaxId().isEmpty() ? StreamId.MAX : request.entryId("max_id", scan.getMaxId(), -1));
        return List.of(Bytes.utf8("from"), range.from(), Bytes.utf8("to"), Objects.requireNonNull(range.to()));
    }

    private static String text(Reply reply) {
        return Argument.shown(ElementCodec.bytes(reply));
    }
}
