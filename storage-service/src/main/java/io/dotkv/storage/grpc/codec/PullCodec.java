package io.dotkv.storage.grpc.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Update;
import io.dotkv.proto.storage.v1.GetClocksRequest;
import io.dotkv.proto.storage.v1.GetClocksResponse;
import io.dotkv.proto.storage.v1.Promise;
import io.dotkv.proto.storage.v1.PullEnd;
import io.dotkv.proto.storage.v1.PullRefusal;
import io.dotkv.proto.storage.v1.PullRequest;
import io.dotkv.proto.storage.v1.PullResponse;
import io.dotkv.proto.storage.v1.PulledRows;
import io.dotkv.proto.storage.v1.ResumePoint;
import io.dotkv.storage.api.IdentifiedWrite;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.TermState;
import io.dotkv.storage.api.WriteId;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Converts clocks and pulls to messages and back. Invalid messages are refused with an explanation. */
public final class PullCodec {
    private static final int MAX_REPLICA_ID = 64;
    private static final int SHOWN_KEY_BYTES = 100;

    private PullCodec() {}

    public static GetClocksRequest encode(Requests.Clocks request) {
        return GetClocksRequest.newBuilder()
                .addAllPartitions(StorageRequestCodec.numbers(request.partitions()))
                .build();
    }

    public static GetClocksResponse encode(List<PartitionClock> clocks) {
        GetClocksResponse.Builder response = GetClocksResponse.newBuilder();
        clocks.forEach(clock -> response.addClocks(encode(clock)));
        return response.build();
    }

    public static List<PartitionClock> decode(GetClocksResponse response) throws MalformedException {
        return AlgebraCodec.decodeAll(response.getClocksList(), PullCodec::decode);
    }

    public static PullRequest encode(Requests.Pull request) {
        PullRequest.Builder message = PullRequest.newBuilder()
                .setPlacement(request.placement())
                .setNodeNumber(request.node())
                .setWallMillis(request.wallMillis())
                .setPin(request.pin())
                .setTakesBase(true);
        for (PartitionClock clock : request.clocks()) {
            message.addClocks(encode(clock));
        }
        request.far().ifPresent(far -> message.setFar(true).addAllBrief(StorageRequestCodec.numbers(far.brief())));
        return message.build();
    }

    public static Requests.Pull decode(PullRequest request) throws MalformedException {
        List<PartitionClock> clocks = new ArrayList<>(request.getClocksCount());
        Set<PartitionId> seen = new LinkedHashSet<>();
        for (var message : request.getClocksList()) {
            PartitionClock clock = decode(message);
            clocks.add(clock);
            if (!seen.add(clock.partition())) {
                throw new MalformedException("a pull names partition " + clock.partition() + " twice");
            }
        }
        Set<PartitionId> brief = new LinkedHashSet<>();
        for (int number : request.getBriefList()) {
            brief.add(StorageRequestCodec.partition(number));
        }
        if (!seen.containsAll(brief) || !(request.getFar() || brief.isEmpty())) {
            throw new MalformedException("only a far pull asks for brief answers, and only about its partitions");
        }
        return new Requests.Pull(
                StorageRequestCodec.placement(request.getPlacement()),
                StorageRequestCodec.positive("node_number", request.getNodeNumber()),
                clocks,
                AlgebraCodec.millis(request.getWallMillis()),
                request.getFar() ? Optional.of(new Requests.FarPull(brief)) : Optional.empty(),
                request.getPin());
    }

    public static io.dotkv.proto.storage.v1.PartitionClock encode(PartitionClock clock) {
        var message = io.dotkv.proto.storage.v1.PartitionClock.newBuilder()
                .setPartition(clock.partition().number())
                .setClock(AlgebraCodec.encode(clock.clock()))
                .setReplica(clock.replica())
                .setVoting(clock.voting())
                .setVotesLocally(clock.votesLocally() && !clock.voting())
                .setPlacement(clock.placement())
                .setFence(clock.fence())
                .setJoinsRenewals(true)
                .addAllPromises(clock.promises().stream().map(PullCodec::encode).toList());
        if (!clock.unnamed().isEmpty()) {
            message.setUnnamed(AlgebraCodec.encode(clock.unnamed()));
        }
        clock.resume()
                .ifPresent(point -> message.getResumeBuilder()
                        .setAfter(AlgebraCodec.encode(point.after()))
                        .setCovered(AlgebraCodec.encode(point.covered())));
        return message.build();
    }

