package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.feed.watch.FeedReads;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Strings in pages on real replicas, against their laws. */
class BitModelTest {
    @Test
    void whateverHappensEachBitIsAsItsLastChangeHasLeftIt() {
        Seeds.run(Soak.size(8, 2_000), random -> new BitModel(random, BitFault.NONE).run());
    }

    @Test
    void twoConcurrentCommandsLeaveWhatTheLawsSay() {
        Seeds.run(Soak.size(10, 2_000), random -> new StringPairs(random).run());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("planted")
    void theModelNoticesEveryBrokenRule(BitFault fault) {
        PlantedSeeds.of(BitModelTest.class).assertFound(fault.name(), 20, seed -> {
            try {
                new BitModel(new SeededRandom(seed), fault).run();
                return false;
            } catch (AssertionError broken) {
                return String.valueOf(broken.getMessage()).contains(fault.brokenLaw);
            }
        });
    }

    @Test
    void concurrentAppendsToALongStringLeaveThatOfOneSide() {
        CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
        Host owner = replicas.hosts.getFirst();
        Host other = replicas.hosts.getLast();
        String start = "s".repeat(20_000);
        replicas.run(owner, "append " + start);
        replicas.pullAll();

        replicas.wallMillis += 100;
        run(replicas, other, "append " + "o".repeat(1_500), 1);
        replicas.wallMillis += 100;
        Execution inPlace = run(replicas, owner, "append " + "w".repeat(3_000), 2);
        replicas.rest();

        assertThat(Objects.requireNonNull(inPlace.delta()).parts()).hasSize(4);
        assertThat(replicas.agreed("get")).containsExactly(start + "o".repeat(1_500));
    }

    @ParameterizedTest
    @EnumSource(names = {"ELSEWHERE", "THIS_ONE"})
    void aLateAttemptOfAnAppendLeavesAWholeString(Requests.Execute.Retries second) {
        CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
        Host owner = replicas.hosts.getFirst();
        String start = "s".repeat(20_000);
        replicas.run(owner, "append " + start);
        replicas.pullAll();
        replicas.wallMillis += 100;
        run(replicas, replicas.hosts.getLast(), "append x", 1);
        replicas.wallMillis += 100;
        replicas.runUnheard(
                owner,
                CommandedReplicas.commandOf("append x"),
                new CommandId(7, 1),
                new Requests.Execute.Mode(second, Requests.Execute.Durability.AT_ONCE)
                        .with(Requests.Execute.Option.ACCEPTS_LAG));
        run(replicas, owner, "append y", 2);

        replicas.pullAll();
        replicas.hosts.forEach(host -> host.peer.settleDuplicates());
        replicas.rest();

        assertThat(replicas.agreed("get"))
                .containsExactly(start + (second == Requests.Execute.Retries.THIS_ONE ? "xy" : "x"));
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 900_000})
    void aLateAttemptDoesNotUndoADelete(int offset) {
        CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
        Host taker = replicas.hosts.getLast();
        run(replicas, replicas.hosts.getFirst(), "setbit " + offset + " 1", 1);
        run(replicas, taker, "setbit " + offset + " 1", 1);
        run(replicas, taker, "del", 2);

        replicas.pullAll();
        replicas.hosts.forEach(host -> host.peer.settleDuplicates());

        replicas.assertNothingIsLeft(Kind.STRING);
    }

    @Test
    void pagesThatComeAheadOfTheirHeaderAreNotSwept() {
        CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
        Host early = replicas.hosts.getLast();
        Delta write = Objects.requireNonNull(
                run(replicas, replicas.hosts.getFirst(), "setbit 900000 1", 1).delta());
        early.peer.apply(write.parts().toArray(Delta[]::new));
        early.write();

        for (int left = 5; left > 0; left--) {
            replicas.wallMillis += 100_000;
            replicas.sweep(early, 1_000);
        }
        replicas.rest();

        assertThat(replicas.agreed("getbit 900000")).containsExactly("1");
    }

    @Test
    void aHeaderThatComesAheadOfTheCopiedPagesShowsNoZeros() {
        CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
        Host late = replicas.hosts.getLast();
        replicas.run(late, "set " + "b".repeat(3_000));
        replicas.pullAll();
        run(replicas, replicas.hosts.getFirst(), "setbit 7 1", 1);
        Delta second = Objects.requireNonNull(
                run(replicas, replicas.hosts.getFirst(), "setbit 15 1", 2).delta());
        Peer.damageFree(() -> late.peer.replica.replicatedWrites().applyWhole(second, ""));

        for (String line : List.of("get", "setrange 2000 x", "append x", "expire 10")) {
            assertThatThrownBy(() -> replicas.run(late, line)).hasMessageContaining("on their way");
        }
        replicas.pullAll();
        assertThat(replicas.agreed("get")).containsExactly("cc" + "b".repeat(2_998));
    }

