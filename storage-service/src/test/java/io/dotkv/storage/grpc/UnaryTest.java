package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.ExchangeTest.outcomeOf;
import static io.dotkv.storage.grpc.ExchangeTest.reasonOf;
import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.common.util.concurrent.ListenableFuture;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.proto.storage.v1.AbsorbRequest;
import io.dotkv.proto.storage.v1.ApplyRequest;
import io.dotkv.proto.storage.v1.AssumeRequest;
import io.dotkv.proto.storage.v1.GetClocksRequest;
import io.dotkv.proto.storage.v1.MutateRequest;
import io.dotkv.proto.storage.v1.MutateResponse;
import io.dotkv.proto.storage.v1.PullRequest;
import io.dotkv.proto.storage.v1.ReadRequest;
import io.dotkv.proto.storage.v1.ScanRequest;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheSize;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Digests;
import io.dotkv.storage.api.HintPage;
import io.dotkv.storage.api.HintPage.Hint;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.StorageUse;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.dotkv.wire.AlgebraCodec;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls that are rpcs of their own. */
@Tag("integration")
class UnaryTest {
    private static final Refusal STALE = new Refusal(Refusal.Reason.STALE_PLACEMENT, 9, "the layout is at 9");

    private final SeededRandom random = new SeededRandom(1);
    private final InProcess both = InProcess.connected();

    @AfterEach
    void close() {
        both.close();
    }

    @Test
    void everyCallArrivesAsItWasMadeAndAnswersAsTheStorageDid() {
        Assignment mandate = Messages.mandate(random);
        both.storage.assumed = Outcome.done(new AssignmentAck(
                3,
                Optional.of(new Actor(3, 4)),
                77,
                2,
                "disk",
                List.of(new PartitionId(5)),
                List.of(),
                List.of(77L, -3L)));
        assertThat(both.remote.call(new Requests.Assume(mandate))).isCompletedWithValue(both.storage.assumed);
        assertThat(both.storage.others.remove()).isEqualTo(mandate);

        Requests.Scan scan = scan(both);
        RowPage page = Messages.page(random);
        both.storage.page = Outcome.done(page);
        assertThat(both.remote.call(scan)).isCompletedWithValue(Outcome.done(page));
        assertThat(both.storage.others.remove())
                .isInstanceOfSatisfying(
                        Requests.Scan.class,
                        arrived -> assertThat(arrived.partitions()).isNotNull());

        List<PartitionClock> clocks = Messages.pull(random).clocks();
        both.storage.clocks = Outcome.done(clocks);
        assertThat(both.remote.call(new Requests.Clocks(Set.of(new PartitionId(5)))))
                .isCompletedWithValue(Outcome.done(clocks));
        assertThat(both.storage.others.remove()).isEqualTo(Set.of(new PartitionId(5)));

        PullMessage message = Messages.pullMessage(random);
        both.storage.absorbed = Outcome.done(12);
        assertThat(both.remote.call(new Requests.Absorb(message))).isCompletedWithValue(Outcome.done(12));
        assertThat(both.storage.others.remove()).isEqualTo(message);

        Digests digests = new Digests(
                DotSet.upTo(new Actor(3, 4), 5),
                99,
                List.of(
                        new Digests.Range(Bytes.utf8("k"), 3, 1, 2, Bytes.wrap(new byte[16])),
                        new Digests.Range(Bytes.EMPTY, 0, 0, 0, Bytes.wrap(new byte[16]))));
        both.storage.digests = Outcome.done(digests);
        Requests.Digest digest = new Requests.Digest(
                7,
                new PartitionId(5),
                digests.clock(),
                Bytes.utf8("j"),
                List.of(Bytes.utf8("k"), Bytes.EMPTY),
                1000,
                0,
                both.in(SECOND));
        assertThat(both.remote.call(digest)).isCompletedWithValue(Outcome.done(digests));
        assertThat(both.storage.others.remove())
                .isInstanceOfSatisfying(
                        Requests.Digest.class,
                        arrived -> assertThat(arrived)
                                .usingRecursiveComparison()
                                .ignoringFields("deadlineNanos")
                                .isEqualTo(digest));
        both.storage.damaged = Outcome.done(List.of(Key.of("cart"), Key.of("box")));
        assertThat(both.remote.call(new Requests.Damaged())).isCompletedWithValue(both.storage.damaged);
        Requests.FindWrite find = new Requests.FindWrite(7, Key.of("cart"), "request 1", both.in(SECOND));
        assertThat(both.remote.call(find)).isCompletedWithValue(Outcome.done(true));
        assertThat(both.storage.others.remove())
                .usingRecursiveComparison()
                .ignoringFields("deadlineNanos")
                .isEqualTo(find);
        both.storage.mended = Outcome.done(RowRepair.EVENTS_MISSING);
        Requests.Mend mend =
                new Requests.Mend(7, Key.of("cart"), new Row(List.of(), digests.clock()), true, both.in(SECOND));
        assertThat(both.remote.call(mend)).isCompletedWithValue(both.storage.mended);
        assertThat(both.storage.others.remove())
                .isInstanceOfSatisfying(
                        Requests.Mend.class,
                        arrived -> assertThat(arrived.row()).isEqualTo(mend.row()));

        StorageDescription description = new StorageDescription(
                "c",
                "n1",
                1,
                2,
                "memory",
                "sync",
                7,
                256,
                2,
                new TreeMap<>(Map.of(new PartitionId(4), Vote.NONE, new PartitionId(9), Vote.LOCAL)),
                1_000_000,
                5_000_000_000L,
                9,
                List.of(
                        new PeerLag(2, 3_000_000, 1203, 12, OptionalLong.of(9_000_000), OptionalLong.empty()),
                        new PeerLag(3, 0, 0, 0, OptionalLong.empty(), OptionalLong.of(8_000_000))),
                new StorageDescription.Siblings(
                        5, 3, 2, new TreeMap<>(Map.of(2, new StorageDescription.FarConflicts(7, 1)))),
                new StorageDescription.Hints(new TreeMap<>(Map.of(4, 17L)), 2_000),
                new StorageDescription.Load(
                        77_000, 12, 9_000_000_000L, new StorageDescription.Transfers(1, 2, 3, 4), new Room(5, 6, 7)),
                new StorageDescription.Health(2, 7, 5, true, "a sentence"));
        both.storage.description = Outcome.done(description);
        assertThat(both.remote.call(new Requests.Describe())).isCompletedWithValue(Outcome.done(description));
    }

