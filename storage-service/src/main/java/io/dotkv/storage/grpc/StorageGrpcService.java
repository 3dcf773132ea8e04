package io.dotkv.storage.grpc;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.AbsorbResponse;
import io.dotkv.proto.storage.v1.Absorbed;
import io.dotkv.proto.storage.v1.ApplyResponse;
import io.dotkv.proto.storage.v1.AssumeResponse;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.DigestResponse;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.proto.storage.v1.FenceHintsResponse;
import io.dotkv.proto.storage.v1.FindWriteResponse;
import io.dotkv.proto.storage.v1.KeepHintResponse;
import io.dotkv.proto.storage.v1.MendResponse;
import io.dotkv.proto.storage.v1.MutateRequest;
import io.dotkv.proto.storage.v1.MutateResponse;
import io.dotkv.proto.storage.v1.NoteIsolationResponse;
import io.dotkv.proto.storage.v1.PullRequest;
import io.dotkv.proto.storage.v1.PullResponse;
import io.dotkv.proto.storage.v1.ReadResponse;
import io.dotkv.proto.storage.v1.ScanResponse;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.grpc.codec.BatchCallCodec;
import io.dotkv.storage.grpc.codec.CacheCodec;
import io.dotkv.storage.grpc.codec.DamageCodec;
import io.dotkv.storage.grpc.codec.FeedCodec;
import io.dotkv.storage.grpc.codec.HintCodec;
import io.dotkv.storage.grpc.codec.HomeCallCodec;
import io.dotkv.storage.grpc.codec.IsolationCodec;
import io.dotkv.storage.grpc.codec.PaxosCodec;
import io.dotkv.storage.grpc.codec.ProcessInfo;
import io.dotkv.storage.grpc.codec.PullCodec;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.codec.StorageStatus;
import io.dotkv.storage.grpc.codec.TimeLimits;
import io.dotkv.storage.grpc.codec.UsageCodec;
import io.dotkv.storage.grpc.exchange.DurableMutation;
import io.dotkv.storage.grpc.exchange.ExchangeHandler;
import io.dotkv.storage.grpc.exchange.ExchangePorts;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.dotkv.storage.grpc.exchange.MemoryQuotas;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.UnaryReply;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Offers a storage to other processes. Handlers run on the event loop and never block. An answer is sent by the thread
 * on which the storage gives it. The exception is the method {@code Exchange}, which carries many calls on one stream:
 * its {@link ExchangeHandler} queues the answers, and sends them in batches.
 */
public final class StorageGrpcService implements BindableService {
    private final Storage storage;
    private final ExchangePorts ports;
    private final Supplier<ExchangePorts> portsOfStream;
    private final ExchangeSettings settings;
    private final TimeLimits limits;
    private final ProcessInfo facts;
    private final MemoryQuotas memory;

