package io.dotkv.replication.feed.grpc;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.proto.feed.v1.CommitRequest;
import io.dotkv.proto.feed.v1.CommitResponse;
import io.dotkv.proto.feed.v1.DeleteGroupRequest;
import io.dotkv.proto.feed.v1.DeleteGroupResponse;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.ListGroupsRequest;
import io.dotkv.proto.feed.v1.ListGroupsResponse;
import io.dotkv.proto.feed.v1.ReadAtRequest;
import io.dotkv.proto.feed.v1.ReadAtResponse;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.replication.api.AnswerSink;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.ListRequest;
import io.dotkv.replication.api.WatchAnswer;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.replication.grpc.stream.AnswerStream;
import io.dotkv.wire.ContentCodec;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.TimeUnit;

/** Offers change feeds over gRPC. */
public record FeedGrpcService(Rpcs rpcs) implements BindableService {

    private static final long PATIENCE_SECONDS = 60;
    private static final Failure UNREAD = new Failure(
            Failure.Reason.OVERLOADED,
            "The watch was ended: its client has read nothing for " + PATIENCE_SECONDS
                    + " s. Continue with the last token.");

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(FeedServiceGrpc.getServiceDescriptor())
                .addMethod(FeedServiceGrpc.getWatchMethod(), rpcs.streaming(this::watch))
                .addMethod(FeedServiceGrpc.getCommitMethod(), rpcs.unary(this::commit))
                .addMethod(FeedServiceGrpc.getDeleteGroupMethod(), rpcs.unary(this::deleteGroup))
                .addMethod(FeedServiceGrpc.getListGroupsMethod(), rpcs.unary(this::listGroups))
                .addMethod(FeedServiceGrpc.getReadAtMethod(), rpcs.unary(this::readAt))
                .build();
    }

    private Decoded<?, WatchResponse> watch(WatchRequest request, AnswerStream<WatchResponse> out) {
        out.keepOneAnswer();
        AnswerSink<WatchAnswer> sink = new AnswerSink<>(
                out.space(),
                changes -> out.send(WatchCodec.encode(changes), TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS), UNREAD));
        return Decoded.read(WatchCodec.decode(request, sink), WatchCodec::encode);
    }

    private Decoded<?, CommitResponse> commit(CommitRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The request");
        Bytes group = check.name("group", request.getGroup());
        return Decoded.write(
                check.passed(new FeedOperation.Commit(group, request.getToken(), deadlineNanos)),
                _ -> CommitResponse.getDefaultInstance());
    }

    private Decoded<?, DeleteGroupResponse> deleteGroup(DeleteGroupRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The request");
        return Decoded.write(
                check.passed(new FeedOperation.DeleteGroup(check.name("group", request.getGroup()), deadlineNanos)),
                _ -> DeleteGroupResponse.getDefaultInstance());
    }

    private Decoded<?, ListGroupsResponse> listGroups(ListGroupsRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The request");
        ListRequest page =
                check.listing(request.getPrefixBytes(), request.getPageSize(), request.getPageToken(), deadlineNanos);
        return Decoded.read(
                check.passed(new FeedOperation.ListGroups(page)),
                groups -> ListGroupsResponse.newBuilder()
                        .addAllGroups(
                                groups.items().stream().map(GroupCodec::encode).toList())
                        .setNextPageToken(groups.next().orElse(""))
                        .build());
    }

    private Decoded<?, ReadAtResponse> readAt(ReadAtRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The read of the history");
        long millis = TimeCodec.millis("time", request.getTime(), check);
        Key key = check.key(
                request.hasKey() ? request.getKeyBytes() : null, request.hasRawKey() ? request.getRawKey() : null);
        return Decoded.read(
                check.passed(new FeedOperation.ReadAt(key, millis, deadlineNanos)),
                content -> ReadAtResponse.newBuilder()
                        .setContent(ContentCodec.encode(content))
                        .build());
    }
}