    @ParameterizedTest
    @CsvSource({"9, strlen", "90000, strlen", "9, setbit 1 0", "90000, setbit 90000 1"})
    void aStringThatHasLostDoesNotShowWhenTheWinnerIsDeleted(int offset, String onWinner) {
        TwoRegions regions = new TwoRegions();
        regions.run(regions.eu, "set old", "setbit " + offset + " 0");
        regions.rest();

        regions.run(regions.eu, "set new");
        regions.run(regions.us, "setbit 0 1");
        regions.run(regions.eu, onWinner, "del");
        regions.meet();

        assertThat(regions.agreed("exists")).containsExactly("0");
        regions.assertNothingIsLeft();
    }

    @ParameterizedTest
    @CsvSource({"strlen, 1", "setbit 90001 0, 1", "set x, 5"})
    void aDeleteInOneRegionSparesTheConcurrentBitOfTheOther(String start, int bits) {
        TwoRegions regions = new TwoRegions();
        regions.run(regions.eu, start);
        regions.meet();

        regions.run(regions.us, "setbit 90000 1");
        regions.run(regions.eu, "setbit 7 1", "del");
        regions.rest();

        assertThat(regions.agreed("bitcount")).containsExactly("" + bits);
    }

    @Test
    void aValueThatShowsBesideARemovalMarkSurvivesItsConversion() {
        TwoRegions regions = new TwoRegions();
        regions.us.put("k", "b");
        regions.run(regions.eu, "set newer", "del");
        regions.meet();

        regions.run(regions.eu, "setbit 7 1");
        regions.meet();

        assertThat(regions.agreed("get")).containsExactly("c");
    }

    @Test
    void aFeedDeliversAStringOnlyWithItsCopiedPagesAndAgainWithALatePage() {
        TwoRegions regions = new TwoRegions();
        regions.run(regions.eu, "set " + "b".repeat(2_000));
        regions.meet();
        FeedPosition[] position = {FeedPosition.BEGINNING};
        Supplier<List<String>> delivered = () -> {
            Requests.Changes request = new Requests.Changes(
                    new FeedFilter(FeedFilter.Mode.STATES, Bytes.EMPTY, false, true),
                    new TreeMap<>(Map.of(Peer.PARTITION, position[0])));
            Outcome<List<FeedPage>> read = FeedReads.read(
                    _ -> regions.us.replica, regions.us.engine, new Quarantine(), request, regions.wallMillis);
            FeedPage page = ((Outcome.Done<List<FeedPage>>) read).value().getFirst();
            position[0] = page.position();
            return page.changes().stream()
                    .flatMap(change -> Peer.texts(change.row()).stream().limit(1))
                    .map(text -> text.charAt(0) + text.substring(1_999))
                    .toList();
        };
        assertThat(delivered.get()).containsExactly("bb");

        regions.run(regions.eu, "setbit 7 1");
        regions.send(regions.eu, "setbit 15 1");
        assertThat(delivered.get()).isEmpty();
        regions.meet();
        assertThat(delivered.get()).containsExactly("cb");

        regions.run(regions.eu, "setbit 15999 1");
        regions.send(regions.eu, "setbit 7 0");
        assertThat(delivered.get()).containsExactly("bb");
        regions.meet();
        assertThat(delivered.get()).containsExactly("bc");
    }

    @ParameterizedTest
    @CsvSource({"9, persist, 1", "90000, persist, 1", "90000, expire 9000, 1", "9, expire 20, 0", "90000, expire 20, 0"
    })
    void aNewExpiryHoldsForAConcurrentChangeToo(int offset, String setter, int exists) {
        CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
        Host setting = replicas.hosts.getLast();
        replicas.run(setting, "setbit " + offset + " 1");
        replicas.run(setting, "expire " + (exists == 1 ? 100 : 9_000));
        replicas.pullAll();

        replicas.wallMillis += 100;
        run(replicas, setting, setter, 1);
        replicas.wallMillis += 100;
        run(replicas, replicas.hosts.getFirst(), "setbit 0 1", 2);
        replicas.pullAll();
        replicas.rest();

        assertThat(replicas.agreed("bitcount")).containsExactly("" + 2 * exists);
        if (exists == 0) {
            replicas.assertNothingIsLeft(Kind.STRING);
        }
    }

    private static Execution run(CommandedReplicas replicas, Host host, String line, int id) {
        return replicas.runUnheard(host, CommandedReplicas.commandOf(line), new CommandId(7, id));
    }
}
