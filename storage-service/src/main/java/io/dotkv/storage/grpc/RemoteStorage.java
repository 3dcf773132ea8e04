package io.dotkv.storage.grpc;

import com.google.protobuf.Message;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.proto.storage.v1.AbsorbRequest;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.FenceHintsResponse;
import io.dotkv.proto.storage.v1.FindWriteResponse;
import io.dotkv.proto.storage.v1.GetDamagedRequest;
import io.dotkv.proto.storage.v1.GetFullnessRequest;
import io.dotkv.proto.storage.v1.GetUsageRequest;
import io.dotkv.proto.storage.v1.KeepHintResponse;
import io.dotkv.proto.storage.v1.ScanResponse;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.proto.storage.v1.StorageServiceGrpc.StorageServiceStub;
import io.dotkv.proto.storage.v1.TakeDueGroupsRequest;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.grpc.codec.CacheCodec;
import io.dotkv.storage.grpc.codec.DamageCodec;
import io.dotkv.storage.grpc.codec.FeedCodec;
import io.dotkv.storage.grpc.codec.HintCodec;
import io.dotkv.storage.grpc.codec.HomeCallCodec;
import io.dotkv.storage.grpc.codec.IsolationCodec;
import io.dotkv.storage.grpc.codec.PaxosCodec;
import io.dotkv.storage.grpc.codec.PullCodec;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.codec.StorageStatus;
import io.dotkv.storage.grpc.codec.UsageCodec;
import io.dotkv.storage.grpc.exchange.ExchangeLinks;
import io.dotkv.storage.grpc.exchange.ExchangePorts;
import io.dotkv.storage.grpc.exchange.ExchangeRoutes;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.dotkv.storage.grpc.exchange.PendingCall;
import io.dotkv.wire.Rpc;
import io.dotkv.wire.TraceHeaders;
import io.dotkv.wire.UnaryReply;
import io.grpc.Channel;
import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The storage of another process. Reads, mutations, deltas, commands, calls to the home and steps of Paxos share one or
 * a few long-lived streams, which open again by themselves. Every other request is an rpc of its own.
 *
 * <p>A call without an answer is refused with {@link Refusal.Reason#UNREACHABLE} (or {@code OVERLOADED},
 * {@code EXPIRED}) if it was never given to the stream. Otherwise its outcome is unknown. Calls end within their
 * deadline and a short grace.
 *
 * <p>Any thread may call. Answers arrive on a thread of the transport or of the scheduler. The owner of the channel
 * closes the channel, after closing this storage.
 */
public final class RemoteStorage implements Storage {
    private final String peer;
    private final ExchangePorts ports;
    private final ExchangeSettings settings;
    private final StorageServiceStub stub;
    private final ExchangeLinks links;
    private final IncomingPages pages;

    /** Begins to connect. {@code peer} is the node or address by which messages name the other process. */
    public RemoteStorage(String peer, Channel channel, ExchangePorts ports, ExchangeSettings settings) {
        this(
                peer,
                ExchangeRoutes.of(channel, ports),
                settings,
                new ByteBudget(settings.inFlight().bytes()));
    }

    /**
     * Begins to connect, with a stream on each of several connections.
     *
     * @param pageMemory for the pages of scans that are on their way; the clients of all storages share it
     */
    public RemoteStorage(String peer, ExchangeRoutes routes, ExchangeSettings settings, ByteBudget pageMemory) {
        this.peer = peer;
        this.ports = routes.connections().getFirst().ports();
        this.settings = settings;
        stub = StorageServiceGrpc.newStub(routes.connections().getFirst().channel());
        links = new ExchangeLinks(peer, routes, settings);
        pages = new IncomingPages(pageMemory, ports.scheduler());
    }

