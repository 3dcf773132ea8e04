package io.dotkv.replication.collection.grpc;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.collections.Scores;
import io.dotkv.proto.collection.v1.DescribeRequest;
import io.dotkv.proto.collection.v1.DescribeResponse;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.GetRequest;
import io.dotkv.proto.collection.v1.GetResponse;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.collection.v1.RankRequest;
import io.dotkv.proto.collection.v1.RankResponse;
import io.dotkv.proto.collection.v1.ScanRequest;
import io.dotkv.proto.collection.v1.ScanResponse;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.route.KeyText;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The commands for the rpcs that read a collection. */
final class CollectionReads {

    private static final int DEFAULT_PAGE = 1_000;
    private static final int MAX_PAGE = 10_000;

    private CollectionReads() {}

    static Decoded<?, GetResponse> get(GetRequest get, CollectionRequest request) {
        Kind kind = request.kind(get.getKind(), Kind.SET, Kind.HASH, Kind.SORTED_SET);
        List<Bytes> members = request.members(get.getMembersList().asByteStringList(), get.getRawMembersList());
        int maxBytes = request.check.answerBytes(get.getMaxAnswerBytes());
        request.check.form(get.getForm());
        Verb verb = switch (kind) {
            case HASH -> Verbs.HMGET;
            case SORTED_SET -> Verbs.ZMSCORE;
            default -> Verbs.SMISMEMBER;
        };
        return request.run(verb, members, reply -> {
            GetResponse response =
                    found(members, ElementCodec.items(reply), new ElementCodec(request.key, kind, get.getForm()));
            if (response.getSerializedSize() > maxBytes) {
                throw new FailureException(new Failure(
                        Failure.Reason.ANSWER_TOO_LARGE,
                        "The read of key " + KeyText.of(request.key) + " was not answered: the answer has "
                                + response.getSerializedSize()
                                + " bytes. Ask for fewer members, or raise max_answer_bytes."));
            }
            return response;
        });
    }

    private static GetResponse found(List<Bytes> members, List<Reply> replies, ElementCodec codec)
            throws FailureException {
        GetResponse.Builder response = GetResponse.newBuilder();
        for (int index = 0; index < members.size(); index++) {
            Reply reply = replies.get(index);
            if (!reply.equals(Reply.NIL) && !reply.equals(Reply.of(false))) {
                response.addElements(codec.element(
                        members.get(index),
                        reply instanceof Reply.Bulk(Bytes value) ? value : Bytes.EMPTY,
                        reply instanceof Reply.Real(double score) ? score : 0));
            }
        }
        return response.build();
    }

    static Decoded<?, RankResponse> rank(RankRequest rank, CollectionRequest request) {
        return request.run(
                rank.getReverse() ? Verbs.ZREVRANK : Verbs.ZRANK,
                List.of(request.member()),
                reply -> reply instanceof Reply.Int(long before)
                        ? RankResponse.newBuilder().setRank(before).build()
                        : RankResponse.getDefaultInstance());
    }

    static Decoded<?, DescribeResponse> describe(
            DescribeRequest describe, CollectionRequest request, Supplier<KeyspaceSettings> keyspace) {
        List<Bytes> words = describe.getKind() == Kind.KIND_UNSPECIFIED
                ? List.of()
                : List.of(Bytes.utf8(
                        request.kind(describe.getKind(), Kind.SET, Kind.HASH, Kind.SORTED_SET, Kind.LIST, Kind.STREAM)
                                .name()));
        return request.run(Verbs.DESCRIBE, words, reply -> {
            List<Reply> items = ElementCodec.items(reply);
            DescribeResponse.Builder response =
                    DescribeResponse.newBuilder().setSize(ElementCodec.integer(items.get(1)));
            if (items.getFirst() instanceof Reply.Bulk(Bytes kind)) {
                response.setKind(Kind.valueOf(Argument.shown(kind)));
            }
            if (response.getKind() == Kind.STREAM) {
                response.setSize(ElementCodec.integer(items.get(3)));
            }
            int database = DatabaseKeys.databaseOf(request.key);
            KeyspaceSettings settings = keyspace.get();
            if (database == settings.strictDatabase()) {
                response.setHidden(true);
            } else if (settings.cache(database).policy() != EvictionPolicy.NOEVICTION) {
                response.setInCache(true);
            }
            long expiresMillis = ElementCodec.integer(items.get(2));
            if (expiresMillis != 0) {
                response.setExpiresAt(AlgebraCodec.timestamp(expiresMillis));
            }
            return response.build();
        });
    }

