package io.dotkv.storage.grpc.codec;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.kernel.types.Update;
import io.dotkv.proto.storage.v1.ApplyAllRequest;
import io.dotkv.proto.storage.v1.ApplyRequest;
import io.dotkv.proto.storage.v1.AssumeRequest;
import io.dotkv.proto.storage.v1.FindWriteRequest;
import io.dotkv.proto.storage.v1.MutateRequest;
import io.dotkv.proto.storage.v1.ReadRequest;
import io.dotkv.proto.storage.v1.Replaces;
import io.dotkv.proto.storage.v1.ScanRequest;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Converts the requests of the storage layer to messages and back. */
public final class StorageRequestCodec {
    private static final int MAX_REQUEST_ID_BYTES = 64;
    private static final int MAX_SCAN_ROWS = 10_000;
    private static final Pattern CLUSTER_ID = Pattern.compile("[0-9a-f]{32}");

    private StorageRequestCodec() {}

    public static ReadRequest encode(Requests.Read request, long nowNanos) {
        return ReadRequest.newBuilder()
                .setStale(request.mayBeStale())
                .setLocal(request.isLocal())
                .setPlacement(request.placement())
                .setKey(AlgebraCodec.encode(request.key().bytes()))
                .setTimeoutMicros(TimeLimits.microsLeft(request.deadlineNanos(), nowNanos))
                .build();
    }

    public static Requests.Read decode(ReadRequest request, long deadlineNanos) throws MalformedException {
        return new Requests.Read(
                placement(request.getPlacement()),
                AlgebraCodec.decodeKey(request.getKey()),
                deadlineNanos,
                Row.EMPTY,
                request.getLocal(),
                request.getStale());
    }

    public static MutateRequest encode(Requests.Mutate request, long nowNanos) {
        MutateRequest.Builder message = MutateRequest.newBuilder()
                .setLocal(request.isLocal())
                .setPlacement(request.placement())
                .setKey(AlgebraCodec.encode(request.key().bytes()))
                .setRequestId(request.requestId())
                .setTimeoutMicros(TimeLimits.microsLeft(request.deadlineNanos(), nowNanos));
        message.setHasAsked(request.ranking().hasAsked()).setDoubtsDeadlines(request.mayLackExpiry());
        request.ranking().readTime().ifPresent(time -> message.setReadTime(time.packed()));
        switch (request.mutation()) {
            case Mutation.Typed<DotSet>(Update update) -> message.setUpdate(StorageUpdateCodec.encode(update));
            case Mutation.Replace<DotSet> replace -> {
                message.setReplaces(
                        replace.context().isPresent() ? Replaces.WHAT_THE_CONTEXT_COVERS : Replaces.EVERYTHING_SEEN);
                message.setExpiresMillis(replace.expiresMillis())
                        .setIfAbsent(replace.expected().absent())
                        .setIfFound(replace.expected().found())
                        .setIfCovered(replace.expected().covered());
                replace.payload().ifPresent(payload -> message.setPayload(AlgebraCodec.encode(payload)));
                replace.context().ifPresent(context -> message.setContext(AlgebraCodec.encode(context)));
            }
        }
        return message.build();
    }

    public static Requests.Mutate decode(MutateRequest request, long deadlineNanos) throws MalformedException {
        String id = requestId(request.getRequestId(), request.getRequestIdBytes());
        if (id.isEmpty()) {
            throw new MalformedException("a mutation needs a request id");
        }
        return new Requests.Mutate(
                placement(request.getPlacement()),
                AlgebraCodec.decodeKey(request.getKey()),
                mutation(request),
                id,
                deadlineNanos,
                request.getLocal(),
                new Ranking(
                        request.hasReadTime() ? Optional.of(new HybridTime(request.getReadTime())) : Optional.empty(),
                        request.getHasAsked()),
                request.getDoubtsDeadlines());
    }

    public static FindWriteRequest encode(Requests.FindWrite request) {
        return FindWriteRequest.newBuilder()
                .setPlacement(request.placement())
                .setKey(AlgebraCodec.encode(request.key().bytes()))
                .setRequestId(request.requestId())
                .build();
    }

    public static Requests.FindWrite decode(FindWriteRequest request, long deadlineNanos) throws MalformedException {
        return new Requests.FindWrite(
                placement(request.getPlacement()),
                AlgebraCodec.decodeKey(request.getKey()),
                requestId(request.getRequestId(), request.getRequestIdBytes()),
                deadlineNanos);
    }

    private static Mutation<DotSet> mutation(MutateRequest request) throws MalformedException {
        if (!request.hasUpdate()) {
            return new Mutation.Replace<>(
                    request.hasPayload() ? Optional.of(AlgebraCodec.decode(request.getPayload())) : Optional.empty(),
                    context(request),
                    AlgebraCodec.millis(request.getExpiresMillis()),
                    new Mutation.Expected(request.getIfAbsent(), request.getIfFound(), request.getIfCovered()));
        }
        if (request.hasPayload() || request.hasContext() || request.getReplaces() != Replaces.REPLACES_UNSPECIFIED) {
            throw new MalformedException(
                    "an update has neither a payload nor a context, and says not what it replaces");
        }
        return new Mutation.Typed<>(StorageUpdateCodec.decode(request.getUpdate()));
    }

