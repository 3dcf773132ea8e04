package io.dotkv.storage.grpc.verbs;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts polls and their answers to bytes and back.
 *
 * <pre>
 * poll     8 bytes life, numbers avoided, numbers partitions; for each partition: action, expected and next epoch
 * answer   8 bytes life, numbers avoided, byte stopping;
 *          for each partition: standing, byte leased, resigned epoch, count, epochs
 * numbers  count, and a varint for each
 * </pre>
 *
 * <p>An action or standing is a byte, from 1. The byte 0 stands for an entry that equals the one before it.
 */
final class PollWords {

    private static final int REPEATED = 0;
    private static final List<EpochRequest.Action> ACTIONS = List.of(EpochRequest.Action.values());
    private static final List<HomePromise.Standing> STANDINGS = List.of(HomePromise.Standing.values());

    private PollWords() {}

    static Bytes encode(HomeCall.Poll poll) {
        ByteWriter writer = new ByteWriter(64);
        writer.writeLong(poll.life());
        writeNumbers(writer, poll.avoided());
        writeNumbers(
                writer,
                Lists.transform(poll.requests(), request -> request.partition().number()));
        EpochRequest before = null;
        for (EpochRequest request : poll.requests()) {
            if (before != null && request.equals(repeated(before, request.partition()))) {
                writer.writeByte(REPEATED);
            } else {
                writer.writeByte(1 + ACTIONS.indexOf(request.action()));
                request.expected().writeTo(writer);
                request.next().writeTo(writer);
            }
            before = request;
        }
        return Bytes.wrap(writer.toByteArray());
    }

    private static EpochRequest repeated(EpochRequest request, PartitionId partition) {
        return new EpochRequest(partition, request.action(), request.expected(), request.next());
    }

    static HomeCall.Poll decodePoll(Bytes word, long placement, long deadlineNanos) throws MalformedException {
        ByteReader reader = new ByteReader(word.array());
        long life = reader.readLong();
        List<Integer> avoided = readNumbers(reader, Integer.MAX_VALUE);
        List<EpochRequest> requests = new ArrayList<>();
        for (PartitionId partition : readPartitions(reader)) {
            int code = reader.readByte();
            requests.add(
                    code == REPEATED && !requests.isEmpty()
                            ? repeated(requests.getLast(), partition)
                            : new EpochRequest(
                                    partition,
                                    constant(ACTIONS, code),
                                    HomeEpoch.readFrom(reader),
                                    HomeEpoch.readFrom(reader)));
        }
        reader.expectEnd();
        return new HomeCall.Poll(placement, requests, avoided, life, deadlineNanos);
    }

    static Bytes encode(HomeCall.PollAnswer answer) {
        ByteWriter writer = new ByteWriter(64);
        writer.writeLong(answer.life());
        writeNumbers(writer, answer.avoided());
        writer.writeByte(answer.isStopping() ? 1 : 0);
        HomePromise before = null;
        for (HomePromise promise : answer.promises()) {
            if (promise.equals(before)) {
                writer.writeByte(REPEATED);
            } else {
                writer.writeByte(1 + STANDINGS.indexOf(promise.standing()));
                writer.writeByte(promise.isLeased() ? 1 : 0);
                promise.resigned().writeTo(writer);
                writer.writeVarint(promise.epochs().size());
                promise.epochs().forEach(epoch -> epoch.writeTo(writer));
            }
            before = promise;
        }
        return Bytes.wrap(writer.toByteArray());
    }

    static HomeCall.PollAnswer decodeAnswer(Bytes word, HomeCall.Poll poll) throws MalformedException {
        ByteReader reader = new ByteReader(word.array());
        long life = reader.readLong();
        List<Integer> avoided = readNumbers(reader, Integer.MAX_VALUE);
        boolean isStopping = reader.readByte() != 0;
        List<HomePromise> promises = new ArrayList<>(poll.requests().size());
        while (promises.size() < poll.requests().size()) {
            int code = reader.readByte();
            promises.add(
                    code == REPEATED && !promises.isEmpty()
                            ? promises.getLast()
                            : readPromise(constant(STANDINGS, code), reader));
        }
        reader.expectEnd();
        return new HomeCall.PollAnswer(promises, avoided, isStopping, life);
    }

    private static HomePromise readPromise(HomePromise.Standing standing, ByteReader reader) throws MalformedException {
        boolean isLeased = reader.readByte() != 0;
        HomeEpoch resigned = HomeEpoch.readFrom(reader);
        List<HomeEpoch> epochs = new ArrayList<>();
        for (int left = reader.readSize(HomePromise.MAX_EPOCHS); left > 0; left--) {
            epochs.add(HomeEpoch.readFrom(reader));
        }
        return new HomePromise(standing, epochs, resigned, isLeased);
    }

    static Bytes encode(List<PartitionId> partitions) {
        ByteWriter writer = new ByteWriter(64);
        writeNumbers(writer, Lists.transform(partitions, PartitionId::number));
        return Bytes.wrap(writer.toByteArray());
    }

    static List<PartitionId> readPartitions(ByteReader reader) throws MalformedException {
        return readNumbers(reader, PartitionId.MAX_PARTITIONS - 1).stream()
                .map(PartitionId::new)
                .toList();
    }

    private static void writeNumbers(ByteWriter writer, List<Integer> numbers) {
        writer.writeVarint(numbers.size());
        numbers.forEach(writer::writeVarint);
    }

    private static List<Integer> readNumbers(ByteReader reader, int highest) throws MalformedException {
        List<Integer> numbers = new ArrayList<>();
        for (int left = reader.readSize(PartitionId.MAX_PARTITIONS); left > 0; left--) {
            numbers.add(reader.readSize(highest));
        }
        return numbers;
    }

    private static <T> T constant(List<T> constants, int code) throws MalformedException {
        if (code < 1 || code > constants.size()) {
            throw new MalformedException("a poll or its answer has the unknown code " + code);
        }
        return constants.get(code - 1);
    }
}
