package io.dotkv.storage.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.LatchRequest.Action;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.CallHomeRequest;
import io.dotkv.proto.storage.v1.CallHomeResponse;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.FewKeys;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Remains;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.grpc.codec.CommandCodec;
import io.dotkv.storage.grpc.codec.HomeCallCodec;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests on latches and calls to a home cross a stream as messages, and so do their answers. */
class CallsOnTheWireTest {
    static final Key KEY = Key.of("k");
    static final Dot EVENT = new Dot(new Actor(1, 2), 3);
    static final ProgramId PROGRAM = new ProgramId(KEY, EVENT);
    static final PackedWrites WRITES = new PackedWrites(
            List.of(new PackedWrites.Write(new Delta(KEY, List.of(), DotSet.of(EVENT), List.of(EVENT)), "")));

    private final Crossing wire = new Crossing();
    private final long deadline = wire.deadlineNanos();

    @AfterEach
    void close() {
        wire.close();
    }

    @Test
    void requestsOnLatchesCross() {
        List<KeyRequest> requests = List.of(
                new LatchRequest(Action.ACQUIRE, KEY),
                new LatchRequest(Action.TRY_ACQUIRE, KEY),
                new LatchRequest(Action.RENEW, LatchRequest.Target.KEY, KEY, Bytes.utf8("note")),
                new LatchRequest(Action.RELEASE, KEY));
        Requests.Execute.Mode mode = new Requests.Execute.Mode(
                        Requests.Execute.Retries.ANYWHERE, Requests.Execute.Durability.UNDOABLE)
                .with(Requests.Execute.Option.LOCAL);
        Requests.Execute call = new Requests.Execute(1, requests, new CommandId(1, 1), 7, 0, mode, deadline);

        cross(call, List.of(Execution.unchanged(Reply.OK)));
    }

    @Test
    void eachCallToAHomeAndItsAnswerCross() {
        cross(new HomeCall.Commit(1, 7, PROGRAM, 2, true, deadline), new HomeCall.Verdict.Committed(5));
        cross(new HomeCall.Commit(1, 7, PROGRAM, 2, false, deadline), new HomeCall.Verdict.Undone());
        cross(new HomeCall.Replicated(1, PROGRAM, deadline), true);
        cross(
                new HomeCall.ListUnreplicated(1, deadline),
                List.of(new CommittedProgram(WRITES, 0), new CommittedProgram(WRITES, 4)));
        cross(new HomeCall.Drain(1, deadline), true);
        cross(new HomeCall.Drain(1, deadline), false);
        cross(new HomeCall.ReportLoad(1, 2, 300, deadline), 400L);
        HomeCall.FindFewKeys find = new HomeCall.FindFewKeys(
                1, List.of(0, 3, FewKeys.STRICT), List.of(new PartitionId(200)), true, deadline);
        cross(find, FewKeys.UNKNOWN);
        cross(find, new FewKeys(new TreeMap<>(Map.of(0, List.of(PROGRAM.key()), FewKeys.STRICT, List.of()))));
        for (Remains remains : Remains.values()) {
            cross(new HomeCall.FindRemains(1, 15, deadline), remains);
        }
        for (HomeCall.Pin.Step step : HomeCall.Pin.Step.values()) {
            PartitionId partition = new PartitionId(7);
            cross(
                    new HomeCall.Pin(
                            1,
                            -5,
                            step,
                            new TreeMap<>(Map.of(partition, new HomeEpoch(2, 3), new PartitionId(8), HomeEpoch.NONE)),
                            List.of(-1L, 9L),
                            deadline),
                    new HomeCall.PinAnswer(
                            -3,
                            List.of(9L),
                            List.of(new PartitionClock(partition, DotSet.EMPTY, "pin", true, List.of()))));
        }
        cross(new HomeCall.Decide(1, PROGRAM, deadline), true);
        cross(new HomeCall.Decide(1, PROGRAM, deadline), false);
        cross(new HomeCall.CheckLatches(1, List.of(new PartitionId(7)), new HomeEpoch(2, 3), deadline), Long.MAX_VALUE);
    }

    @Test
    void pollsAndTheirAnswersCross() {
        HomeEpoch first = new HomeEpoch(1, 3);
        HomeEpoch second = first.next(200);
        List<EpochRequest> requests = new ArrayList<>();
        for (EpochRequest.Action action : EpochRequest.Action.values()) {
            requests.add(new EpochRequest(new PartitionId(requests.size()), action, first, second));
            requests.add(new EpochRequest(new PartitionId(requests.size()), action, first, second));
        }
        List<HomePromise> promises = new ArrayList<>();
        for (HomePromise.Standing standing : HomePromise.Standing.values()) {
            promises.addAll(Collections.nCopies(
                    2, new HomePromise(standing, List.of(second, first), first, promises.isEmpty())));
        }

        cross(
                new HomeCall.Poll(1, requests, List.of(2), -7, deadline),
                new HomeCall.PollAnswer(promises, List.of(2, 5), true, -8));
        cross(new HomeCall.PrepareStop(1, deadline), List.of(new PartitionId(0), new PartitionId(300)));
    }

