package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.CallHomeRequest;
import io.dotkv.proto.storage.v1.CallHomeResponse;
import io.dotkv.proto.storage.v1.CheckLatches;
import io.dotkv.proto.storage.v1.DatabaseRemains;
import io.dotkv.proto.storage.v1.DrainHome;
import io.dotkv.proto.storage.v1.FindRemains;
import io.dotkv.proto.storage.v1.ListUnreplicated;
import io.dotkv.proto.storage.v1.PartitionList;
import io.dotkv.proto.storage.v1.PrepareStop;
import io.dotkv.proto.storage.v1.ReportLoad;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Remains;

/** Converts each {@link HomeCall} and its answer to messages and back. */
public final class HomeCallCodec {
    private static final EnumCodec<Remains, DatabaseRemains> REMAINS =
            new EnumCodec<>(Remains.class, DatabaseRemains.class);
    private static final Key NO_KEY = Key.of("home");

    private HomeCallCodec() {}

    /** The key whose stream carries a call. All calls that concern no key share one stream. */
    public static Key keyOf(HomeCall<?> call) {
        return switch (call) {
            case HomeCall.Commit it -> it.program().key();
            case HomeCall.Replicated it -> it.program().key();
            case HomeCall.Decide it -> it.program().key();
            case HomeCall.Poll _,
                    HomeCall.PrepareStop _,
                    HomeCall.ReportLoad _,
                    HomeCall.CheckLatches _,
                    HomeCall.ListUnreplicated _,
                    HomeCall.FindRemains _,
                    HomeCall.FindFewKeys _,
                    HomeCall.Pin _,
                    HomeCall.Drain _ -> NO_KEY;
        };
    }

    public static CallHomeRequest.Builder encode(HomeCall<?> call, long nowNanos) {
        CallHomeRequest.Builder request = CallHomeRequest.newBuilder()
                .setPlacement(call.placement())
                .setTimeoutMicros(TimeLimits.microsLeft(call.deadlineNanos(), nowNanos));
        return switch (call) {
            case HomeCall.Poll it -> request.setPoll(EpochCodec.encode(it));
            case HomeCall.PrepareStop _ -> request.setPrepareStop(PrepareStop.getDefaultInstance());
            case HomeCall.ReportLoad it ->
                request.setReportLoad(
                        ReportLoad.newBuilder().setMember(it.member()).setCommands(it.commands()));
            case HomeCall.CheckLatches it -> {
                var check = CheckLatches.newBuilder().addAllPartitions(StorageRequestCodec.numbers(it.partitions()));
                EpochCodec.encode(it.epoch(), check::setEpoch);
                yield request.setCheckLatches(check);
            }
            case HomeCall.Commit it -> request.setCommit(CommitCodec.encode(it));
            case HomeCall.Replicated it -> request.setReplicated(CommitCodec.encode(it.program()));
            case HomeCall.ListUnreplicated _ -> request.setListUnreplicated(ListUnreplicated.getDefaultInstance());
            case HomeCall.Decide it -> request.setDecide(CommitCodec.encode(it));
            case HomeCall.FindRemains it ->
                request.setFindRemains(FindRemains.newBuilder().setDatabase(it.database()));
            case HomeCall.FindFewKeys it -> request.setFindFewKeys(FewKeysCodec.encode(it));
            case HomeCall.Pin it -> request.setPin(PinCodec.encode(it));
            case HomeCall.Drain _ -> request.setDrain(DrainHome.getDefaultInstance());
        };
    }

