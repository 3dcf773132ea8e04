package io.dotkv.replication.feed.grpc;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.feed.v1.CommitRequest;
import io.dotkv.proto.feed.v1.CommitResponse;
import io.dotkv.proto.feed.v1.DeleteGroupRequest;
import io.dotkv.proto.feed.v1.DeleteGroupResponse;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.ReadAtRequest;
import io.dotkv.proto.feed.v1.ReadAtResponse;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.feed.Feed;
import io.dotkv.replication.feed.Feeds;
import io.dotkv.replication.feed.GroupUser;
import io.dotkv.replication.grpc.ReplicationGrpcSettings;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.ContentCodec;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.replication.grpc.stream.AnswerStream;
import io.dotkv.replication.grpc.stream.StreamBudget;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/** Offers change feeds over gRPC. Handlers never block. */
public final class FeedGrpcService extends FeedServiceGrpc.FeedServiceImplBase {
    private final Feeds feeds;
    private final Clock clock;
    private final StreamBudget budget;
    private final ReplicationGrpcSettings settings;
    private final Function<Bytes, GroupUser> users;

    /** @param users the caller of the present call, as a user of the consumer group with a name */
    public FeedGrpcService(
            Feeds feeds,
            Clock clock,
            StreamBudget budget,
            ReplicationGrpcSettings settings,
            Function<Bytes, GroupUser> users) {
        this.feeds = feeds;
        this.clock = clock;
        this.budget = budget;
        this.settings = settings;
        this.users = users;
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> out) {
        AnswerStream<WatchResponse> stream = new AnswerStream<>(out, budget);
        try {
            WatchCodec codec = WatchCodec.of(request, users);
            switch (feeds.open(codec.watch(), stream.space())) {
                case Result.Done<Feed>(Feed feed) ->
                    new WatchSession(
                                    feed,
                                    batch -> codec.encode(batch, feeds.clusterId(), clock.wallMillis()),
                                    request.getUntilCaughtUp(),
                                    stream)
                            .begin();
                case Result.Failed<Feed> failed -> stream.fail(failed.failure());
            }
        } catch (FailureException e) {
            stream.fail(e.status());
        }
    }

    @Override
    public void commit(CommitRequest request, StreamObserver<CommitResponse> out) {
        Rpcs.write(
                out,
                "",
                () -> {
                    Bytes name = group(request.getGroup());
                    return feeds.groups().commit(name, users.apply(name), request.getToken(), deadlineNanos());
                },
                chosen -> CommitResponse.getDefaultInstance());
    }

    @Override
    public void deleteGroup(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> out) {
        Rpcs.write(
                out,
                "",
                () -> feeds.groups().delete(group(request.getGroup()), deadlineNanos()),
                chosen -> DeleteGroupResponse.getDefaultInstance());
    }

    @Override
    public void readAt(ReadAtRequest request, StreamObserver<ReadAtResponse> out) {
        Rpcs.read(
                out,
                () -> {
                    RequestCheck check = new RequestCheck("The read of the history");
                    long millis = TimeCodec.millis("time", request.getTime(), check);
                    Key key = check.key(
                            request.hasKey() ? request.getKeyBytes() : null,
                            request.hasRawKey() ? request.getRawKey() : null);
                    return feeds.readAt(check.passed(key), millis, deadlineNanos());
                },
                row -> ReadAtResponse.newBuilder()
                        .setContent(ContentCodec.encode(WatchCodec.content(row)))
                        .build());
    }

    private static Bytes group(String name) throws FailureException {
        RequestCheck check = new RequestCheck("The request", true);
        Bytes group = check.name("group", name);
        check.passed();
        return group;
    }

    private long deadlineNanos() {
        return Rpcs.deadlineNanos(clock, settings, 0);
    }
}
