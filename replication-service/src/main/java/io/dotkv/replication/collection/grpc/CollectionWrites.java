package io.dotkv.replication.collection.grpc;

import static io.dotkv.kernel.collections.Element.MAX_NAME_BYTES;

import com.google.protobuf.ByteString;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.collection.v1.AddRequest;
import io.dotkv.proto.collection.v1.AddResponse;
import io.dotkv.proto.collection.v1.DeleteResponse;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.ExpireFieldsRequest;
import io.dotkv.proto.collection.v1.ExpireFieldsResponse;
import io.dotkv.proto.collection.v1.ExpireRequest;
import io.dotkv.proto.collection.v1.ExpireResponse;
import io.dotkv.proto.collection.v1.IncrementRequest;
import io.dotkv.proto.collection.v1.IncrementResponse;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.collection.v1.PopRequest;
import io.dotkv.proto.collection.v1.PopResponse;
import io.dotkv.proto.collection.v1.RemoveRequest;
import io.dotkv.proto.collection.v1.RemoveResponse;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;

/** The commands for the rpcs that change a collection. */
record CollectionWrites(int maxValueBytes, Clock clock) {

    Decoded<?, AddResponse> add(AddRequest add, CollectionRequest request) {
        Kind kind = request.kind(add.getKind(), Kind.SET, Kind.HASH, Kind.SORTED_SET, Kind.LIST);
        int count = add.getElementsCount();
        request.count("elements", count);
        request.refuse(add.getFront() && kind != Kind.LIST, "front", kind);
        List<Bytes> words = new ArrayList<>();
        for (int index = 0; index < count && request.check.isValid(); index++) {
            words.addAll(wordsOf(add.getElements(index), kind, "elements[" + index + "].", request));
        }
        Verb verb = switch (kind) {
            case HASH -> Verbs.HSET;
            case SORTED_SET -> Verbs.ZADD;
            case LIST -> add.getFront() ? Verbs.LPUSH : Verbs.RPUSH;
            default -> Verbs.SADD;
        };
        return request.run(verb, words, reply -> {
            AddResponse.Builder response = AddResponse.newBuilder().setRequestId(request.id());
            long number = ElementCodec.integer(reply);
            return (kind == Kind.LIST ? response.setAdded(count).setSize(number) : response.setAdded((int) number))
                    .build();
        });
    }

    /**
     * The arguments that add one element: its score, member and value, in this order, as far as the kind has them. For
     * example, {@code ZADD} gets score and member, and {@code HSET} gets member and value.
     */
    private List<Bytes> wordsOf(Element element, Kind kind, String path, CollectionRequest request) {
        List<Bytes> words = new ArrayList<>();
        request.refuse(element.hasEntry(), path + "entry", kind);
        if (element.hasExpiresAt()) {
            request.check.wrong(path + "expires_at", "cannot be added: call ExpireFields afterwards");
        }
        if (request.has(path + "score", element.hasScore(), kind == Kind.SORTED_SET, kind)) {
            words.add(word(request.score(path + "score", element.getScore())));
        }
        if (request.has(path + "member", element.hasMember() || element.hasRawMember(), kind != Kind.LIST, kind)) {
            ByteString member = element.hasMember() ? element.getMemberBytes() : element.getRawMember();
            words.add(request.check.value(path + "member", member, MAX_NAME_BYTES));
        }
        boolean hasValues = kind == Kind.HASH || kind == Kind.LIST;
        if (request.has(path + "value", element.hasValue() || element.hasRawValue(), hasValues, kind)) {
            ByteString value = element.hasValue() ? element.getValueBytes() : element.getRawValue();
            words.add(request.check.value(path + "value", value, maxValueBytes));
        }
        return words;
    }

    Decoded<?, RemoveResponse> remove(RemoveRequest remove, CollectionRequest request) {
        Verb verb = switch (request.kind(remove.getKind(), Kind.SET, Kind.HASH, Kind.SORTED_SET, Kind.STREAM)) {
            case HASH -> Verbs.HDEL;
            case STREAM -> Verbs.XDEL;
            case SORTED_SET -> Verbs.ZREM;
            default -> Verbs.SREM;
        };
        return request.run(
                verb,
                request.members(remove.getMembersList().asByteStringList(), remove.getRawMembersList()),
                reply -> RemoveResponse.newBuilder()
                        .setRemoved((int) ElementCodec.integer(reply))
                        .setRequestId(request.id())
                        .build());
    }