    public static ReceivedCall<?, CallHomeResponse.Builder> decode(CallHomeRequest request, long deadlineNanos)
            throws MalformedException {
        long placement = StorageRequestCodec.placement(request.getPlacement());
        CallHomeResponse.Builder response = CallHomeResponse.newBuilder();
        return switch (request.getCallCase()) {
            case POLL ->
                new ReceivedCall<>(
                        EpochCodec.decode(request.getPoll(), placement, deadlineNanos),
                        answer -> response.setPolled(EpochCodec.encode(answer)));
            case PREPARE_STOP ->
                new ReceivedCall<>(
                        new HomeCall.PrepareStop(placement, deadlineNanos),
                        partitions -> response.setHomeOf(
                                PartitionList.newBuilder().addAllPartitions(StorageRequestCodec.numbers(partitions))));
            case REPORT_LOAD ->
                new ReceivedCall<>(
                        new HomeCall.ReportLoad(
                                placement,
                                request.getReportLoad().getMember(),
                                request.getReportLoad().getCommands(),
                                deadlineNanos),
                        response::setHighestLoad);
            case CHECK_LATCHES ->
                new ReceivedCall<>(
                        new HomeCall.CheckLatches(
                                placement,
                                StorageRequestCodec.partitionList(
                                        request.getCheckLatches().getPartitionsList()),
                                EpochCodec.decode(request.getCheckLatches().getEpoch()),
                                deadlineNanos),
                        response::setLatchesKeptNanos);
            case COMMIT ->
                new ReceivedCall<>(
                        CommitCodec.decode(request.getCommit(), placement, deadlineNanos),
                        verdict -> response.setVerdict(CommitCodec.encode(verdict)));
            case REPLICATED ->
                new ReceivedCall<>(
                        new HomeCall.Replicated(placement, CommitCodec.decode(request.getReplicated()), deadlineNanos),
                        response::setNoted);
            case LIST_UNREPLICATED ->
                new ReceivedCall<>(
                        new HomeCall.ListUnreplicated(placement, deadlineNanos),
                        programs -> response.setUnreplicated(CommitCodec.encode(programs)));
            case DECIDE ->
                new ReceivedCall<>(
                        CommitCodec.decode(request.getDecide(), placement, deadlineNanos), response::setIsFinal);
            case FIND_REMAINS ->
                new ReceivedCall<>(
                        new HomeCall.FindRemains(
                                placement,
                                FewKeysCodec.database(request.getFindRemains().getDatabase(), DatabaseKeys.COUNT - 1),
                                deadlineNanos),
                        remains -> response.setRemains(REMAINS.encode(remains)));
            case FIND_FEW_KEYS ->
                new ReceivedCall<>(
                        FewKeysCodec.decode(request.getFindFewKeys(), placement, deadlineNanos),
                        found -> response.setFewKeys(FewKeysCodec.encode(found)));
            case DRAIN -> new ReceivedCall<>(new HomeCall.Drain(placement, deadlineNanos), response::setDrained);
            case PIN ->
                new ReceivedCall<>(
                        PinCodec.decode(request.getPin(), placement, deadlineNanos),
                        answer -> response.setPinned(PinCodec.encode(answer)));
            case CALL_NOT_SET -> throw new MalformedException("the request has no call that this version knows");
        };
    }

    public static <R> R decode(CallHomeResponse response, HomeCall<R> call) throws MalformedException {
        return switch (call) {
            case HomeCall.Poll it
            when response.hasPolled() -> it.answeredWith(EpochCodec.decode(response.getPolled(), it));
            case HomeCall.PrepareStop it
            when response.hasHomeOf() ->
                it.answeredWith(
                        StorageRequestCodec.partitionList(response.getHomeOf().getPartitionsList()));
            case HomeCall.ReportLoad it when response.hasHighestLoad() -> it.answeredWith(response.getHighestLoad());
            case HomeCall.CheckLatches it
            when response.hasLatchesKeptNanos() -> it.answeredWith(response.getLatchesKeptNanos());
            case HomeCall.Commit it
            when response.hasVerdict() -> it.answeredWith(CommitCodec.decode(response.getVerdict()));
            case HomeCall.Replicated it when response.hasNoted() -> it.answeredWith(response.getNoted());
            case HomeCall.ListUnreplicated it
            when response.hasUnreplicated() -> it.answeredWith(CommitCodec.decode(response.getUnreplicated()));
            case HomeCall.Decide it when response.hasIsFinal() -> it.answeredWith(response.getIsFinal());
            case HomeCall.FindRemains it
            when response.hasRemains() -> it.answeredWith(REMAINS.decode(response.getRemains()));
            case HomeCall.FindFewKeys it
            when response.hasFewKeys() -> it.answeredWith(FewKeysCodec.decode(response.getFewKeys()));
            case HomeCall.Drain it when response.hasDrained() -> it.answeredWith(response.getDrained());
            case HomeCall.Pin it when response.hasPinned() -> it.answeredWith(PinCodec.decode(response.getPinned()));
            case HomeCall<R> _ -> throw new MalformedException("it is of the wrong kind, " + response.getResultCase());
        };
    }
}
