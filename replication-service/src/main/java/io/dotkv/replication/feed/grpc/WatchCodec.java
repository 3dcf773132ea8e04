package io.dotkv.replication.feed.grpc;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.ChangedElement;
import io.dotkv.proto.feed.v1.Kind;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.replication.api.AnswerSink;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.GroupUser;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.api.WatchAnswer;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.replication.strict.grpc.TransactionCodec;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.ContentCodec;
import java.util.Optional;

/** Decodes the request of a watch, and encodes its answers. */
final class WatchCodec {

    private WatchCodec() {}

    static Operation<WatchAnswer> decode(WatchRequest request, AnswerSink<WatchAnswer> sink) {
        RequestCheck check = new RequestCheck("The watch");
        FeedFilter filter = filter(request, check);
        if (filter.mode() == FeedFilter.Mode.STATES && request.hasSince()) {
            check.wrong("since", "needs the mode EVENTS or CAUSAL_EVENTS");
        } else if (filter.mode() != FeedFilter.Mode.STATES && request.getStrict()) {
            check.wrong("mode", "must be STATES for strict keys, which have no history");
        }
        Watch.Start start = switch (request.getStartCase()) {
            case TOKEN -> new Watch.FromToken(request.getToken());
            case GROUP -> new Watch.InGroup(check.name("group", request.getGroup()), GroupUser.ANONYMOUS);
            case FROM_BEGINNING, START_NOT_SET ->
                request.getFromBeginning() || request.hasSince() ? new Watch.FromBeginning() : new Watch.FromNow();
        };
        long sinceMillis = request.hasSince() ? TimeCodec.millis("since", request.getSince(), check) : 0;
        return check.passed(new FeedOperation.Follow(
                filter, request.getStrict(), start, sinceMillis, request.getUntilCaughtUp(), sink));
    }

    private static FeedFilter filter(WatchRequest request, RequestCheck check) {
        boolean isExact = request.hasKey() || request.hasRawKey();
        String field = isExact ? "key" : "prefix";
        Bytes prefix = check.value(
                field,
                request.getKeyBytes()
                        .concat(request.getRawKey())
                        .concat(request.getPrefixBytes())
                        .concat(request.getRawPrefix()),
                request.getStrict() ? KeySpace.MAX_KEY_BYTES : Key.MAX_BYTES);
        if ((isExact && prefix.isEmpty()) || prefix.startsWith(Key.RESERVED)) {
            check.wrong(field, "is empty, or begins with the bytes that are reserved for internal rows");
        }
        FeedFilter.Mode mode = switch (request.getMode()) {
            case MODE_UNSPECIFIED, STATES -> FeedFilter.Mode.STATES;
            case EVENTS -> FeedFilter.Mode.EVENTS;
            case CAUSAL_EVENTS -> FeedFilter.Mode.CAUSAL_EVENTS;
            case UNRECOGNIZED -> {
                check.wrong("mode", "is none of STATES, EVENTS and CAUSAL_EVENTS");
                yield FeedFilter.Mode.STATES;
            }
        };
        return new FeedFilter(mode, prefix, isExact, request.getElements());
    }

    static WatchResponse encode(WatchAnswer changes) {
        WatchResponse.Builder response = WatchResponse.newBuilder()
                .setClusterId(changes.changes().isEmpty() ? "" : changes.clusterId())
                .setToken(changes.token().orElse(""))
                .setCaughtUp(changes.isCaughtUp())
                .setPartitionsBehind(changes.behind())
                .setPartitionsStalled(changes.stalled())
                .setPartitionsUnavailable(changes.unavailable());
        for (WatchAnswer.Change change : changes.changes()) {
            Change.Builder message = switch (change) {
                case WatchAnswer.Resync _ -> Change.newBuilder().setKind(Kind.RESYNC);
                case WatchAnswer.OfKey key -> encode(key);
                case WatchAnswer.OfElement element -> encode(element);
                case WatchAnswer.Cleared cleared -> encode(cleared);
                case WatchAnswer.OfGroup group -> encode(group);
            };
            response.addChanges(message.setPartition(change.partition().number()));
        }
        return response.build();
    }

    private static Change.Builder encode(WatchAnswer.OfKey change) {
        Change.Builder message =
                named(change.key().bytes(), change.partition(), change.dot()).setKind(Kind.DELETED);
        if (change.wallMillis() != 0) {
            message.setTime(AlgebraCodec.timestamp(change.wallMillis()));
        }
        if (!change.content().isEmpty()) {
            message.setKind(Kind.WRITTEN).setContent(ContentCodec.encode(change.content()));
        }
        return change.isExpiry() ? message.setKind(Kind.EXPIRED) : message;
    }

    private static Change.Builder encode(WatchAnswer.OfElement change) {
        Change.Builder message = named(change.collection().owner().bytes(), change.partition(), change.dot())
                .setKind(change.content().isPresent() ? Kind.ELEMENT_WRITTEN : Kind.ELEMENT_REMOVED);
        if (change.wallMillis() != 0) {
            message.setTime(AlgebraCodec.timestamp(change.wallMillis()));
        }
        change.content().map(ContentCodec::encode).ifPresent(message::setContent);
        ChangedElement.Builder element = ChangedElement.newBuilder()
                .setType(ContentCodec.encode(
                        ElementLeaves.typeOf(change.collection().kind())))
                .setId(AlgebraCodec.encode(change.id()));
        return message.setElement(change.name()
                .map(AlgebraCodec::encode)
                .map(name -> name.isValidUtf8() ? element.setNameBytes(name) : element.setRawName(name))
                .orElse(element));
    }

    private static Change.Builder encode(WatchAnswer.Cleared change) {
        return named(change.collection().owner().bytes(), change.partition(), change.dot())
                .setKind(Kind.ELEMENTS_CLEARED)
                .setTime(AlgebraCodec.timestamp(change.wallMillis()))
                .setElement(ChangedElement.newBuilder()
                        .setType(ContentCodec.encode(
                                ElementLeaves.typeOf(change.collection().kind()))));
    }

    private static Change.Builder encode(WatchAnswer.OfGroup change) {
        Change.Builder message = named(change.name(), change.partition(), change.dot());
        change.entries().forEach((key, entry) -> message.addEntries(TransactionCodec.entry(key, entry)));
        return message.setKind(change.isDeleted() ? Kind.DELETED : Kind.WRITTEN);
    }

    private static Change.Builder named(Bytes name, PartitionId partition, Optional<Dot> dot) {
        ByteString key = AlgebraCodec.encode(name);
        Change.Builder message = Change.newBuilder()
                .setId(dot.map(event -> partition.number() + "/" + event).orElse(""));
        return key.isValidUtf8() ? message.setKeyBytes(key) : message.setRawKey(key);
    }
}