    @Override
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        return switch (call) {
            case Requests.Read it ->
                it.answeredBy(links.send(it.key(), PendingCall.read(it)).answer());
            case Requests.Apply it ->
                it.answeredBy(
                        links.sendDelta(it.delta().key(), PendingCall.apply(it)).answer());
            case Requests.ApplyAll it ->
                it.answeredBy(links.sendPacked(PendingCall.applyAll(it)).answer());
            case Requests.Paxos it ->
                it.answeredBy(links.send(it.call().key(), PendingCall.paxos(it.call()))
                        .answer());
            case Requests.Execute it ->
                it.answeredBy(links.sendCommands(it.requests(), PendingCall.execute(it))
                        .answer());
            case HomeCall<R> it ->
                links.send(HomeCallCodec.keyOf(it), PendingCall.home(it)).answer();
            case BatchCall<R> it -> links.sendBatch(it).answer();
            case Requests.Assume it ->
                changing(
                        it,
                        StorageServiceStub::assume,
                        StorageRequestCodec.encode(it.assignment()),
                        response -> StorageAnswerCodec.decode(response.getAssumed()));
            case Requests.DueGroups it ->
                reading(
                        it,
                        StorageServiceStub::takeDueGroups,
                        TakeDueGroupsRequest.getDefaultInstance(),
                        PaxosCodec::decode);
            case Requests.Changes it ->
                reading(it, StorageServiceStub::getChanges, FeedCodec.encode(it), FeedCodec::decode);
            case Requests.Scan it
            when leftNanos(it.deadlineNanos()) <= 0 ->
                refused(Refusal.Reason.EXPIRED, "the deadline of the scan had passed before the call");
            case Requests.Scan it -> it.answeredBy(scan(it));
            case Requests.Clocks it ->
                reading(it, StorageServiceStub::getClocks, PullCodec.encode(it), PullCodec::decode);
            case Requests.Absorb it ->
                changing(
                        it,
                        StorageServiceStub::absorb,
                        AbsorbRequest.newBuilder()
                                .setMessage(PullCodec.encode(it.message()))
                                .build(),
                        response -> StorageRequestCodec.notNegative(
                                "events", response.getAbsorbed().getEvents()));
            case Requests.Digest it ->
                reading(
                        it,
                        StorageServiceStub::digest,
                        DamageCodec.encode(it),
                        response -> DamageCodec.decode(response.getDigests()));
            case Requests.FindWrite it ->
                reading(it, StorageServiceStub::findWrite, StorageRequestCodec.encode(it), FindWriteResponse::getKnown);
            case Requests.Damaged it ->
                reading(
                        it,
                        StorageServiceStub::getDamaged,
                        GetDamagedRequest.getDefaultInstance(),
                        DamageCodec::decode);
            case Requests.Mend it ->
                changing(
                        it,
                        StorageServiceStub::mend,
                        DamageCodec.encode(it),
                        response -> DamageCodec.decode(response.getMended()));
            case Requests.KeepHint it ->
                changing(it, StorageServiceStub::keepHint, HintCodec.encode(it), KeepHintResponse::getKept);
            case Requests.NoteIsolation it ->
                changing(it, StorageServiceStub::noteIsolation, IsolationCodec.encode(it), _ -> true);
            case Requests.FenceHints it ->
                changing(it, StorageServiceStub::fenceHints, HintCodec.encode(it), FenceHintsResponse::getKept);
            case Requests.NextHints it ->
                changing(it, StorageServiceStub::nextHints, HintCodec.encode(it), HintCodec::decode);
            case Requests.Fullness it ->
                reading(
                        it,
                        StorageServiceStub::getFullness,
                        GetFullnessRequest.getDefaultInstance(),
                        CacheCodec::decode);
            case Requests.ChooseVictims it ->
                changing(it, StorageServiceStub::chooseVictims, CacheCodec.encode(it), CacheCodec::decode);
            case Requests.Usage it ->
                reading(it, StorageServiceStub::getUsage, GetUsageRequest.getDefaultInstance(), UsageCodec::decode);
            case Requests.Describe it ->
                reading(
                        it,
                        StorageServiceStub::describe,
                        DescribeRequest.getDefaultInstance(),
                        StorageAnswerCodec::decode);
        };
    }

    private CompletionStage<Outcome<RowPage>> scan(Requests.Scan scan) {
        StorageServiceStub traced = TraceHeaders.inCurrentSpan(stub);
        UnaryReply.Decode<ScanResponse, RowPage> page =
                response -> StorageAnswerCodec.decode(response.getPage(), scan.range(), scan.mode());
        return pages.fetch(
                () -> reply(true, page)
                        .send(traced, timeoutNanos(scan), StorageServiceStub::scan, StorageRequestCodec.encode(scan)),
                timeoutNanos(scan));
    }

    @Override
    public void mutate(Requests.Mutate request, MutationListener listener) {
        links.send(request.key(), new PendingCall.OfMutate(request, listener));
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        RemotePull pull = new RemotePull(peer, taker, ports, settings.timeouts().idle());
        var chosen = request.far().isPresent() ? stub.withCompression(PullHandler.FAR_ENCODING) : stub;
        Context.ROOT.run(() -> chosen.pull(PullCodec.encode(request), pull));
        return pull.outcome();
    }

    @Override
    public boolean isReachable() {
        return links.isEstablished();
    }

    @Override
    public boolean isAnswering() {
        return links.isAnswering();
    }

    @Override
    public boolean isSilent() {
        return links.isSilent();
    }

    @Override
    public int format() {
        return links.format();
    }

    @Override
    public boolean isBatching() {
        return links.isBatching();
    }

    /** Sends heartbeats no more often than this while no call waits. */
    public void probeWhenIdleEvery(Duration interval) {
        links.probeWhenIdleEvery(interval);
    }

    /** Ends the streams. Calls in flight end with an unknown outcome. */
    @Override
    public void close() {
        links.close();
    }

    private <R, T, Q, M extends Message> CompletionStage<Outcome<R>> reading(
            StorageCall<T> call, Rpc<StorageServiceStub, Q, M> rpc, Q request, UnaryReply.Decode<M, T> result) {
        return call.answeredBy(
                reply(true, result).send(TraceHeaders.inCurrentSpan(stub), timeoutNanos(call), rpc, request));
    }

    /**
     * Sends an rpc that changes the storage. It is refused unless the streams are established, which shows that the
     * other process is reachable. A refusal tells the caller that nothing was done, whereas a failed rpc would have an
     * unknown outcome.
     */
    private <R, T, Q, M extends Message> CompletionStage<Outcome<R>> changing(
            StorageCall<T> call, Rpc<StorageServiceStub, Q, M> rpc, Q request, UnaryReply.Decode<M, T> result) {
        if (!isReachable()) {
            return refused(
                    Refusal.Reason.UNREACHABLE, "there is no stream to the storage at " + peer + "; nothing was sent");
        }
        return call.answeredBy(
                reply(false, result).send(TraceHeaders.inCurrentSpan(stub), timeoutNanos(call), rpc, request));
    }

    private <M extends Message, T> UnaryReply<M, Outcome<T>> reply(boolean readOnly, UnaryReply.Decode<M, T> result) {
        return new UnaryReply<>(
                response -> StorageStatus.outcome(response, peer, result),
                failure -> StorageStatus.outcome(failure, peer, readOnly));
    }

    /** The time left until the deadline of a call, if it has one. It is at least 1 ms, so that the call is made. */
    private long timeoutNanos(StorageCall<?> call) {
        return call instanceof StorageCall.Timed<?> timed
                ? Math.max(1_000_000, leftNanos(timed.deadlineNanos()))
                : settings.timeouts().call().toNanos();
    }

    private long leftNanos(long deadlineNanos) {
        return deadlineNanos - ports.clock().monotonicNanos();
    }

    private static <T> CompletionStage<Outcome<T>> refused(Refusal.Reason reason, String detail) {
        return CompletableFuture.completedFuture(Outcome.refused(new Refusal(reason, 0, detail)));
    }
}