    @Test
    void eachFormOfACallKeepsItsEpoch() throws MalformedException {
        HomeEpoch epoch = new HomeEpoch(300, 2);
        Delta delta = new Delta(KEY, List.of(), DotSet.of(EVENT), List.of(EVENT));
        Requests.Apply apply = new Requests.Apply(1, delta, "id", deadline, epoch);
        Requests.ApplyAll all =
                new Requests.ApplyAll(1, new PackedWrites(List.of(new PackedWrites.Write(delta, ""))), deadline, epoch);
        Requests.Execute execute = new Requests.Execute(
                1,
                List.of(new LatchRequest(Action.RELEASE, KEY)),
                new CommandId(1, 2),
                0,
                0,
                new Requests.Execute.Mode(Requests.Execute.Retries.ANYWHERE, Requests.Execute.Durability.AT_ONCE)
                        .in(epoch),
                deadline);

        assertThat(StorageRequestCodec.decode(StorageRequestCodec.encode(apply, 0), deadline))
                .isEqualTo(apply);
        assertThat(StorageRequestCodec.decode(StorageRequestCodec.encode(all, 0), deadline)
                        .epoch())
                .isEqualTo(epoch);
        assertThat(CommandCodec.decode(CommandCodec.encode(execute, 0), deadline))
                .isEqualTo(execute);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            placement: 1                                         | no call
            poll { steps { partitions: 1 } }                     | EPOCH_ACTION_LEASE
            poll { steps { partitions: 1 action: 77 } }          | UNRECOGNIZED
            poll { avoided: 4000000000 }                         | too large
            check_latches { partitions: 4000000 }                | partition
            check_latches { epoch { home: 4000000000 } }         | no epoch
            commit { }                                           | key
            decide { decision: PROGRAM_DECISION_UNDO }           | only be kept
            decide { decision: PROGRAM_DECISION_ADOPT }          | only be kept
            find_remains { database: 16 }                        | no database 16
            find_few_keys { databases: 17 }                      | no database 17
            """)
    void anInvalidCallIsToldWhy(String text, String why) throws Exception {
        CallHomeRequest request = TextFormat.parse(text, CallHomeRequest.class);

        assertThatThrownBy(() -> wire.stub().callHome(request)).hasMessageContainingAll("INVALID_ARGUMENT", why);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "noted: true",
                "polled { }",
                "polled { promises { count: 1 } }",
                "polled { promises { count: 2000000000 standing: 4 } }"
            })
    void anAnswerThatDoesNotFitItsPollIsMalformed(String text) throws Exception {
        CallHomeResponse response = TextFormat.parse(text, CallHomeResponse.class);
        EpochRequest look = new EpochRequest(new PartitionId(1), EpochRequest.Action.LEASE, HomeEpoch.NONE);
        HomeCall.Poll poll = new HomeCall.Poll(1, List.of(look), List.of(), 0, deadline);

        assertThatThrownBy(() -> HomeCallCodec.decode(response, poll)).isInstanceOf(MalformedException.class);
    }

    @Test
    void aCallIsAlsoAnRpcOfItsOwn() throws Exception {
        CallHomeRequest request = TextFormat.parse("report_load { member: 2 commands: 3 }", CallHomeRequest.class);

        wire.answer(Outcome.done(4L));
        assertThat(wire.stub().callHome(request).getHighestLoad()).isEqualTo(4);
        wire.answer(Outcome.refused(new Refusal(Refusal.Reason.STALE_PLACEMENT, 9, "old")));
        assertThat(wire.stub().callHome(request).getRefusal().getPlacement()).isEqualTo(9);
    }

    @Test
    void aCommitThatNamesAnEpochIsAnOrdinaryOne() {
        HomeCall.Commit commit = new HomeCall.Commit(1, 7, PROGRAM, 2, true, deadline);
        Call.Builder call = wire.cross(commit, new HomeCall.Verdict.Committed(5)).toBuilder();
        call.getHomeBuilder().getCommitBuilder().getEpochBuilder().setCounter(3).setHome(2);

        assertThat(wire.exchange(call.build()).getHome().getVerdict().getCommitted())
                .isTrue();
        assertThat(wire.others).containsExactly(commit);
    }

    @ParameterizedTest
    @ValueSource(strings = {".confirmed", ".awaitconfirmed", ".fetchunconfirmed"})
    void aCallOfFormat8ThatPosesAsACommandIsRefused(String verb) throws Exception {
        Call call = TextFormat.parse(
                "id: 1 execute { placement: 1 commands { key: 'k' verb: '" + verb + "' } }", Call.class);

        assertThat(StorageAnswerCodec.decode(wire.exchange(call).getRefusal()).reason())
                .isEqualTo(Refusal.Reason.NOT_UNDERSTOOD);
        assertThat(wire.others).isEmpty();
    }

    private <R> void cross(StorageCall<R> call, R answer) {
        Call sent = wire.cross(call, answer);

        assertThat(sent.getExecute().getCommandsList())
                .allMatch(command -> command.getVerb().isEmpty());
    }
}
