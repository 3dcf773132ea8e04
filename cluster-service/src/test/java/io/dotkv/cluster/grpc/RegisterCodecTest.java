package io.dotkv.cluster.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterPeer.Proposal;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.paxos.AcceptorStart;
import io.dotkv.cluster.api.paxos.Ballot;
import io.dotkv.cluster.api.state.AcceptorChange;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.BootChange;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.RetirementChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.api.state.States;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.proto.cluster.v1.AskAcceptorRequest;
import io.dotkv.proto.cluster.v1.AskAcceptorResponse;
import io.dotkv.proto.cluster.v1.KnownStart;
import io.dotkv.proto.cluster.v1.NodeInstance;
import io.dotkv.proto.cluster.v1.ProposeRequest;
import io.dotkv.proto.cluster.v1.ProposeRequest.OpenRetirement;
import io.dotkv.proto.cluster.v1.ProposeRequest.OpenRetirement.End;
import io.dotkv.proto.cluster.v1.ProposeRequest.RetirementAttempt;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class RegisterCodecTest {
    private static final NodeId NODE = new NodeId("d");
    private static final AcceptorId A = new AcceptorId(new NodeId("a"), "a1");
    private static final AcceptorId D = new AcceptorId(NODE, "d1");
    private static final NodeInstance GOOD = RegisterCodec.encode(A);

    private static Ballot ballot(RandomSource random) {
        return new Ballot(random.nextInt(1_000), random.nextLong());
    }

    private static AcceptorStart start(RandomSource random) {
        return new AcceptorStart(1 + random.nextInt(1_000), random.nextLong());
    }

    private static SortedMap<AcceptorId, AcceptorStart> starts(RandomSource random) {
        TreeMap<AcceptorId, AcceptorStart> starts = new TreeMap<>();
        for (int index = random.nextInt(4); index > 0; index--) {
            starts.put(new AcceptorId(new NodeId("s" + index), "ab" + index), start(random));
        }
        return starts;
    }

    private static List<AcceptorQuestion> questions(RandomSource random) {
        return List.of(
                new AcceptorQuestion.Prepare(A, ballot(random), starts(random)),
                new AcceptorQuestion.Accept(A, ballot(random), States.random(random), starts(random)),
                new AcceptorQuestion.Remind(A, D, start(random)));
    }

    private static List<AcceptorAnswer> answers(RandomSource random) {
        Accepted accepted = new Accepted(ballot(random), States.random(random));
        AcceptorRecord record = new AcceptorRecord(
                A, start(random), true, accepted.ballot(), Optional.of(accepted), false, starts(random));
        return List.of(
                new AcceptorAnswer.Promised(
                        A, ballot(random), start(random), starts(random), Optional.of(accepted), true),
                new AcceptorAnswer.Promised(A, ballot(random), start(random), starts(random), Optional.empty(), false),
                new AcceptorAnswer.Took(A, ballot(random), start(random), starts(random)),
                new AcceptorAnswer.Outbid(A, ballot(random), ballot(random)),
                new AcceptorAnswer.Reminded(A, start(random), record),
                new AcceptorAnswer.Reminded(A, start(random), AcceptorRecord.empty(A)),
                new AcceptorAnswer.Overtaken(A, start(random), start(random)),
                new AcceptorAnswer.Declined(A, "it is not here"));
    }

    private static final PartitionId FIRST = new PartitionId(0);

    private static List<StateChange> changes(RandomSource random) {
        DotSet ends = DotSet.allBelow(new Actor(2, 3))
                .union(DotSet.upTo(new Actor(2, 4), 1 + random.nextInt(9)))
                .with(new Dot(new Actor(2, 5), 20 + random.nextInt(9)));
        return List.of(
                new MemberChange.Join(NODE, "d1", Optional.empty()),
                new MemberChange.Join(NODE, "d2", Optional.of("d1")),
                new MemberChange.Boot(NODE, "d1", random.nextInt(9), random.nextLong(), "disk", random.nextInt(9)),
                new BootChange.RecordBoot(NODE, "d1", 1 + random.nextInt(9), random.nextLong() | 1, "disk"),
                new BootChange.RenewReserve(NODE, "d1", random.nextInt(9)),
                new MemberChange.Leave(NODE, "d1"),
                new MemberChange.Remove(NODE, "d1"),
                new MemberChange.Leave(NODE, "d1", true),
                new MemberChange.Remove(NODE, "d1", true),
                new AcceptorChange.Add(D),
                new AcceptorChange.Replace(A, D),
                new AcceptorChange.Drop(A),
                new AcceptorChange.EndHandover(),
                new MemberChange.SetRole(NODE, "d1", new MemberRole("rack-1", random.nextInt(9), false)),
                new MemberChange.SetFallback(NODE, "d1", random.nextInt(900), random.nextInt(2) == 0),
                new LayoutChange.SetMoves(States.settings(random), States.settings(random)),
                new MemberChange.SetLeaving(NODE, "d1", random.nextInt(2) == 0),
                new LayoutChange.SetWantedReplicas(1 + random.nextInt(9), 1 + random.nextInt(9)),
                new LayoutChange.SetHome(1 + random.nextInt(9), 1 + random.nextInt(9)),
                new LayoutChange.Move(
                        3,
                        new TreeMap<>(
                                Map.of(new PartitionId(1 + random.nextInt(9)), List.of(1, 2), FIRST, List.of(7)))),
                new LayoutChange.Advance(4, List.of(FIRST, new PartitionId(7))),
                new LayoutChange.Abort(5, List.of(FIRST)),
                States.open(2, 6, random.nextLong(), ends),
                States.open(2, 6, random.nextLong(), DotSet.EMPTY),
                new RetirementChange.Abort(2, random.nextLong()),
                new RetirementChange.Commit(2, random.nextLong()),
                new RetirementChange.RaiseFloor(2, random.nextLong()),
                new StateChange.Nothing());
    }

    private static Proposal proposal(StateChange change) {
        return new Proposal("ab".repeat(16), change, 7);
    }

    @Test
    void whatWasSaidIsUnderstood() {
        Seeds.run(300, random -> {
            for (AcceptorQuestion question : questions(random)) {
                assertThat(RegisterCodec.decode(RegisterCodec.encode(question))).isEqualTo(question);
            }
            for (AcceptorAnswer answer : answers(random)) {
                assertThat(RegisterCodec.decode(RegisterCodec.encode(answer))).isEqualTo(answer);
            }
            for (StateChange change : changes(random)) {
                assertThat(StateChangeCodec.decode(StateChangeCodec.encode(proposal(change))))
                        .isEqualTo(proposal(change));
            }
        });
    }

    @Test
    void whatIsSaidOfReservedBootsIsUnderstood() {
        BootGrants.Request request =
                new BootGrants.Request("ab".repeat(16), new AcceptorId(NODE, "d2"), D, new BootGrants.Grant(3, -9), 7);
        BootGrants.Answer answer = new BootGrants.Answer(request.wanted(), new BootGrants.Grant(2, 8), 6);
        Cluster.BootRequest toRecord = new Cluster.BootRequest(8, "disk", 2).toRecord(3);
        Cluster.AgreedBoot unrecorded = new Cluster.AgreedBoot(3, 8, false, 7);
        assertThat(BootCodec.decode(BootCodec.encode(request))).isEqualTo(request);
        assertThat(BootCodec.decode(BootCodec.encode(answer))).isEqualTo(answer);
        assertThat(AgreementCodec.decode(AgreementCodec.encode(toRecord))).isEqualTo(toRecord);
        assertThat(AgreementCodec.decode(AgreementCodec.encode(unrecorded))).isEqualTo(unrecorded);
        assertThatThrownBy(() -> BootCodec.decode(
                        BootCodec.encode(request).toBuilder().clearWanted().build()))
                .hasMessageContaining("are not 0");
    }

    @Test
    void damagedMessagesAreRefusedOrUnderstoodAndNothingElse() {
        Seeds.run(200, random -> {
            questions(random).forEach(each -> damage(random, RegisterCodec.encode(each), RegisterCodec::decode));
            answers(random).forEach(each -> damage(random, RegisterCodec.encode(each), RegisterCodec::decode));
            changes(random)
                    .forEach(each -> damage(random, StateChangeCodec.encode(proposal(each)), StateChangeCodec::decode));
        });
    }

    private static <M extends Message> void damage(RandomSource random, M message, Function<M, ?> decode) {
        byte[] bytes = message.toByteArray();
        for (int change = 1 + random.nextInt(4); change > 0; change--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
        try {
            @SuppressWarnings("unchecked")
            M damaged = (M) message.getParserForType().parseFrom(bytes);
            assertThat(decode.apply(damaged)).isNotNull();
        } catch (InvalidProtocolBufferException unreadable) {
            assertThat(unreadable).message().isNotBlank();
        } catch (IllegalArgumentException refused) {
            assertThat(refused).message().isNotBlank();
        }
    }

    @Test
    void aMessageWithoutAKnownKindOrWithAMissingFieldIsRefused() {
        AskAcceptorRequest.Builder question = AskAcceptorRequest.newBuilder().setTo(GOOD);
        refused("no known question", () -> RegisterCodec.decode(question.build()));
        refused(
                "no known answer",
                () -> RegisterCodec.decode(
                        AskAcceptorResponse.newBuilder().setFrom(GOOD).build()));
        refused("no known change", () -> StateChangeCodec.decode(ProposeRequest.getDefaultInstance()));
        question.getPrepareBuilder();
        refused(
                "a node's name",
                () -> RegisterCodec.decode(question.clone().clearTo().build()));
        question.getAcceptBuilder();
        refused("has no ballot", () -> RegisterCodec.decode(question.build()));
        question.getAcceptBuilder().getValueBuilder().getBallotBuilder();
        refused("what is agreed is malformed", () -> RegisterCodec.decode(question.build()));
        question.getRemindBuilder().setFrom(GOOD);
        refused("counted from 1", () -> RegisterCodec.decode(question.build()));
    }

    @Test
    void numbersThatWouldOverflowAreRefused() {
        refused(
                "nothing is counted to",
                () -> RegisterCodec.decode(RegisterCodec.encode(
                        new AcceptorQuestion.Prepare(A, new Ballot(Long.MAX_VALUE, 1), new TreeMap<>()))));
        refused(
                "nothing is counted to",
                () -> RegisterCodec.decode(
                        RegisterCodec.encode(new AcceptorQuestion.Remind(A, D, new AcceptorStart(Long.MAX_VALUE, 1)))));
    }

    @Test
    void listsThatAreTooLongOrRepeatThemselvesAreRefused() {
        KnownStart known = KnownStart.newBuilder().setAcceptor(GOOD).build();
        AskAcceptorRequest.Builder question = AskAcceptorRequest.newBuilder().setTo(GOOD);
        question.getPrepareBuilder().addAllStarts(Collections.nCopies(RegisterCodec.MAX_STARTS + 1, known));
        refused("at most 10000 acceptors", () -> RegisterCodec.decode(question.build()));
        KnownStart first = known.toBuilder()
                .setStart(io.dotkv.proto.cluster.v1.AcceptorStart.newBuilder().setNumber(1))
                .build();
        question.getPrepareBuilder().clearStarts().addStarts(first).addStarts(first);
        refused("two starts of a (a1)", () -> RegisterCodec.decode(question.build()));
        refusedEnds("at most 65536 partitions", Collections.nCopies(65_537, End.getDefaultInstance()));
        End end = End.newBuilder().setFloor(2).build();
        refusedEnds("two ends of partition 0", List.of(end, end));
    }

    private static void refusedEnds(String why, List<End> ends) {
        OpenRetirement.Builder retirement = OpenRetirement.newBuilder()
                .setAttempt(RetirementAttempt.newBuilder().setNumber(2))
                .setBelow(3)
                .addAllEnds(ends);
        refused(
                why,
                () -> StateChangeCodec.decode(ProposeRequest.newBuilder()
                        .setOpenRetirement(retirement)
                        .build()));
    }

    private static void refused(String why, Runnable decoding) {
        assertThatIllegalArgumentException().isThrownBy(decoding::run).withMessageContaining(why);
    }
}
