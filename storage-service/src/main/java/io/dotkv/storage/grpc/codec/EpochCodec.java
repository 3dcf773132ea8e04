package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Epoch;
import io.dotkv.proto.storage.v1.EpochAction;
import io.dotkv.proto.storage.v1.EpochPromise;
import io.dotkv.proto.storage.v1.EpochStep;
import io.dotkv.proto.storage.v1.PollEpochs;
import io.dotkv.proto.storage.v1.PolledEpochs;
import io.dotkv.proto.storage.v1.ReplicaStanding;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Converts epochs and polls. Consecutive partitions with the same request or promise share one message. */
public final class EpochCodec {
    private static final EnumCodec<EpochRequest.Action, EpochAction> ACTIONS =
            new EnumCodec<>(EpochRequest.Action.class, EpochAction.class);
    private static final EnumCodec<HomePromise.Standing, ReplicaStanding> STANDINGS =
            new EnumCodec<>(HomePromise.Standing.class, ReplicaStanding.class);

    private EpochCodec() {}

    /** Sets the field of a message, unless there is no epoch. */
    public static void encode(HomeEpoch epoch, Consumer<Epoch> field) {
        if (!epoch.isNone()) {
            field.accept(encode(epoch));
        }
    }

    static Epoch encode(HomeEpoch epoch) {
        return Epoch.newBuilder()
                .setCounter(epoch.counter())
                .setHome(epoch.home())
                .build();
    }

    public static HomeEpoch decode(Epoch epoch) throws MalformedException {
        return HomeEpoch.checked(epoch.getCounter(), epoch.getHome());
    }

    static PollEpochs encode(HomeCall.Poll poll) {
        PollEpochs.Builder message =
                PollEpochs.newBuilder().addAllAvoided(poll.avoided()).setLife(poll.life());
        for (List<EpochRequest> run : runs(poll.requests(), EpochCodec::areAlike)) {
            EpochRequest first = run.getFirst();
            EpochStep.Builder step = message.addStepsBuilder().setAction(ACTIONS.encode(first.action()));
            encode(first.expected(), step::setExpected);
            encode(first.next(), step::setNext);
            run.forEach(request -> step.addPartitions(request.partition().number()));
        }
        return message.build();
    }

    private static boolean areAlike(EpochRequest one, EpochRequest other) {
        return one.action() == other.action()
                && one.expected().equals(other.expected())
                && one.next().equals(other.next());
    }

    private static <T> List<List<T>> runs(List<T> all, BiPredicate<T, T> areAlike) {
        List<List<T>> runs = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= all.size(); end++) {
            if (end == all.size() || !areAlike.test(all.get(start), all.get(end))) {
                runs.add(all.subList(start, end));
                start = end;
            }
        }
        return runs;
    }

    static HomeCall.Poll decode(PollEpochs poll, long placement, long deadlineNanos) throws MalformedException {
        List<EpochRequest> requests = new ArrayList<>();
        for (EpochStep step : poll.getStepsList()) {
            if (requests.size() + step.getPartitionsCount() > PartitionId.MAX_PARTITIONS) {
                throw new MalformedException("a poll names at most " + PartitionId.MAX_PARTITIONS + " partitions");
            }
            EpochRequest.Action action = ACTIONS.decode(step.getAction());
            HomeEpoch expected = decode(step.getExpected());
            HomeEpoch next = decode(step.getNext());
            for (int partition : step.getPartitionsList()) {
                requests.add(new EpochRequest(StorageRequestCodec.partition(partition), action, expected, next));
            }
        }
        return new HomeCall.Poll(placement, requests, members(poll.getAvoidedList()), poll.getLife(), deadlineNanos);
    }

    static PolledEpochs encode(HomeCall.PollAnswer answer) {
        PolledEpochs.Builder message = PolledEpochs.newBuilder()
                .addAllAvoided(answer.avoided())
                .setStopping(answer.isStopping())
                .setLife(answer.life());
        for (List<HomePromise> run : runs(answer.promises(), HomePromise::equals)) {
            HomePromise first = run.getFirst();
            EpochPromise.Builder promise = message.addPromisesBuilder()
                    .setCount(run.size())
                    .setStanding(STANDINGS.encode(first.standing()))
                    .setLeased(first.isLeased());
            first.epochs().forEach(epoch -> promise.addEpochs(encode(epoch)));
            encode(first.resigned(), promise::setResigned);
        }
        return message.build();
    }

    static HomeCall.PollAnswer decode(PolledEpochs answer, HomeCall.Poll poll) throws MalformedException {
        long count = 0;
        for (EpochPromise promise : answer.getPromisesList()) {
            count += StorageRequestCodec.positive("count", promise.getCount());
        }
        if (count != poll.requests().size()) {
            throw new MalformedException(
                    "it has " + count + " promises for " + poll.requests().size() + " partitions");
        }
        List<HomePromise> promises = new ArrayList<>(poll.requests().size());
        for (EpochPromise promise : answer.getPromisesList()) {
            promises.addAll(Collections.nCopies(promise.getCount(), decode(promise)));
        }
        return new HomeCall.PollAnswer(
                promises, members(answer.getAvoidedList()), answer.getStopping(), answer.getLife());
    }

    private static HomePromise decode(EpochPromise promise) throws MalformedException {
        if (promise.getEpochsCount() > HomePromise.MAX_EPOCHS) {
            throw new MalformedException("a promise has " + promise.getEpochsCount() + " epochs");
        }
        return new HomePromise(
                STANDINGS.decode(promise.getStanding()),
                AlgebraCodec.decodeAll(promise.getEpochsList(), EpochCodec::decode),
                decode(promise.getResigned()),
                promise.getLeased());
    }

    private static List<Integer> members(List<Integer> numbers) throws MalformedException {
        return AlgebraCodec.decodeAll(numbers, number -> StorageRequestCodec.notNegative("a member's number", number));
    }
}
