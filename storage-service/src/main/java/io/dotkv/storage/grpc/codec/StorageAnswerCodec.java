package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Update;
import io.dotkv.proto.storage.v1.Applied;
import io.dotkv.proto.storage.v1.Assigned;
import io.dotkv.proto.storage.v1.Covered;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.PartitionTally;
import io.dotkv.proto.storage.v1.RefusalReason;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowTally;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.Vote;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts the answers of the storage layer to messages and back. Clients check them as strictly as servers check
 * requests.
 */
public final class StorageAnswerCodec {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private StorageAnswerCodec() {}

    public static io.dotkv.proto.storage.v1.Refusal encode(Refusal refusal) {
        return io.dotkv.proto.storage.v1.Refusal.newBuilder()
                .setReason(RefusalReason.valueOf(refusal.reason().name()))
                .setPlacement(refusal.placement())
                .setDetail(refusal.detail())
                .setCause(RefusalCauses.encode(refusal.cause()))
                .setNeededBytes(refusal.neededBytes())
                .build();
    }

    public static Applied encode(Confirmation confirmation) {
        return Applied.newBuilder()
                .setPlacement(confirmation.placement())
                .setFence(confirmation.fence())
                .build();
    }

    public static Confirmation decode(Applied applied) throws MalformedException {
        long fence = applied.getFence();
        return new Confirmation(
                StorageRequestCodec.placement(applied.getPlacement()), fence < 0 ? Confirmation.UNKNOWN_FENCE : fence);
    }

    public static Refusal decode(io.dotkv.proto.storage.v1.Refusal refusal) {
        return new Refusal(
                decode(refusal.getReason()),
                Math.max(0, refusal.getPlacement()),
                refusal.getDetail(),
                RefusalCauses.decode(refusal),
                Math.clamp(refusal.getNeededBytes(), 0, Integer.MAX_VALUE));
    }

    /** Reasons have the same names on both sides. One that only a newer version has is not understood. */
    private static Refusal.Reason decode(RefusalReason reason) {
        return reason == RefusalReason.REFUSAL_REASON_UNSPECIFIED || reason == RefusalReason.UNRECOGNIZED
                ? Refusal.Reason.NOT_UNDERSTOOD
                : Refusal.Reason.valueOf(reason.name());
    }

    /** @param isUpdate whether the mutation is an update of data types */
    public static Assigned encode(StampedWrite assignment, boolean isUpdate) {
        Delta delta = assignment.delta();
        // Told as a repetition, because that makes a coordinator of any format take the leaves from the answer.
        boolean isRepeated = assignment.repeated() || (!isUpdate && assignment.carriesOthers());
        Assigned.Builder message = Assigned.newBuilder()
                .setDot(AlgebraCodec.encode(delta.events().getFirst()))
                .setReplaced(assignment.replaced())
                .setRepeated(isRepeated)
                .setAttempt(AlgebraCodec.encode(AttemptEncoding.encode(delta.attempt())));
        delta.history().ifPresent(record -> message.setHistory(AlgebraCodec.encode(record)));
        delta.parts().forEach(part -> message.addParts(AlgebraCodec.encode(part)));
        if (delta.events().size() > 1) {
            message.setDots(delta.events().size());
        }
        if (isRepeated || isUpdate || !delta.parts().isEmpty()) {
            return message.setRow(AlgebraCodec.encode(new Row(delta.leaves(), delta.context())))
                    .build();
        }
        return message.setTime(
                        delta.leaves().isEmpty()
                                ? 0
                                : delta.leaves().getFirst().time().packed())
                .setContext(AlgebraCodec.encode(delta.context()))
                .build();
    }