    private static Promise encode(PartitionClock.Promise promise) {
        return Promise.newBuilder()
                .setNode(promise.first().node())
                .setBelow(promise.first().boot())
                .setAttempt(promise.attempt())
                .build();
    }

    private static List<PartitionClock.Promise> promises(List<Promise> promises) throws MalformedException {
        return AlgebraCodec.decodeAll(
                promises,
                promise -> new PartitionClock.Promise(
                        new Actor(promise.getNode(), promise.getBelow()), promise.getAttempt()));
    }

    public static PartitionClock decode(io.dotkv.proto.storage.v1.PartitionClock clock) throws MalformedException {
        return new PartitionClock(
                StorageRequestCodec.partition(clock.getPartition()),
                AlgebraCodec.decode(clock.getClock()),
                replicaId(clock.getReplica()),
                clock.getVoting(),
                promises(clock.getPromisesList()),
                clock.hasUnnamed() ? AlgebraCodec.decode(clock.getUnnamed()) : DotSet.EMPTY,
                StorageRequestCodec.placement(clock.getPlacement()),
                clock.hasResume() ? Optional.of(decode(clock.getResume())) : Optional.empty(),
                clock.getFence(),
                clock.getVotesLocally());
    }

    private static PartitionClock.ResumePoint decode(ResumePoint point) throws MalformedException {
        return new PartitionClock.ResumePoint(
                StorageRequestCodec.partOfKey("after", point.getAfter()), AlgebraCodec.decode(point.getCovered()));
    }

    private static String replicaId(String id) throws MalformedException {
        if (id.length() > MAX_REPLICA_ID) {
            throw new MalformedException(
                    "a replica's id has at most " + MAX_REPLICA_ID + " characters, not " + id.length());
        }
        return id;
    }

    /** Encodes a message whose rows each carry their complete context. */
    public static PullResponse encode(PullMessage message) {
        return encode(message, false);
    }

    /**
     * @param sharesBase whether the base of the sender's clock, which is part of the context of each row, is sent once
     *     for all rows. A row's list of events then also omits the dots of its leaves, which the receiver adds again
     */
    public static PullResponse encode(PullMessage message, boolean sharesBase) {
        PullResponse.Builder response = PullResponse.newBuilder();
        switch (message) {
            case PullMessage.Rows rows -> response.setRows(encode(rows, sharesBase));
            case PullMessage.End end -> response.setEnd(encodeEnd(end));
            case PullMessage.Unavailable unavailable ->
                response.setRefusal(PullRefusal.newBuilder()
                        .setPartition(unavailable.partition().number())
                        .setRefusal(StorageAnswerCodec.encode(unavailable.refusal())));
        }
        return response.build();
    }

    private static PulledRows encode(PullMessage.Rows rows, boolean sharesBase) {
        PulledRows.Builder message =
                PulledRows.newBuilder().setPartition(rows.partition().number()).setAnswer(rows.answer());
        boolean isShared = sharesBase && !rows.base().isEmpty();
        for (Delta delta : rows.deltas()) {
            var encoded = isShared ? AlgebraCodec.encode(delta, rows.base()) : AlgebraCodec.encode(delta);
            message.addDeltas(rows.bare().isEmpty() ? encoded : marked(encoded, delta, rows.bare()));
        }
        if (isShared) {
            message.setBase(AlgebraCodec.encode(rows.base()));
        }
        rows.whole().ifPresent(range -> message.setWhole(encode(range)));
        rows.names().forEach(write -> message.addNames(encode(write)));
        return message.build();
    }

