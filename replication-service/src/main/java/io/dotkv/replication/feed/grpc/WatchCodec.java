package io.dotkv.replication.feed.grpc;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.Kind;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.replication.feed.FeedBatch;
import io.dotkv.replication.feed.GroupUser;
import io.dotkv.replication.feed.Watch;
import io.dotkv.replication.grpc.codec.ContentCodec;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.ReplicationAnswerCodec;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.strict.grpc.TransactionCodec;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decodes the request of a watch, and encodes its answers. */
record WatchCodec(Watch watch, long sinceMillis) {
    static WatchCodec of(WatchRequest request, Function<Bytes, GroupUser> users) throws FailureException {
        RequestCheck check = new RequestCheck("The watch");
        FeedFilter filter = filter(request, check);
        if (filter.mode() == FeedFilter.Mode.STATES && request.hasSince()) {
            check.wrong("since", "needs the mode EVENTS or CAUSAL_EVENTS");
        } else if (filter.mode() != FeedFilter.Mode.STATES && request.getStrict()) {
            check.wrong("mode", "must be STATES for strict keys, which have no history");
        }
        Watch.Start start = switch (request.getStartCase()) {
            case TOKEN -> new Watch.FromToken(request.getToken());
            case GROUP -> {
                Bytes name = check.name("group", request.getGroup());
                yield new Watch.InGroup(name, users.apply(name));
            }
            case FROM_BEGINNING, START_NOT_SET ->
                request.getFromBeginning() || request.hasSince() ? new Watch.FromBeginning() : new Watch.FromNow();
        };
        long sinceMillis = request.hasSince() ? TimeCodec.millis("since", request.getSince(), check) : 0;
        check.passed();
        return new WatchCodec(new Watch(filter, start), sinceMillis);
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
        return new FeedFilter(
                mode, request.getStrict() ? KeySpace.KEYS.prefix().concat(KeySpace.groupOf(prefix)) : prefix, isExact);
    }

    WatchResponse encode(FeedBatch batch, String clusterId, long wallMillis) throws FailureException {
        WatchResponse.Builder response = WatchResponse.newBuilder()
                .setToken(batch.token().orElse(""))
                .setCaughtUp(batch.isCaughtUp())
                .setPartitionsBehind(batch.behind())
                .setPartitionsStalled(batch.stalled())
                .setPartitionsUnavailable(batch.unavailable());
        for (FeedPage page : batch.pages()) {
            int partition = page.partition().number();
            if (page.isResync()) {
                response.addChanges(Change.newBuilder().setKind(Kind.RESYNC).setPartition(partition));
            }
            for (KeyChange change : page.changes()) {
                Change.Builder message = encode(change, batch.groups().get(change.key()), wallMillis);
                // A snapshot has no deleted keys.
                if (change.wallMillis() >= sinceMillis
                        && (change.dot().isPresent() || message.getKind() == Kind.WRITTEN)) {
                    response.addChanges(message.setPartition(partition)
                            .setId(change.dot()
                                    .map(dot -> partition + "/" + dot)
                                    .orElse("")));
                }
            }
        }
        return response.setClusterId(response.getChangesCount() > 0 ? clusterId : "")
                .build();
    }

    private static Change.Builder encode(KeyChange change, @Nullable Group group, long wallMillis)
            throws FailureException {
        ByteString key =
                ReplicationAnswerCodec.share(group == null ? change.key().bytes() : KeySpace.KEYS.nameOf(change.key()));
        Change.Builder message = key.isValidUtf8()
                ? Change.newBuilder().setKeyBytes(key)
                : Change.newBuilder().setRawKey(key);
        if (group != null) {
            group.entries().keySet().forEach(each -> message.addEntries(TransactionCodec.entry(group, each)));
            return message.setKind(group.entries().isEmpty() ? Kind.DELETED : Kind.WRITTEN);
        }
        if (change.wallMillis() != 0) {
            message.setTime(TimeCodec.timestamp(change.wallMillis()));
        }
        Content content = content(change.row().liveAt(message.hasTime() ? change.wallMillis() : wallMillis));
        message.setKind(Kind.DELETED);
        if (!content.isEmpty()) {
            message.setKind(Kind.WRITTEN).setContent(ContentCodec.encode(content));
        }
        return change.isExpiry() ? message.setKind(Kind.EXPIRED) : message;
    }

    static Content content(Row row) throws FailureException {
        try {
            return Content.of(row.leaves());
        } catch (MalformedException e) {
            throw new FailureException(FailureMessages.unknownType("The watch", String.valueOf(e.getMessage())));
        }
    }
}