    private static Optional<DotSet> context(MutateRequest request) throws MalformedException {
        return switch (request.getReplaces()) {
            case EVERYTHING_SEEN -> {
                if (request.hasContext()) {
                    throw new MalformedException("a mutation that replaces everything seen has no context");
                }
                yield Optional.empty();
            }
            case WHAT_THE_CONTEXT_COVERS -> {
                if (!request.hasContext()) {
                    throw new MalformedException("a mutation that replaces what its context covers needs a context");
                }
                yield Optional.of(AlgebraCodec.decode(request.getContext()));
            }
            case REPLACES_UNSPECIFIED, UNRECOGNIZED ->
                throw new MalformedException("a mutation says what it replaces: EVERYTHING_SEEN or"
                        + " WHAT_THE_CONTEXT_COVERS, not " + request.getReplacesValue());
        };
    }

    public static ApplyRequest encode(Requests.Apply request, long nowNanos) {
        ApplyRequest.Builder message = ApplyRequest.newBuilder();
        EpochCodec.encode(request.epoch(), message::setEpoch);
        return message.setPlacement(request.placement())
                .setDelta(AlgebraCodec.encode(request.delta()))
                .setRequestId(request.requestId())
                .setTimeoutMicros(TimeLimits.microsLeft(request.deadlineNanos(), nowNanos))
                .build();
    }

    public static Requests.Apply decode(ApplyRequest request, long deadlineNanos) throws MalformedException {
        return new Requests.Apply(
                placement(request.getPlacement()),
                AlgebraCodec.decode(request.getDelta()),
                requestId(request.getRequestId(), request.getRequestIdBytes()),
                deadlineNanos,
                EpochCodec.decode(request.getEpoch()));
    }

    public static ApplyAllRequest encode(Requests.ApplyAll request, long nowNanos) {
        ApplyAllRequest.Builder message = ApplyAllRequest.newBuilder();
        EpochCodec.encode(request.epoch(), message::setEpoch);
        return message.setPlacement(request.placement())
                .setWrites(AlgebraCodec.encode(request.writes().encode()))
                .setTimeoutMicros(TimeLimits.microsLeft(request.deadlineNanos(), nowNanos))
                .build();
    }

    public static Requests.ApplyAll decode(ApplyAllRequest request, long deadlineNanos) throws MalformedException {
        return new Requests.ApplyAll(
                placement(request.getPlacement()),
                PackedWrites.decode(AlgebraCodec.decode(request.getWrites())),
                deadlineNanos,
                EpochCodec.decode(request.getEpoch()));
    }

    public static ScanRequest encode(Requests.Scan request) {
        return ScanRequest.newBuilder()
                .setStale(request.mayBeStale())
                .setLocal(request.isLocal())
                .setPlacement(request.placement())
                .setAfter(AlgebraCodec.encode(request.after()))
                .setPrefix(AlgebraCodec.encode(request.prefix()))
                .setStart(AlgebraCodec.encode(request.range().start()))
                .setEnd(AlgebraCodec.encode(request.range().end()))
                .setReverse(request.range().isReverse())
                .setWalk(request.mode() != ScanMode.MERGE)
                .setCount(request.mode() == ScanMode.COUNT)
                .setLimit(request.limit())
                .addAllPartitions(numbers(request.partitions()))
                .build();
    }

    public static Requests.Scan decode(ScanRequest request, long deadlineNanos) throws MalformedException {
        if (request.getLimit() < 1 || request.getLimit() > MAX_SCAN_ROWS) {
            throw new MalformedException("a scan's limit is 1 to " + MAX_SCAN_ROWS + " rows, not "
                    + Integer.toUnsignedString(request.getLimit()));
        }
        return new Requests.Scan(
                placement(request.getPlacement()),
                partOfKey("after", request.getAfter()),
                partOfKey("prefix", request.getPrefix()),
                request.getLimit(),
                partitions(request.getPartitionsList()),
                deadlineNanos,
                new ScanRange(
                        partOfKey("start", request.getStart()),
                        partOfKey("end", request.getEnd()),
                        request.getReverse()),
                request.getLocal(),
                !request.getWalk() ? ScanMode.MERGE : request.getCount() ? ScanMode.COUNT : ScanMode.WALK,
                request.getStale());
    }

    public static AssumeRequest encode(Assignment assignment) {
        boolean isByKey = assignment.rules().current().equals(PartitionRules.BY_KEY);
        return AssumeRequest.newBuilder()
                .setClusterId(assignment.clusterId())
                .setNode(assignment.node().name())
                .setNodeNumber(assignment.nodeNumber())
                .setBoot(assignment.boot())
                .setFormat(assignment.format())
                .setUnrecorded(!assignment.isRecorded())
                .setFormerLife(assignment.formerLife())
                .setPlacement(assignment.placement())
                .setPartitions(isByKey ? assignment.partitions() : 0)
                .setPartitionsWithRules(isByKey ? 0 : assignment.partitions())
                .setRules(AlgebraCodec.encode(
                        assignment.rules().equals(RuleState.NONE)
                                ? Bytes.EMPTY
                                : assignment.rules().encode()))
                .addAllHeldPartitions(assignment.held().stream()
                        .map(HeldPartitionCodec::encode)
                        .toList())
                .addAllHandedOver(encode(assignment.handedOver()))
                .addAllRetirements(RetirementCodec.encode(assignment.retirements()))
                .setAgreementVersion(assignment.retirements().version())
                .build();
    }

