package io.dotkv.bus;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.proto.bus.v1.BusServiceGrpc;
import io.dotkv.proto.bus.v1.FindBookmarkRequest;
import io.dotkv.proto.bus.v1.FindBookmarkResponse;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Asks all other live nodes of the region for a bookmark at once, and takes the first that has it. Any thread. */
final class BusBookmarks implements PeerBookmarks {

    private final BusPorts ports;
    private final BusLinks links;
    private volatile Function<Cursor, Optional<Bytes>> own = _ -> Optional.empty();

    BusBookmarks(BusPorts ports, BusLinks links) {
        this.ports = ports;
        this.links = links;
    }

    @Override
    public void answerWith(Function<Cursor, Optional<Bytes>> known) {
        own = known;
    }

    FindBookmarkResponse answer(FindBookmarkRequest request) {
        Cursor cursor =
                new Cursor(request.getDatabase(), Bytes.wrap(request.getPrefix().toByteArray()), request.getCursor());
        return FindBookmarkResponse.newBuilder()
                .setKey(ByteString.copyFrom(
                        own.apply(cursor).orElse(Bytes.EMPTY).array()))
                .build();
    }

    @Override
    public CompletionStage<Optional<Bytes>> find(Cursor cursor) {
        FindBookmarkRequest request = FindBookmarkRequest.newBuilder()
                .setSender(ports.self().name())
                .setDatabase(cursor.database())
                .setPrefix(ByteString.copyFrom(cursor.prefix().array()))
                .setCursor(cursor.number())
                .build();
        return links.channels().thenCompose(others -> ask(others, request)).exceptionally(_ -> Optional.empty());
    }

    private static CompletionStage<Optional<Bytes>> ask(List<Channel> others, FindBookmarkRequest request) {
        if (others.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Answers answers = new Answers(new AtomicInteger(others.size()), new CompletableFuture<>());
        Context.ROOT.run(() -> others.forEach(other -> BusServiceGrpc.newStub(other)
                .withDeadlineAfter(BusLink.PATIENCE_NANOS, TimeUnit.NANOSECONDS)
                .findBookmark(request, answers)));
        return answers.first();
    }

    /** Those of all calls. A node that fails, or has no such rpc, does not have the bookmark. */
    private record Answers(AtomicInteger open, CompletableFuture<Optional<Bytes>> first)
            implements StreamObserver<FindBookmarkResponse> {

        @Override
        public void onNext(FindBookmarkResponse response) {
            if (!response.getKey().isEmpty()) {
                first.complete(Optional.of(Bytes.wrap(response.getKey().toByteArray())));
            }
        }

        @Override
        public void onError(Throwable failure) {
            onCompleted();
        }

        @Override
        public void onCompleted() {
            if (open.decrementAndGet() == 0) {
                first.complete(Optional.empty());
            }
        }
    }
}