    /**
     * The message of a delta, with a flag on each leaf whose dot is in {@code bare}. Such a leaf is sent without its
     * path, time and payload, because the clock of the replica that pulls has its dot already.
     */
    private static io.dotkv.proto.storage.v1.Delta marked(
            io.dotkv.proto.storage.v1.Delta encoded, Delta delta, DotSet bare) {
        var message = encoded.toBuilder();
        for (int index = 0; index < delta.leaves().size(); index++) {
            if (bare.contains(delta.leaves().get(index).dot())) {
                message.getLeavesBuilder(index).setBare(true);
            }
        }
        return message.build();
    }

    private static io.dotkv.proto.storage.v1.NamedWrite encode(IdentifiedWrite write) {
        var message = io.dotkv.proto.storage.v1.NamedWrite.newBuilder()
                .setFirst(AlgebraCodec.encode(write.first()))
                .setCount(write.count())
                .setAttempt(AlgebraCodec.encode(AttemptEncoding.encode(write.attempt())))
                .setKeyOmitted(write.isWithoutRow() && write.key().isEmpty());
        write.name().ifPresent(name -> message.setName(UnsafeByteOperations.unsafeWrap(name.encode())));
        write.key().ifPresent(key -> message.setKey(AlgebraCodec.encode(key.bytes())));
        return message.build();
    }

    private static IdentifiedWrite decode(io.dotkv.proto.storage.v1.NamedWrite write) throws MalformedException {
        int length = write.getName().size();
        if (length != 0 && length != WriteId.BYTES) {
            throw new MalformedException("the name of a write has 16 bytes, not " + length);
        }
        if (write.getCount() < 1 || write.getCount() > Update.MAX_STEPS) {
            throw new MalformedException("a write has 1 to " + Update.MAX_STEPS + " events, not " + write.getCount());
        }
        Dot first = AlgebraCodec.decode(write.getFirst());
        if (first.counter() > Long.MAX_VALUE - Update.MAX_STEPS) {
            throw new MalformedException("a write begins with event " + first);
        }
        return new IdentifiedWrite(
                length == 0
                        ? Optional.empty()
                        : Optional.of(WriteId.decode(write.getName().toByteArray())),
                write.getKey().isEmpty() ? Optional.empty() : Optional.of(AlgebraCodec.decodeKey(write.getKey())),
                first,
                write.getCount(),
                write.getKeyOmitted() || !write.getKey().isEmpty(),
                AttemptEncoding.decode(AlgebraCodec.decode(write.getAttempt())));
    }

    private static io.dotkv.proto.storage.v1.KeyRange encode(PullMessage.KeyRange range) {
        var message = io.dotkv.proto.storage.v1.KeyRange.newBuilder()
                .setAfter(AlgebraCodec.encode(range.after()))
                .setCovered(AlgebraCodec.encode(range.covered()));
        range.upTo().ifPresent(last -> message.setUpTo(AlgebraCodec.encode(last)));
        return message.build();
    }

    public static PullMessage decode(PullResponse response) throws MalformedException {
        return switch (response.getMessageCase()) {
            case ROWS -> decode(response.getRows());
            case END -> decode(response.getEnd());
            case REFUSAL ->
                new PullMessage.Unavailable(
                        StorageRequestCodec.partition(response.getRefusal().getPartition()),
                        StorageAnswerCodec.decode(response.getRefusal().getRefusal()));
            case MESSAGE_NOT_SET -> throw new MalformedException("a message of a pull is rows, an end or a refusal");
        };
    }