    /** @param ports gives the clock and executors for each stream. Called on the thread that has accepted the stream */
    public StorageGrpcService(
            Storage storage,
            Supplier<ExchangePorts> ports,
            ExchangeSettings settings,
            ProcessInfo facts,
            MemoryQuotas memory) {
        this.memory = memory;
        this.storage = storage;
        this.ports = ports.get();
        this.portsOfStream = ports;
        this.settings = settings;
        this.facts = facts;
        limits = settings.timeouts().limits();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(StorageServiceGrpc.getServiceDescriptor())
                .addMethod(StorageServiceGrpc.getExchangeMethod(), ServerCalls.asyncBidiStreamingCall(this::exchange))
                .addMethod(StorageServiceGrpc.getPullMethod(), ServerCalls.asyncServerStreamingCall(this::pull))
                .addMethod(mutate())
                .addMethod(Answering.of(
                        StorageServiceGrpc.getCallBatchMethod(),
                        request -> BatchCallCodec.decode(request, deadline(request.getTimeoutMicros()))
                                .runAt(storage),
                        (_, response) -> response.build()))
                .addMethod(Answering.of(
                        StorageServiceGrpc.getCallHomeMethod(),
                        request -> HomeCallCodec.decode(request, deadline(request.getTimeoutMicros()))
                                .runAt(storage),
                        (_, response) -> response.build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getReadMethod(),
                        request -> StorageRequestCodec.decode(request, deadline(request.getTimeoutMicros())),
                        row -> ReadResponse.newBuilder()
                                .setRow(AlgebraCodec.encode(row))
                                .build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getApplyMethod(),
                        request -> StorageRequestCodec.decode(request, deadline(request.getTimeoutMicros())),
                        confirmation -> ApplyResponse.newBuilder()
                                .setApplied(StorageAnswerCodec.encode(confirmation))
                                .build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getPaxosMethod(),
                        request -> new Requests.Paxos(PaxosCodec.decode(request, deadline(request.getTimeoutMicros()))),
                        PaxosCodec::encode))
                .addMethod(rpc(
                        StorageServiceGrpc.getAssumeMethod(),
                        request -> new Requests.Assume(StorageRequestCodec.decode(request)),
                        assumed -> AssumeResponse.newBuilder()
                                .setAssumed(StorageAnswerCodec.encode(assumed))
                                .build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getTakeDueGroupsMethod(), _ -> new Requests.DueGroups(), PaxosCodec::encode))
                .addMethod(rpc(StorageServiceGrpc.getGetChangesMethod(), FeedCodec::decode, FeedCodec::encode))
                .addMethod(rpc(
                        StorageServiceGrpc.getScanMethod(),
                        request -> StorageRequestCodec.decode(request, deadline(0)),
                        page -> ScanResponse.newBuilder()
                                .setPage(StorageAnswerCodec.encode(page))
                                .build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getGetClocksMethod(),
                        request -> new Requests.Clocks(StorageRequestCodec.partitions(request.getPartitionsList())),
                        PullCodec::encode))
                .addMethod(rpc(
                        StorageServiceGrpc.getAbsorbMethod(),
                        request -> new Requests.Absorb(PullCodec.decode(request.getMessage())),
                        events -> AbsorbResponse.newBuilder()
                                .setAbsorbed(Absorbed.newBuilder().setEvents(events))
                                .build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getDigestMethod(),
                        request -> DamageCodec.decode(request, deadline(0)),
                        digests -> DigestResponse.newBuilder()
                                .setDigests(DamageCodec.encode(digests))
                                .build()))
                .addMethod(
                        rpc(StorageServiceGrpc.getGetDamagedMethod(), _ -> new Requests.Damaged(), DamageCodec::encode))
                .addMethod(rpc(
                        StorageServiceGrpc.getFindWriteMethod(),
                        request -> StorageRequestCodec.decode(request, deadline(0)),
                        isKnown ->
                                FindWriteResponse.newBuilder().setKnown(isKnown).build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getMendMethod(),
                        request -> DamageCodec.decode(request, deadline(0)),
                        mended -> MendResponse.newBuilder()
                                .setMended(DamageCodec.encode(mended))
                                .build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getKeepHintMethod(),
                        request -> HintCodec.decode(request, deadline(0)),
                        kept -> KeepHintResponse.newBuilder().setKept(kept).build()))
                .addMethod(rpc(StorageServiceGrpc.getNextHintsMethod(), HintCodec::decode, HintCodec::encode))
                .addMethod(rpc(
                        StorageServiceGrpc.getFenceHintsMethod(),
                        HintCodec::decode,
                        kept -> FenceHintsResponse.newBuilder().setKept(kept).build()))
                .addMethod(rpc(
                        StorageServiceGrpc.getNoteIsolationMethod(),
                        IsolationCodec::decode,
                        _ -> NoteIsolationResponse.getDefaultInstance()))
                .addMethod(rpc(
                        StorageServiceGrpc.getGetFullnessMethod(), _ -> new Requests.Fullness(), CacheCodec::encode))
                .addMethod(rpc(StorageServiceGrpc.getChooseVictimsMethod(), CacheCodec::decode, CacheCodec::encode))
                .addMethod(rpc(StorageServiceGrpc.getGetUsageMethod(), _ -> new Requests.Usage(), UsageCodec::encode))
                .addMethod(rpc(StorageServiceGrpc.getDescribeMethod(), _ -> new Requests.Describe(), this::described))
                .build();
    }

    private <Q, M, T> ServerMethodDefinition<Q, M> rpc(
            MethodDescriptor<Q, M> method, UnaryReply.Decode<Q, StorageCall<T>> decode, Function<T, M> encode) {
        return Answering.of(
                method, request -> storage.call(decode.decode(request)), (_, result) -> encode.apply(result));
    }

    private ServerMethodDefinition<MutateRequest, MutateResponse> mutate() {
        return Answering.of(
                StorageServiceGrpc.getMutateMethod(),
                request -> {
                    Requests.Mutate mutation =
                            StorageRequestCodec.decode(request, deadline(request.getTimeoutMicros()));
                    DurableMutation durable = new DurableMutation(mutation);
                    storage.mutate(mutation, durable);
                    return durable.outcome();
                },
                (request, write) -> MutateResponse.newBuilder()
                        .setAssigned(StorageAnswerCodec.encode(write, request.hasUpdate()))
                        .build());
    }

    private DescribeResponse described(StorageDescription description) {
        return StorageAnswerCodec.encode(description).toBuilder()
                .setVersion(facts.version())
                .setFormat(facts.format())
                .putAllSettings(facts.settings())
                .setMemory(memory.message())
                .build();
    }

    private void pull(PullRequest request, StreamObserver<PullResponse> observer) {
        try {
            Requests.Pull pull = PullCodec.decode(request);
            new PullHandler(
                            (ServerCallStreamObserver<PullResponse>) observer,
                            ports,
                            settings.timeouts().idle())
                    .begin(storage, pull);
        } catch (MalformedException e) {
            observer.onError(StorageStatus.of(e));
        }
    }

    StreamObserver<ExchangeRequest> exchange(StreamObserver<ExchangeResponse> observer) {
        ExchangeHandler handler = new ExchangeHandler(
                storage, portsOfStream.get(), settings, (ServerCallStreamObserver<ExchangeResponse>) observer);
        handler.open();
        return handler;
    }

    private long deadline(long timeoutMicros) {
        return limits.unaryDeadline(timeoutMicros, ports.clock().monotonicNanos());
    }
}