    /**
     * The assignment of this mutation. A put value did not travel back, its dot and context did; but of an update the
     * leaves did, and of an earlier try the whole row, because others may have changed it since.
     */
    public static StampedWrite decode(Assigned assigned, Requests.Mutate request) throws MalformedException {
        List<Dot> dots = dots(assigned);
        try {
            Delta delta = delta(assigned, request, dots)
                    .withAttempt(AttemptEncoding.decode(AlgebraCodec.decode(assigned.getAttempt())))
                    .withParts(AlgebraCodec.decodeAll(assigned.getPartsList(), AlgebraCodec::decode));
            return new StampedWrite(
                    assigned.hasHistory() ? delta.withHistory(AlgebraCodec.decode(assigned.getHistory())) : delta,
                    StorageRequestCodec.notNegative("replaced", assigned.getReplaced()),
                    assigned.getRepeated());
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }

    private static List<Dot> dots(Assigned assigned) throws MalformedException {
        Dot first = AlgebraCodec.decode(assigned.getDot());
        if (assigned.getDots() == 0) {
            return List.of(first);
        }
        int count = assigned.getDots();
        // A restored row takes a dot for each of its leaves, and a removal for each of its records.
        int most =
                Update.MAX_STEPS + assigned.getPartsCount() + assigned.getRow().getLeavesCount();
        if (count < 0 || count > most || first.counter() > Long.MAX_VALUE - most - 1) {
            throw new MalformedException("a mutation takes at most " + most + " dots, not "
                    + Integer.toUnsignedString(count) + " from " + first + " on");
        }
        List<Dot> dots = new ArrayList<>(count);
        for (int index = 0; index < count; index++) {
            dots.add(new Dot(first.actor(), first.counter() + index));
        }
        return dots;
    }

    private static Delta delta(Assigned assigned, Requests.Mutate request, List<Dot> dots) throws MalformedException {
        if (assigned.getRepeated() || request.mutation() instanceof Mutation.Typed || assigned.getPartsCount() > 0) {
            Row row = AlgebraCodec.decode(assigned.getRow());
            return new Delta(request.key(), row.leaves(), row.context(), dots);
        }
        List<Leaf> leaves = new ArrayList<>(1);
        if (request.mutation() instanceof Mutation.Replace<DotSet> put
                && put.payload().isPresent()) {
            leaves.add(new Leaf(
                    dots.getFirst(),
                    Bytes.EMPTY,
                    new HybridTime(assigned.getTime()),
                    put.payload().get(),
                    put.expiresMillis()));
        }
        return new Delta(request.key(), leaves, AlgebraCodec.decode(assigned.getContext()), dots);
    }

    public static io.dotkv.proto.storage.v1.Assumed encode(AssignmentAck assumed) {
        return io.dotkv.proto.storage.v1.Assumed.newBuilder()
                .setNodeNumber(assumed.nodeNumber())
                .setBoot(assumed.actor().map(Actor::boot).orElse(0))
                .setLife(assumed.life())
                .setLastBoot(assumed.lastBoot())
                .setStorageId(assumed.storageId())
                .addAllNotVoting(StorageRequestCodec.numbers(assumed.notVoting()))
                .addAllReleased(StorageRequestCodec.encode(assumed.released()))
                .addAllLives(assumed.lives())
                .build();
    }

    public static AssignmentAck decode(io.dotkv.proto.storage.v1.Assumed assumed) throws MalformedException {
        try {
            return new AssignmentAck(
                    StorageRequestCodec.positive("node_number", assumed.getNodeNumber()),
                    assumed.getBoot() == 0
                            ? Optional.empty()
                            : Optional.of(new Actor(assumed.getNodeNumber(), assumed.getBoot())),
                    assumed.getLife(),
                    StorageRequestCodec.notNegative("last_boot", assumed.getLastBoot()),
                    assumed.getStorageId(),
                    List.copyOf(StorageRequestCodec.partitions(assumed.getNotVotingList())),
                    StorageRequestCodec.decode(assumed.getReleasedList()),
                    assumed.getLivesList());
        } catch (IllegalArgumentException e) {
            throw AlgebraCodec.malformed(e);
        }
    }

    public static io.dotkv.proto.storage.v1.Page encode(RowPage page) {
        var message = io.dotkv.proto.storage.v1.Page.newBuilder().setLast(page.last());
        for (RowPage.KeyedRow row : page.rows()) {
            message.addRows(io.dotkv.proto.storage.v1.KeyedRow.newBuilder()
                    .setKey(AlgebraCodec.encode(row.key().bytes()))
                    .setRow(AlgebraCodec.encode(row.row())));
        }
        page.covered()
                .forEach((partition, context) -> message.addCovered(Covered.newBuilder()
                        .setPartition(partition.number())
                        .setContext(AlgebraCodec.encode(context))));
        page.tallies()
                .forEach((partition, tally) -> message.addTallies(PartitionTally.newBuilder()
                        .setPartition(partition.number())
                        .setKeys(tally.keys())
                        .setDigest(tally.digest())
                        .setLastKey(AlgebraCodec.encode(tally.last().bytes()))
                        .setWhole(tally.isWhole())));
        return message.build();
    }

    public static RowPage decode(io.dotkv.proto.storage.v1.Page page, ScanRange range, ScanMode mode)
            throws MalformedException {
        List<RowPage.KeyedRow> rows = new ArrayList<>(page.getRowsCount());
        for (var row : page.getRowsList()) {
            rows.add(new RowPage.KeyedRow(AlgebraCodec.decodeKey(row.getKey()), AlgebraCodec.decode(row.getRow())));
            int last = rows.size() - 1;
            if (last > 0
                    && mode == ScanMode.MERGE
                    && range.order()
                                    .compare(
                                            rows.get(last - 1).key(),
                                            rows.get(last).key())
                            >= 0) {
                throw new MalformedException("the keys of a page are not in the order of the scan");
            }
        }
        Map<PartitionId, DotSet> covered = new TreeMap<>();
        for (Covered context : page.getCoveredList()) {
            covered.put(
                    StorageRequestCodec.partition(context.getPartition()), AlgebraCodec.decode(context.getContext()));
        }
        Map<PartitionId, RowTally> tallies = new TreeMap<>();
        for (PartitionTally tally : page.getTalliesList()) {
            tallies.put(
                    StorageRequestCodec.partition(tally.getPartition()),
                    new RowTally(
                            tally.getKeys(),
                            tally.getDigest(),
                            AlgebraCodec.decodeKey(tally.getLastKey()),
                            tally.getWhole()));
        }
        return new RowPage(rows, page.getLast(), covered, tallies);
    }

    public static DescribeResponse encode(StorageDescription description) {
        return DescribeResponse.newBuilder()
                .setClusterId(description.clusterId())
                .setNode(description.node())
                .setNodeNumber(description.nodeNumber())
                .setBoot(description.boot())
                .setEngine(description.engine())
                .setDurability(description.durability())
                .setPlacement(description.placement())
                .setPartitions(description.partitions())
                .setPartitionsNotVoting(description.partitionsNotVoting())
                .addAllWithoutVote(partitionsWithout(Vote.FULL, description))
                .addAllWithoutLocalVote(partitionsWithout(Vote.LOCAL, description))
                .setKeysEstimate(description.keysEstimate())
                .setDiskBytes(description.diskBytes())
                .setLogRecordsEstimate(description.logRecordsEstimate())
                .addAllPeers(description.peers().stream()
                        .map(StorageAnswerCodec::encode)
                        .toList())
                .setConflicts(description.siblings().conflicts())
                .addAllRegionConflicts(encodeFar(description.siblings()))
                .setMostSiblings(description.siblings().most())
                .setSiblingsRefused(description.siblings().refused())
                .addAllHints(HintCodec.encode(description.hints().kept()))
                .setHintBytes(description.hints().bytes())
                .setLoad(UsageCodec.encode(description.load()))
                .setHealth(DamageCodec.encode(description.health()))
                .build();
    }

    private static io.dotkv.proto.storage.v1.PeerLag encode(PeerLag lag) {
        io.dotkv.proto.storage.v1.PeerLag.Builder encoded = io.dotkv.proto.storage.v1.PeerLag.newBuilder()
                .setNodeNumber(lag.node())
                .setReportedMillisAgo(lag.reportedAgoNanos() / NANOS_PER_MILLI)
                .setMissingEvents(lag.missingEvents())
                .setMissingPartitions(lag.missingPartitions());
        lag.unconfirmedNanos().ifPresent(nanos -> encoded.setUnconfirmedMillis(nanos / NANOS_PER_MILLI));
        lag.behindNanos().ifPresent(nanos -> encoded.setBehindMillis(nanos / NANOS_PER_MILLI));
        return encoded.build();
    }

    private static PeerLag decode(io.dotkv.proto.storage.v1.PeerLag lag) {
        return new PeerLag(
                lag.getNodeNumber(),
                lag.getReportedMillisAgo() * NANOS_PER_MILLI,
                lag.getMissingEvents(),
                lag.getMissingPartitions(),
                lag.hasUnconfirmedMillis()
                        ? OptionalLong.of(lag.getUnconfirmedMillis() * NANOS_PER_MILLI)
                        : OptionalLong.empty(),
                lag.hasBehindMillis()
                        ? OptionalLong.of(lag.getBehindMillis() * NANOS_PER_MILLI)
                        : OptionalLong.empty());
    }

    private static List<Integer> partitionsWithout(Vote needed, StorageDescription description) {
        return description.lackingVotes().entrySet().stream()
                .filter(each -> !each.getValue().covers(needed))
                .map(each -> each.getKey().number())
                .toList();
    }

    private static SortedMap<PartitionId, Vote> lackingVotes(DescribeResponse response) throws MalformedException {
        SortedMap<PartitionId, Vote> votes = new TreeMap<>();
        for (int number : response.getWithoutVoteList()) {
            votes.put(StorageRequestCodec.partition(number), Vote.LOCAL);
        }
        for (int number : response.getWithoutLocalVoteList()) {
            votes.put(StorageRequestCodec.partition(number), Vote.NONE);
        }
        return votes;
    }

    public static StorageDescription decode(DescribeResponse response) throws MalformedException {
        return new StorageDescription(
                response.getClusterId(),
                response.getNode(),
                response.getNodeNumber(),
                response.getBoot(),
                response.getEngine(),
                response.getDurability(),
                response.getPlacement(),
                response.getPartitions(),
                response.getPartitionsNotVoting(),
                lackingVotes(response),
                response.getKeysEstimate(),
                response.getDiskBytes(),
                response.getLogRecordsEstimate(),
                response.getPeersList().stream().map(StorageAnswerCodec::decode).toList(),
                new StorageDescription.Siblings(
                        response.getConflicts(),
                        response.getMostSiblings(),
                        response.getSiblingsRefused(),
                        decodeFar(response)),
                new StorageDescription.Hints(HintCodec.decode(response.getHintsList()), response.getHintBytes()),
                UsageCodec.decode(response.getLoad()),
                DamageCodec.decode(response.getHealth()));
    }

    private static List<DescribeResponse.RegionConflicts> encodeFar(StorageDescription.Siblings siblings) {
        return siblings.far().entrySet().stream()
                .map(each -> DescribeResponse.RegionConflicts.newBuilder()
                        .setDatabase(each.getKey())
                        .setValues(each.getValue().values())
                        .setHashes(each.getValue().hashes())
                        .build())
                .toList();
    }

    private static SortedMap<Integer, StorageDescription.FarConflicts> decodeFar(DescribeResponse response) {
        SortedMap<Integer, StorageDescription.FarConflicts> far = new TreeMap<>();
        response.getRegionConflictsList()
                .forEach(each -> far.put(
                        each.getDatabase(), new StorageDescription.FarConflicts(each.getValues(), each.getHashes())));
        return far;
    }
}