    private static PullMessage.Rows decode(PulledRows rows) throws MalformedException {
        List<Delta> deltas = new ArrayList<>(rows.getDeltasCount());
        DotSet base = rows.hasBase() ? AlgebraCodec.decode(rows.getBase()) : DotSet.EMPTY;
        List<String> unreadable = new ArrayList<>(0);
        Set<Dot> bare = new LinkedHashSet<>();
        for (var message : rows.getDeltasList()) {
            Delta delta;
            try {
                delta = rows.hasBase() ? AlgebraCodec.decode(message, base) : AlgebraCodec.decode(message);
            } catch (MalformedException e) {
                unreadable.add("the row of the key " + shown(message.getKey()) + " is not taken: " + e.getMessage());
                continue;
            }
            if (!deltas.isEmpty() && deltas.getLast().key().compareTo(delta.key()) >= 0) {
                throw new MalformedException("the keys of pulled rows do not ascend");
            }
            deltas.add(delta);
            for (int index = 0; index < message.getLeavesCount(); index++) {
                if (message.getLeaves(index).getBare()) {
                    bare.add(delta.leaves().get(index).dot());
                }
            }
        }
        // The range tells the receiver that the sender has no other rows within it. So it is dropped if a row is
        // unreadable. Otherwise that row would count as deleted, and its events as seen.
        Optional<PullMessage.KeyRange> whole =
                rows.hasWhole() && unreadable.isEmpty() ? Optional.of(decode(rows.getWhole())) : Optional.empty();
        if (whole.isPresent() && !deltas.isEmpty()) {
            checkWithin(whole.get(), deltas.getFirst().key(), deltas.getLast().key());
        }
        List<IdentifiedWrite> names = AlgebraCodec.decodeAll(rows.getNamesList(), PullCodec::decode);
        return new PullMessage.Rows(
                StorageRequestCodec.partition(rows.getPartition()),
                rows.getAnswer(),
                deltas,
                whole,
                base,
                names,
                unreadable,
                DotSet.of(bare));
    }

    /** The beginning of a key, escaped for one line of a log. */
    private static String shown(ByteString key) {
        return '"' + TextFormat.escapeBytes(key.substring(0, Math.min(key.size(), SHOWN_KEY_BYTES))) + '"';
    }

    private static PullMessage.KeyRange decode(io.dotkv.proto.storage.v1.KeyRange range) throws MalformedException {
        Bytes after = StorageRequestCodec.partOfKey("after", range.getAfter());
        Optional<Bytes> upTo = range.hasUpTo()
                ? Optional.of(StorageRequestCodec.partOfKey("up_to", range.getUpTo()))
                : Optional.empty();
        if (upTo.isPresent() && upTo.get().compareTo(after) <= 0) {
            throw new MalformedException("a range of keys ends before it begins");
        }
        return new PullMessage.KeyRange(after, upTo, AlgebraCodec.decode(range.getCovered()));
    }

    private static void checkWithin(PullMessage.KeyRange range, Key first, Key last) throws MalformedException {
        boolean outside = first.bytes().compareTo(range.after()) <= 0
                || (range.upTo().isPresent()
                        && last.bytes().compareTo(range.upTo().get()) > 0);
        if (outside) {
            throw new MalformedException("a pulled row is outside of its range of keys");
        }
    }

    private static PullEnd encodeEnd(PullMessage.End end) {
        PullEnd.Builder message = PullEnd.newBuilder()
                .setPartition(end.partition().number())
                .setAnswer(end.answer())
                .setBatches(end.batches())
                .setFull(end.full())
                .setClock(AlgebraCodec.encode(end.clock()))
                .setVoting(end.voting())
                .setVotesLocally(end.votesLocally() && !end.voting())
                .setNodeNumber(end.node())
                .setAsker(end.asker())
                .setPlacement(end.placement());
        if (!end.terms().equals(TermState.NONE)) {
            message.setPromisedTerm(BatchCodec.encode(end.terms().promised()))
                    .setAcceptedTerm(BatchCodec.encode(end.terms().accepted()));
        }
        return message.build();
    }

    private static PullMessage.End decode(PullEnd end) throws MalformedException {
        return new PullMessage.End(
                StorageRequestCodec.partition(end.getPartition()),
                end.getAnswer(),
                StorageRequestCodec.notNegative("batches", end.getBatches()),
                end.getFull(),
                AlgebraCodec.decode(end.getClock()),
                end.getVoting(),
                StorageRequestCodec.positive("node_number", end.getNodeNumber()),
                replicaId(end.getAsker()),
                StorageRequestCodec.placement(end.getPlacement()),
                end.getVotesLocally(),
                new TermState(BatchCodec.decode(end.getPromisedTerm()), BatchCodec.decode(end.getAcceptedTerm())));
    }
}