    Decoded<?, IncrementResponse> increment(IncrementRequest increment, CollectionRequest request) {
        if (increment.hasAddToPlainValue()) {
            return incrementPlainValue(increment, request);
        }
        Bytes member = request.check.value("member", AlgebraCodec.encode(request.member()), MAX_NAME_BYTES);
        IncrementResponse.Builder response = IncrementResponse.newBuilder().setRequestId(request.id());
        if (increment.hasAddToScore()) {
            return request.run(
                    Verbs.ZINCRBY,
                    List.of(word(request.score("add_to_score", increment.getAddToScore())), member),
                    reply -> response.setScore(((Reply.Real) reply).value()).build());
        }
        if (!increment.hasAddToValue()) {
            request.check.wrong("add_to_value", "is missing: set it for a hash, or add_to_score for a sorted set");
        }
        return request.run(
                Verbs.HINCRBY,
                List.of(member, Argument.of(increment.getAddToValue())),
                reply -> response.setValue(ElementCodec.integer(reply)).build());
    }

    private static Decoded<?, IncrementResponse> incrementPlainValue(
            IncrementRequest increment, CollectionRequest request) {
        if (increment.hasMember() || increment.hasRawMember()) {
            request.check.wrong("member", "does not apply to a plain value");
        }
        return request.run(
                Verbs.INCRBY,
                List.of(Argument.of(increment.getAddToPlainValue())),
                reply -> IncrementResponse.newBuilder()
                        .setValue(ElementCodec.integer(reply))
                        .setRequestId(request.id())
                        .build());
    }

    Decoded<?, PopResponse> pop(PopRequest pop, CollectionRequest request) {
        Kind kind = request.kind(pop.getKind(), Kind.SORTED_SET, Kind.LIST);
        int count = Math.max(1, request.check.atMost("count", pop.getCount(), CollectionRequest.MAX_ELEMENTS));
        request.check.form(pop.getForm());
        if (pop.getForm() == Form.TEXT) {
            request.check.wrong("form", "cannot be TEXT in a pop, which would lose an element that is not text");
        }
        List<Bytes> words = List.of(Bytes.utf8(kind.name()), Argument.of(count), Bytes.utf8("rev"));
        ElementCodec codec = new ElementCodec(request.key, kind, pop.getForm());
        return request.run(
                Verbs.POP,
                pop.getBack() ? words : words.subList(0, 2),
                reply -> PopResponse.newBuilder()
                        .addAllElements(codec.elements(reply))
                        .setRequestId(request.id())
                        .build());
    }

    Decoded<?, ExpireResponse> expire(ExpireRequest expire, CollectionRequest request) {
        long millis = TimeCodec.expiry(
                expire.hasTtl() ? expire.getTtl() : null,
                expire.hasExpiresAt() ? expire.getExpiresAt() : null,
                clock::wallMillis,
                request.check);
        return request.run(
                millis == 0 ? Verbs.PERSIST : Verbs.PEXPIREAT,
                millis == 0 ? List.of() : List.of(Argument.of(millis)),
                reply -> ExpireResponse.newBuilder()
                        .setChanged(ElementCodec.integer(reply) > 0)
                        .setRequestId(request.id())
                        .build());
    }

    Decoded<?, ExpireFieldsResponse> expireFields(ExpireFieldsRequest expire, CollectionRequest request) {
        long millis = TimeCodec.expiry(
                expire.hasTtl() ? expire.getTtl() : null,
                expire.hasExpiresAt() ? expire.getExpiresAt() : null,
                clock::wallMillis,
                request.check);
        List<Bytes> fields = request.members(expire.getMembersList().asByteStringList(), expire.getRawMembersList());
        List<Bytes> words = new ArrayList<>(millis == 0 ? List.of() : List.of(Argument.of(millis)));
        words.addAll(List.of(Bytes.utf8("fields"), Argument.of(fields.size())));
        words.addAll(fields);
        return request.run(
                millis == 0 ? Verbs.HPERSIST : Verbs.HPEXPIREAT,
                words,
                reply -> ExpireFieldsResponse.newBuilder()
                        .setChanged((int) ElementCodec.items(reply).stream()
                                .filter(each -> ElementCodec.integer(each) > 0)
                                .count())
                        .setRequestId(request.id())
                        .build());
    }

    static Decoded<?, DeleteResponse> delete(CollectionRequest request) {
        return request.run(
                Verbs.DEL,
                List.of(),
                reply -> DeleteResponse.newBuilder()
                        .setDeleted(ElementCodec.integer(reply) > 0)
                        .setRequestId(request.id())
                        .build());
    }

    private static Bytes word(double score) {
        return Bytes.utf8(Doubles.format(score));
    }
}
