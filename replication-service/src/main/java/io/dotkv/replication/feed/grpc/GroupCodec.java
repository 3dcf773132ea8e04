package io.dotkv.replication.feed.grpc;

import com.google.protobuf.ByteString;
import io.dotkv.proto.feed.v1.ListedGroup;
import io.dotkv.proto.feed.v1.Mode;
import io.dotkv.proto.feed.v1.WatchedKeys;
import io.dotkv.replication.api.GroupReport;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.wire.AlgebraCodec;

/** Encodes the consumer groups of a list. */
final class GroupCodec {

    private GroupCodec() {}

    static ListedGroup encode(GroupReport group) {
        ListedGroup.Builder message = ListedGroup.newBuilder()
                .setNameBytes(AlgebraCodec.encode(group.name()))
                .setOwner(group.owner())
                .setMembers(group.status().members())
                .setPartitions(group.backlog().partitions())
                .setPartitionsBehind(group.backlog().behind())
                .setEventsBehind(group.backlog().events())
                .setPartitionsUnknown(group.backlog().unknown());
        group.filter().map(GroupCodec::encode).ifPresent(message::setWatches);
        group.lastCommitMillis().ifPresent(millis -> message.setLastCommit(AlgebraCodec.timestamp(millis)));
        group.status().committedMillis().ifPresent(millis -> message.setCommittedUpTo(AlgebraCodec.timestamp(millis)));
        return message.build();
    }

    private static WatchedKeys encode(FeedFilter filter) {
        boolean isStrict = filter.prefix().startsWith(KeySpace.KEYS.prefix());
        ByteString prefix = AlgebraCodec.encode(filter.prefix())
                .substring(isStrict ? KeySpace.KEYS.prefix().length() : 0);
        WatchedKeys.Builder keys = WatchedKeys.newBuilder()
                .setExact(filter.isExact())
                .setStrict(isStrict)
                .setMode(
                        switch (filter.mode()) {
                            case STATES -> Mode.STATES;
                            case EVENTS -> Mode.EVENTS;
                            case CAUSAL_EVENTS -> Mode.CAUSAL_EVENTS;
                        });
        return (prefix.isValidUtf8() ? keys.setPrefixBytes(prefix) : keys.setRawPrefix(prefix)).build();
    }
}
