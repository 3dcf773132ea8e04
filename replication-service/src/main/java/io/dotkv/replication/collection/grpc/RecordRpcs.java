package io.dotkv.replication.collection.grpc;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.collection.v1.LoadRecordsRequest;
import io.dotkv.proto.collection.v1.LoadRecordsResponse;
import io.dotkv.proto.collection.v1.ReadRecordsRequest;
import io.dotkv.proto.collection.v1.ReadRecordsResponse;
import io.dotkv.proto.collection.v1.ScanRequest;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;
import java.util.stream.Stream;

/**
 * The commands for the rpcs with which tools copy a stream or hash as it is stored, or write a long string. A
 * <i>record</i> is one stored element, such as a field of a hash or an entry of a stream.
 */
final class RecordRpcs {

    private RecordRpcs() {}

    static Decoded<?, ReadRecordsResponse> read(ReadRecordsRequest read, CollectionRequest request) {
        Kind kind = request.kind(read.getKind(), Kind.STREAM, Kind.HASH);
        ScanPosition position;
        try {
            position = ScanPosition.of(
                    request.key,
                    ScanRequest.newBuilder()
                            .setKind(kind)
                            .setPageToken(read.getPageToken())
                            .build());
        } catch (FailureException e) {
            return request.refused(e.failure());
        }
        List<Bytes> words =
                List.of(Bytes.utf8(kind.name()), position.cursor(), Argument.of(CollectionRequest.MAX_ELEMENTS));
        return request.run(Verbs.PAGE, words, reply -> {
            List<Reply> items = ElementCodec.items(reply);
            List<ByteString> parts = Lists.transform(
                    ElementCodec.items(items.get(3)), part -> AlgebraCodec.encode(ElementCodec.bytes(part)));
            ReadRecordsResponse.Builder response = ReadRecordsResponse.newBuilder()
                    .setNextPageToken(position.tokenAfter(0, ElementCodec.bytes(items.getFirst())));
            for (List<ByteString> triple : Lists.partition(parts, 3)) {
                response.addRecordsBuilder()
                        .setName(triple.get(0))
                        .setRank(triple.get(1))
                        .setValue(triple.get(2));
            }
            return response.build();
        });
    }

    static Decoded<?, LoadRecordsResponse> load(LoadRecordsRequest load, CollectionRequest request) {
        if (load.hasStringPart()) {
            return loadPart(load, request);
        }
        Kind kind = request.kind(load.getKind(), Kind.STREAM, Kind.HASH, Kind.STRING);
        request.count("records", load.getRecordsCount());
        // With the option 0, the key keeps its other records. With the expiry -1, a collection keeps its expiry.
        long expiry = kind == Kind.STRING ? expiryOfString(load, request) : -1;
        Stream<Bytes> options = Stream.of(Bytes.utf8(kind.name()), Argument.of(0), Argument.of(expiry));
        Stream<Bytes> triples = load.getRecordsList().stream()
                .limit(CollectionRequest.MAX_ELEMENTS)
                .flatMap(each -> Stream.of(each.getName(), each.getRank(), each.getValue()))
                .map(AlgebraCodec::decode);
        return request.run(
                Verbs.LOAD,
                Stream.concat(options, triples).toList(),
                _ -> LoadRecordsResponse.newBuilder().setRequestId(request.id()).build());
    }

    /** A part comes without records, so that a node that does not know parts refuses the request. */
    private static Decoded<?, LoadRecordsResponse> loadPart(LoadRecordsRequest load, CollectionRequest request) {
        if (load.getKind() != Kind.STRING || load.getRecordsCount() > 0) {
            request.check.wrong("string_part", "needs the kind STRING, and no records");
        }
        Bytes offset = Argument.of(Integer.toUnsignedLong(load.getStringPart().getOffset()));
        return request.run(
                Verbs.LOAD_PART,
                List.of(offset, AlgebraCodec.decode(load.getStringPart().getValue())),
                reply -> LoadRecordsResponse.newBuilder()
                        .setRequestId(request.id())
                        .setStringBytes((int) ((Reply.Int) reply).value())
                        .build());
    }

    private static long expiryOfString(LoadRecordsRequest load, CollectionRequest request) {
        ByteString rank = load.getRecordsCount() == 1 ? load.getRecords(0).getRank() : null;
        if (rank == null || (!rank.isEmpty() && rank.size() != Long.BYTES)) {
            request.check.wrong("records", "must be one record for a string, with a rank of 0 or 8 bytes");
            return 0;
        }
        return rank.isEmpty()
                ? 0
                : Leaf.boundedExpiry(rank.asReadOnlyByteBuffer().getLong());
    }
}