    @Test
    void writesThatAreKeptForOthersArriveWhole() {
        Delta delta = Messages.apply(random).delta();
        Requests.KeepHint keep = new Requests.KeepHint(12, 3, delta, "request 1", both.in(SECOND), 7);
        both.storage.kept = Outcome.done(5L);
        assertThat(both.remote.call(keep)).isCompletedWithValue(Outcome.done(5L));
        assertThat(both.storage.others.remove())
                .isInstanceOfSatisfying(
                        Requests.KeepHint.class,
                        arrived -> assertThat(arrived)
                                .isEqualTo(
                                        new Requests.KeepHint(12, 3, delta, "request 1", arrived.deadlineNanos(), 7)));

        Requests.NextHints next = new Requests.NextHints(11, 3, List.of(7L, 9L));
        both.storage.hints = Outcome.done(new HintPage(
                List.of(new Hint(10, 3, delta, "request 1", 1_000_000)), new TreeMap<>(Map.of(3, 4L, 5, 1L))));
        assertThat(both.remote.call(next)).isCompletedWithValue(both.storage.hints);
        assertThat(both.storage.others.remove()).isEqualTo(next);

        Requests.FenceHints fence = new Requests.FenceHints(new Actor(4, 7));
        assertThat(both.remote.call(fence)).isCompletedWithValue(Outcome.done(2L));
        assertThat(both.storage.others.remove()).isEqualTo(fence);

        Requests.ChooseVictims choice = new Requests.ChooseVictims(
                List.of(new CacheRule(2, CacheRule.Ranking.TTL, true, 9)),
                new TreeSet<>(List.of(new PartitionId(6))),
                81,
                5,
                List.of(new CacheSize(new CacheRule(2, CacheRule.Ranking.TTL, true, 9), 4, 30, 40)));
        assertThat(both.remote.call(choice)).isCompletedWithValue(Outcome.done(ScriptedStorage.VICTIMS));
        assertThat(both.storage.others.remove()).isEqualTo(choice);
        assertThat(both.remote.call(new Requests.Fullness()))
                .isCompletedWithValue(Outcome.done(ScriptedStorage.FULLNESS));

        for (long free : new long[] {Long.MAX_VALUE, 0, 1_000_000}) {
            both.storage.usage = Outcome.done(new StorageUse(
                    free, 2.5, new TreeMap<>(Map.of(new PartitionId(6), new StorageUse.Partition(1_234_567L, 9)))));
            assertThat(both.remote.call(new Requests.Usage())).isCompletedWithValue(both.storage.usage);
        }
    }

    @Test
    void refusalsArriveAlsoWhereTheResponseHasNoRoomForThem() {
        both.storage.assumed = Outcome.refused(STALE);
        assertThat(both.remote.call(new Requests.Assume(Messages.mandate(random))))
                .isCompletedWithValue(Outcome.refused(STALE));
        both.storage.page = Outcome.refused(STALE);
        assertThat(both.remote.call(scan(both))).isCompletedWithValue(Outcome.refused(STALE));
        both.storage.absorbed = Outcome.refused(STALE);
        assertThat(both.remote.call(new Requests.Absorb(Messages.pullMessage(random))))
                .isCompletedWithValue(Outcome.refused(STALE));
        both.storage.clocks = Outcome.refused(STALE);
        assertThat(both.remote.call(new Requests.Clocks(Set.of()))).isCompletedWithValue(Outcome.refused(STALE));
        both.storage.description = Outcome.refused(STALE);
        assertThat(both.remote.call(new Requests.Describe())).isCompletedWithValue(Outcome.refused(STALE));
    }