    static Decoded<?, ScanResponse> scan(ScanRequest scan, CollectionRequest request) {
        Kind kind = request.kind(scan.getKind(), Kind.SET, Kind.HASH, Kind.SORTED_SET, Kind.LIST, Kind.STREAM);
        int pageSize = scan.getPageSize() == 0
                ? DEFAULT_PAGE
                : request.check.atMost("page_size", scan.getPageSize(), MAX_PAGE);
        request.check.form(scan.getForm());
        List<Bytes> options = rangeOf(scan, kind, request);
        ScanPosition position;
        try {
            position = ScanPosition.of(request.key, scan);
        } catch (FailureException e) {
            return request.refused(e.failure());
        }
        List<Bytes> words = new ArrayList<>(
                List.of(Bytes.utf8(kind.name()), position.cursor(), Argument.of(Math.min(pageSize, position.left()))));
        words.addAll(options);
        ElementCodec codec = new ElementCodec(request.key, kind, scan.getForm());
        return request.run(Verbs.PAGE, words, reply -> {
            List<Reply> items = ElementCodec.items(reply);
            List<Element> elements = codec.elements(items.get(3));
            return ScanResponse.newBuilder()
                    .addAllElements(elements.stream().limit(position.left()).toList())
                    .setNextPageToken(position.tokenAfter(elements.size(), ElementCodec.bytes(items.getFirst())))
                    .build();
        });
    }

    /** Translates the range of a scan into options of the internal command {@code .page}. */
    private static List<Bytes> rangeOf(ScanRequest scan, Kind kind, CollectionRequest request) {
        boolean isOrdered = kind == Kind.SORTED_SET || kind == Kind.LIST || kind == Kind.STREAM;
        request.refuse(!scan.getMinId().isEmpty() && kind != Kind.STREAM, "min_id", kind);
        request.refuse(!scan.getMaxId().isEmpty() && kind != Kind.STREAM, "max_id", kind);
        request.refuse(scan.getReverse() && !isOrdered, "reverse", kind);
        request.refuse(scan.getOffset() != 0 && !isOrdered, "offset", kind);
        List<Bytes> options = new ArrayList<>(kind == Kind.STREAM ? StreamRpcs.boundsOf(scan, request) : List.of());
        if (scan.getReverse()) {
            options.add(Bytes.utf8("rev"));
        }
        if (scan.getOffset() != 0 && scan.getPageToken().isEmpty()) {
            options.addAll(
                    List.of(Bytes.utf8("skip"), Argument.of(scan.getOffset() < 0 ? Long.MAX_VALUE : scan.getOffset())));
        }
        if (scan.hasMinScore() || scan.hasAboveScore()) {
            String field = scan.hasMinScore() ? "min_score" : "above_score";
            request.refuse(kind != Kind.SORTED_SET, field, kind);
            options.add(Bytes.utf8("from"));
            options.add(
                    scan.hasMinScore()
                            ? Scores.encode(request.score(field, scan.getMinScore()))
                            : Scores.above(request.score(field, scan.getAboveScore())));
        }
        if (scan.hasMaxScore() || scan.hasBelowScore()) {
            String field = scan.hasMaxScore() ? "max_score" : "below_score";
            request.refuse(kind != Kind.SORTED_SET, field, kind);
            options.add(Bytes.utf8("to"));
            options.add(
                    scan.hasMaxScore()
                            ? Scores.above(request.score(field, scan.getMaxScore()))
                            : Scores.encode(request.score(field, scan.getBelowScore())));
        }
        return options;
    }
}
