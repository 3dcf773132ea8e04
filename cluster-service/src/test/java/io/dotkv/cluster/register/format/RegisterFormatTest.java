package io.dotkv.cluster.register.format;

import static io.dotkv.cluster.api.state.States.acceptor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.paxos.AcceptorStart;
import io.dotkv.cluster.api.paxos.Ballot;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.AccessChange;
import io.dotkv.cluster.api.state.AccessRecord;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.LayoutPlan;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.RetirementChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.api.state.States;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.encoding.NewerFormatException;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class RegisterFormatTest {
    private static AcceptorRecord record(RandomSource random) {
        TreeMap<AcceptorId, AcceptorStart> starts = new TreeMap<>();
        for (int index = random.nextInt(4); index > 0; index--) {
            starts.put(acceptor("b" + index), new AcceptorStart(1 + random.nextInt(9), random.nextLong()));
        }
        Ballot ballot = new Ballot(random.nextInt(1_000), random.nextLong());
        return new AcceptorRecord(
                acceptor("a"),
                new AcceptorStart(1 + random.nextInt(300), random.nextLong()),
                random.nextInt(2) == 0,
                new Ballot(ballot.round() + 1, random.nextLong()),
                random.nextInt(4) == 0 ? Optional.empty() : Optional.of(new Accepted(ballot, States.random(random))),
                random.nextInt(2) == 0,
                starts);
    }

    @Test
    void aStateAndARecordAreReadAsTheyWereWritten() {
        Seeds.run(1_000, random -> {
            ClusterState state = States.random(random);
            assertThat(RegisterFormat.decodeState(RegisterFormat.encode(state))).isEqualTo(state);
            AcceptorRecord record = record(random);
            assertThat(RegisterFormat.decodeRecord(RegisterFormat.encode(record)))
                    .isEqualTo(record);
        });
    }

    /**
     * What the first version wrote, when partitions did not move and a retirement omitted partitions without events.
     */
    private static final String FIRST_VERSION = """
            0100abababababababababababababababab2000000000000000000000000000000000000000000000000000000000000000\
            000605030161010103612d310200000000000000020000000000000001010c73746f72616765206f6620610162020103622d\
            31000000000000000000000000000000000001000163030103632d3100000000000000000000000000000000000100010164\
            040103642d31000102030102030302030103030102030102030301610103612d3101620103622d3101630103632d31000001\
            010200000000000000090100010002010101059a71b20c""";

    @Test
    void aStateOfTheFirstVersionIsRead() throws MalformedException {
        DotSet end = DotSet.upTo(new Actor(1, 1), 5);
        ClusterState state = States.after(
                States.formedBy("a", "b", "c"),
                States.boot("a", 0, 1),
                States.boot("a", 1, 2),
                States.join("d"),
                new MemberChange.Leave(States.node("d"), "d-1"));
        Retirement retirement =
                States.open(1, 2, 9, end).retirement().within(state.layout().which(placement -> placement.isHeldBy(1)));
        assertThat(RegisterFormat.decodeState(HexFormat.of().parseHex(FIRST_VERSION)))
                .isEqualTo(States.after(state, new RetirementChange.Open(retirement, 1)));
    }

    /** The first version stored no number of replicas to have: it was always three. */
    @Test
    void aSingleNodeOfTheFirstVersionGrowsToThreeReplicas() throws MalformedException {
        byte[] second = RegisterFormat.encode(States.formedBy("a"));
        // Without the replicas wanted and the empty list of roles.
        byte[] first = Arrays.copyOf(second, second.length - 2);
        first[0] = 1;
        seal(first);
        ClusterState grown = States.after(RegisterFormat.decodeState(first), States.join("b"), States.join("c"));
        assertThat(LayoutPlan.of(grown, _ -> true).values())
                .hasSize(grown.layout().partitions())
                .allSatisfy(replicas -> assertThat(replicas).containsExactlyInAnyOrder(1, 2, 3));
    }

    @Test
    void onlyAStateWithAHomeHasAVersionThatFormatFiveCannotRead() throws MalformedException {
        ClusterState before = States.formedBy("a", "b", "c");
        ClusterState moved = States.after(before, new LayoutChange.SetHome(1, 2), new LayoutChange.SetHome(2, 3));

        assertThat(RegisterFormat.encode(before)[0]).isLessThanOrEqualTo((byte) 7);
        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(moved))).isEqualTo(moved);
        assertThat(moved.layout().homes()).containsExactly(3);
    }

    @Test
    void aClusterThatChoseOneReplicaKeepsIt() throws MalformedException {
        ClusterState state = States.after(States.formedBy("a"), new LayoutChange.SetWantedReplicas(3, 1));
        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(state))
                        .layout()
                        .replicas())
                .isEqualTo(1);
    }

    /** Nodes of the version before know it. */
    @Test
    void aStateWithoutNewsIsWrittenInTheFormatOfBefore() {
        ClusterState state = States.formedBy("a", "b", "c");
        assertThat(RegisterFormat.encode(state)[0]).isEqualTo((byte) 2);
        assertThat(
                        RegisterFormat.encode(States.after(
                                state,
                                new LayoutChange.SetMoves(
                                        state.moves(), state.moves().paused(true))))[0])
                .isEqualTo((byte) 3);
    }

    @Test
    void damageAtAnyByteIsRefused() {
        byte[] encoded = RegisterFormat.encode(record(new SeededRandom(3)));
        for (int index = 0; index < encoded.length; index++) {
            byte[] damaged = encoded.clone();
            damaged[index] ^= 0x10;
            assertThatExceptionOfType(MalformedException.class).isThrownBy(() -> RegisterFormat.decodeRecord(damaged));
            byte[] cut = Arrays.copyOf(encoded, index);
            assertThatExceptionOfType(MalformedException.class).isThrownBy(() -> RegisterFormat.decodeRecord(cut));
        }
    }

    @Test
    void bytesWithAGoodChecksumAreReadOrRefusedAndNothingElse() {
        Seeds.run(4_000, random -> {
            byte[] encoded = random.nextInt(2) == 0
                    ? RegisterFormat.encode(record(random))
                    : RegisterFormat.encode(States.random(random));
            byte[] bytes = random.nextInt(8) == 0 ? Samples.array(random, 5 + random.nextInt(200)) : encoded;
            for (int change = random.nextInt(4); change > 0; change--) {
                bytes[random.nextInt(bytes.length - 4)] = (byte) random.nextInt(256);
            }
            seal(bytes);
            try {
                ClusterState state = RegisterFormat.decodeState(bytes);
                assertThat(RegisterFormat.decodeState(RegisterFormat.encode(state)))
                        .isEqualTo(state);
            } catch (MalformedException refused) {
                assertThat(refused).message().isNotBlank();
            }
            try {
                AcceptorRecord record = RegisterFormat.decodeRecord(bytes);
                assertThat(RegisterFormat.decodeRecord(RegisterFormat.encode(record)))
                        .isEqualTo(record);
            } catch (MalformedException refused) {
                assertThat(refused).message().isNotBlank();
            }
        });
    }

    private static void seal(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        int end = bytes.length - 4;
        checksum.update(bytes, 0, end);
        for (int index = 0; index < 4; index++) {
            bytes[end + index] = (byte) (checksum.getValue() >>> (24 - 8 * index));
        }
    }

    @Test
    void anotherVersionIsNamed() {
        byte[] bytes = RegisterFormat.encode(States.formedBy("a"));
        bytes[0] = 10;
        seal(bytes);
        assertThatExceptionOfType(NewerFormatException.class)
                .isThrownBy(() -> RegisterFormat.decodeState(bytes))
                .withMessageContaining("unknown version 10");
    }

    /**
     * Each change writes all of it at each acceptor and sends it twice to or from each, so its size is what a change
     * costs.
     */
    @Test
    void aThousandMembersWithFourThousandPartitionsFitIntoAHundredKilobytes() throws MalformedException {
        ClusterState state = large();
        byte[] encoded = RegisterFormat.encode(state);
        assertThat(encoded.length).isLessThan(100_000);
        assertThat(RegisterFormat.decodeState(encoded)).isEqualTo(state);
    }

    static ClusterState large() {
        RandomSource random = new SeededRandom(1);
        List<NodeId> founders = new ArrayList<>();
        List<String> instances = new ArrayList<>();
        for (int index = 0; index < 1_000; index++) {
            founders.add(new NodeId("node-%04d.rack-%d".formatted(index, index % 20)));
            instances.add(id(random));
        }
        ClusterState state = ClusterState.first(
                new Formation(id(random), Bytes.wrap(Samples.array(random, 32)), founders, instances, 4_096, 3));
        for (RegisteredMember member : state.members()) {
            state = States.after(
                    state,
                    new MemberChange.Boot(member.node(), member.instance(), 0, random.nextLong(), id(random), 0));
        }
        return state;
    }

    private static String id(RandomSource random) {
        return HexFormat.of().formatHex(Samples.array(random, 16));
    }

    @Test
    void anAccessPolicyIsStoredAndReplacesOnlyTheRevisionBefore() throws MalformedException {
        AccessRecord first = new AccessRecord(1, Bytes.wrap(new byte[AccessRecord.MAX_BYTES]));
        ClusterState state = States.after(States.formedBy("a", "b", "c"), new AccessChange(first));
        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(state)).access())
                .isEqualTo(first);
        assertThat(new AccessChange(new AccessRecord(1, Bytes.EMPTY)).apply(state))
                .isInstanceOf(StateChange.Outcome.Refused.class);
    }
}