    @Test
    void whatTheStorageDoesNotKnowIsUnknown() {
        assertThat(outcomeOf(both.remote.call(new Requests.Assume(Messages.mandate(random)))))
                .isInstanceOf(Outcome.Unknown.class);
        assertThat(outcomeOf(both.remote.call(new Requests.Absorb(Messages.pullMessage(random)))))
                .isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void withoutAServerNothingIsSent() {
        try (InProcess both = new InProcess(ExchangeSettings.defaults(), Runnable::run)) {
            both.time.runFor(SECOND);
            assertThat(reasonOf(both.remote.call(new Requests.Assume(Messages.mandate(random)))))
                    .isEqualTo(Refusal.Reason.UNREACHABLE);
            assertThat(reasonOf(both.remote.call(new Requests.Absorb(Messages.pullMessage(random)))))
                    .isEqualTo(Refusal.Reason.UNREACHABLE);
            assertThat(reasonOf(both.remote.call(scan(both)))).isEqualTo(Refusal.Reason.UNREACHABLE);
            assertThat(reasonOf(both.remote.call(new Requests.Clocks(Set.of()))))
                    .isEqualTo(Refusal.Reason.UNREACHABLE);
            assertThat(reasonOf(both.remote.call(new Requests.Describe()))).isEqualTo(Refusal.Reason.UNREACHABLE);
            assertThat(reasonOf(both.remote.pull(Messages.pull(random), message -> new CompletableFuture<>())))
                    .isEqualTo(Refusal.Reason.UNREACHABLE);
        }
    }

    @Test
    void aMutationAnswersWhenItIsDurable() throws Exception {
        MutateRequest request = StorageRequestCodec.encode(Messages.mutate("v", "r1", SECOND), 0);
        ListenableFuture<MutateResponse> answer =
                StorageServiceGrpc.newFutureStub(both.channel).mutate(request);
        var mutation = both.storage.mutations.remove();
        mutation.listener().assigned(new StampedWrite(Messages.put(5, "v"), 1, false));
        assertThat(answer.isDone()).isFalse();
        mutation.listener().ended(Outcome.done(new Confirmation(7, 3)));
        assertThat(answer.get(1, TimeUnit.SECONDS).getAssigned().getReplaced()).isEqualTo(1);
    }

    @Test
    void readsAndAppliesWorkByThemselvesToo() throws Exception {
        var stub = StorageServiceGrpc.newFutureStub(both.channel);
        var read = stub.read(StorageRequestCodec.encode(Messages.read(SECOND), 0));
        both.storage.reads.remove().answer().complete(Outcome.done(Row.EMPTY));
        assertThat(read.get(1, TimeUnit.SECONDS).hasRow()).isTrue();
        var apply = stub.apply(StorageRequestCodec.encode(Messages.apply(1, SECOND), 0));
        both.storage.applies.remove().answer().complete(Outcome.refused(STALE));
        assertThat(apply.get(1, TimeUnit.SECONDS).getRefusal().getPlacement()).isEqualTo(9);
    }

    @Test
    void theDeadlineOfTheRpcCountsWhereTheRequestNamesNone() {
        var request = ReadRequest.newBuilder().setKey(AlgebraCodec.encode(Messages.KEY.bytes()));
        long now = both.time.monotonicNanos();
        var _ = StorageServiceGrpc.newFutureStub(both.channel)
                .withDeadlineAfter(3, TimeUnit.SECONDS)
                .read(request.build());
        assertThat(both.storage.reads.remove().request().deadlineNanos() - now).isBetween(2 * SECOND, 3 * SECOND);
        var _ = StorageServiceGrpc.newFutureStub(both.channel).read(request.build());
        assertThat(both.storage.reads.remove().request().deadlineNanos() - now).isEqualTo(10 * SECOND);
    }

    @Test
    void emptyRequestsAreInvalidWithASentence() {
        var stub = StorageServiceGrpc.newBlockingStub(both.channel);
        assertInvalid(() -> stub.assume(AssumeRequest.getDefaultInstance()), "a cluster's id");
        assertInvalid(() -> stub.read(ReadRequest.getDefaultInstance()), "a key has");
        assertInvalid(() -> stub.mutate(MutateRequest.getDefaultInstance()), "a mutation needs a request id");
        assertInvalid(() -> stub.apply(ApplyRequest.getDefaultInstance()), "a key has");
        assertInvalid(() -> stub.scan(ScanRequest.getDefaultInstance()), "a scan's limit");
        assertInvalid(
                () -> stub.getClocks(
                        GetClocksRequest.newBuilder().addPartitions(-1).build()),
                "no such partition");
        assertInvalid(
                () -> stub.pull(PullRequest.getDefaultInstance()).forEachRemaining(message -> {}),
                "node_number is missing");
        assertInvalid(() -> stub.absorb(AbsorbRequest.getDefaultInstance()), "a message of a pull");
    }

    private static void assertInvalid(Runnable call, String sentence) {
        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(call::run)
                .satisfies(failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT))
                .withMessageContaining(sentence);
    }

    private Requests.Scan scan(InProcess both) {
        Requests.Scan scan = Messages.scan(random);
        return new Requests.Scan(
                scan.placement(), scan.after(), scan.prefix(), scan.limit(), scan.partitions(), both.in(SECOND));
    }
}