    public static Assignment decode(AssumeRequest request) throws MalformedException {
        if (!CLUSTER_ID.matcher(request.getClusterId()).matches()) {
            throw new MalformedException("a cluster's id is 32 lower-case hexadecimal digits");
        }
        Set<PartitionId> named = new HashSet<>();
        List<HeldPartition> held = new ArrayList<>(request.getHeldPartitionsCount());
        try {
            int count = new Partitioning(
                            request.getPartitionsWithRules() == 0
                                    ? request.getPartitions()
                                    : request.getPartitionsWithRules())
                    .partitions();
            for (var message : request.getHeldPartitionsList()) {
                HeldPartition partition = HeldPartitionCodec.decode(message);
                if (partition.partition().number() >= count) {
                    throw new MalformedException(
                            "of " + count + " partitions none has the number " + partition.partition());
                }
                if (!named.add(partition.partition())) {
                    throw new MalformedException("partition " + partition.partition() + " is named twice");
                }
                held.add(partition);
            }
            return new Assignment(
                    request.getClusterId(),
                    new NodeId(request.getNode()),
                    positive("node_number", request.getNodeNumber()),
                    notNegative("boot", request.getBoot()),
                    request.getFormerLife(),
                    placement(request.getPlacement()),
                    count,
                    held,
                    decode(request.getHandedOverList()),
                    RetirementCodec.decode(request.getAgreementVersion(), request.getRetirementsList()),
                    notNegative("format", request.getFormat()),
                    !request.getUnrecorded(),
                    request.getRules().isEmpty()
                            ? RuleState.NONE
                            : RuleState.decode(AlgebraCodec.decode(request.getRules())));
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }

    static List<io.dotkv.proto.storage.v1.ReleasedPartition> encode(List<ReleasedPartition> released) {
        return released.stream()
                .map(each -> io.dotkv.proto.storage.v1.ReleasedPartition.newBuilder()
                        .setPartition(each.partition().number())
                        .setPlacement(each.placement())
                        .build())
                .toList();
    }

    static List<ReleasedPartition> decode(List<io.dotkv.proto.storage.v1.ReleasedPartition> released)
            throws MalformedException {
        return AlgebraCodec.decodeAll(
                released,
                each -> new ReleasedPartition(partition(each.getPartition()), placement(each.getPlacement())));
    }

    public static Set<PartitionId> partitions(List<Integer> numbers) throws MalformedException {
        Set<PartitionId> partitions = new LinkedHashSet<>();
        for (int number : numbers) {
            if (!partitions.add(partition(number))) {
                throw new MalformedException("partition " + number + " is named twice");
            }
        }
        return partitions;
    }

    static List<PartitionId> partitionList(List<Integer> numbers) throws MalformedException {
        if (numbers.size() > PartitionId.MAX_PARTITIONS) {
            throw new MalformedException("there are no " + numbers.size() + " partitions");
        }
        return AlgebraCodec.decodeAll(numbers, StorageRequestCodec::partition);
    }

    static PartitionId partition(int number) throws MalformedException {
        try {
            return new PartitionId(number);
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }

    public static List<Integer> numbers(Collection<PartitionId> partitions) {
        return partitions.isEmpty()
                ? List.of()
                : partitions.stream().map(PartitionId::number).toList();
    }

    public static long placement(long placement) throws MalformedException {
        if (placement < 0) {
            throw new MalformedException("no placement has the number " + Long.toUnsignedString(placement));
        }
        return placement;
    }

    public static int notNegative(String field, int value) throws MalformedException {
        if (value < 0) {
            throw new MalformedException(field + " is too large: " + Integer.toUnsignedString(value));
        }
        return value;
    }

    static int positive(String field, int value) throws MalformedException {
        if (value == 0) {
            throw new MalformedException(field + " is missing");
        }
        return notNegative(field, value);
    }

    static Bytes partOfKey(String field, ByteString bytes) throws MalformedException {
        if (bytes.size() > Key.MAX_BYTES) {
            throw new MalformedException(
                    field + " has " + bytes.size() + " bytes, and no key more than " + Key.MAX_BYTES);
        }
        return AlgebraCodec.decode(bytes);
    }

    public static String requestId(String id, ByteString bytes) throws MalformedException {
        if (bytes.size() > MAX_REQUEST_ID_BYTES) {
            throw new MalformedException(
                    "a request id has at most " + MAX_REQUEST_ID_BYTES + " bytes, not " + bytes.size());
        }
        return id;
    }
}
