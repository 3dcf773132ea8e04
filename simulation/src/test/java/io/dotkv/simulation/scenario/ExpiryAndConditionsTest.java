package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageUse;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Values that expire, and puts with conditions. The clusters are not closed: their invariants would take an expired
 * value for a lost one.
 */
@Tag("simulation")
class ExpiryAndConditionsTest {
    private final SimulatedCluster c = SimulatedCluster.of(3);
    private final ScriptedNode n1 = c.node("n1");
    private int writes;

    private long in(int seconds) {
        return n1.machine().clock().wallMillis() + 1000L * seconds;
    }

    private Result<AppliedWrite> write(ScriptedNode node, String key, Mutation<ContextToken> mutation, String id) {
        return c.await(node.replication()
                .write(new Operation.Write(Key.of(key), mutation, Consistency.QUORUM, id, node.deadlineNanos())));
    }

    private void write(String key, Mutation<ContextToken> mutation) {
        assertThat(write(n1, key, mutation, "w" + writes++)).isInstanceOf(Result.Done.class);
    }

    private static Mutation<ContextToken> put(long expiresMillis) {
        return new Mutation.Replace<>(
                Optional.of(Bytes.utf8("v")), Optional.empty(), expiresMillis, Mutation.Expected.ANYTHING);
    }

    private void update(DataType type, TypeChange change, long expiresMillis) {
        write(
                "k",
                new Mutation.Typed<>(new Update(List.of(new Step(new Place(List.of(), type), change)), expiresMillis)));
    }

    private Content read(ScriptedNode node, Consistency level) {
        return c.await(node.replication().content(new Operation.Read(Key.of("k"), level, node.deadlineNanos())))
                .orElseThrow()
                .content();
    }

    @Test
    void anIsolatedReplicaHidesAValueOnTimeAndNothingIsLeftOfItLater() {
        write("k", put(in(30)));
        c.pass(SECOND);
        c.cut("n3", "n1", "n2");
        c.pass(28 * SECOND);
        assertThat(read(c.node("n3"), Consistency.ONE).values()).hasSize(1);
        c.pass(SECOND);
        assertThat(read(c.node("n3"), Consistency.ONE).values()).isEmpty();
        c.heal();
        c.pass(60 * SECOND);
        for (ScriptedNode node : c.nodes()) {
            assertThat(node.rows(Bytes.EMPTY)).isEmpty();
        }
    }

    @Test
    void whatAnExpiredValueHasReplacedDoesNotComeBack() {
        write("k", put(0));
        c.pass(SECOND);
        c.node("n3").kill();
        write("k", put(in(1)));
        c.pass(60 * SECOND);
        assertThat(n1.rows(Bytes.EMPTY)).isEmpty();
        c.node("n3").start();
        c.pass(30 * SECOND);
        assertThat(c.node("n3").rows(Bytes.EMPTY)).isEmpty();
    }

    @Test
    void oneClockThatIsFarAheadRemovesNothing() {
        write("k", put(in(300)));
        c.node("n3").machine().clock().jump(3_600_000);
        c.pass(120 * SECOND);
        assertThat(read(n1, Consistency.ALL).values()).hasSize(1);
    }

    @Test
    void aClockThatIsFiveSecondsBehindShowsTheValueUntilItsOwnTime() {
        write("k", put(in(30)));
        c.node("n3").machine().clock().jump(-5_000);
        c.pass(34 * SECOND);
        assertThat(read(n1, Consistency.ALL).values()).isEmpty();
        assertThat(read(c.node("n3"), Consistency.ALL).values()).hasSize(1);
    }

    @Test
    void elementsAndSharesExpireAloneAndARenewalKeepsWhatIsLeft() {
        update(DataType.ADD_WINS_SET, new TypeChange.Add(Bytes.utf8("short")), in(1));
        update(DataType.ADD_WINS_SET, new TypeChange.Add(Bytes.utf8("long")), in(20));
        update(DataType.COUNTER, new TypeChange.Increase(5), in(1));
        c.pass(2 * SECOND);
        update(DataType.COUNTER, new TypeChange.Increase(1), in(1));
        assertThat(read(n1, Consistency.QUORUM).counter()).hasValue(1);
        assertThat(write(n1, "k", new Mutation.Typed<>(Update.renewal(0)), "refused"))
                .isInstanceOf(Result.NotApplied.class);
        c.pass(2 * SECOND);
        write("k", new Mutation.Typed<>(Update.renewal(0)));
        c.pass(60 * SECOND);
        assertThat(read(n1, Consistency.ALL).addWinsSet()).containsExactly(Bytes.utf8("long"));
        assertThat(n1.row("k").leaves()).hasSize(1);
    }

    /** A session begins every ten seconds and lasts half an hour. */
    @Test
    void aSessionStoreKeepsItsSize() {
        LongSummaryStatistics bytes = new LongSummaryStatistics();
        for (int session = 0; session < 360 * Integer.getInteger("dotkv.expiry.hours", 2); session++) {
            write(String.format(Locale.ROOT, "session:%08d", session), put(in(1800)));
            c.pass(10 * SECOND);
            if (session >= 360 && session % 120 == 0) {
                assertThat(n1.rows(Bytes.EMPTY)).hasSizeBetween(179, 184);
                bytes.accept(((Outcome.Done<StorageUse>)
                                c.await(n1.machine().storage().call(new Requests.Usage())))
                        .value().partitions().values().stream()
                                .mapToLong(StorageUse.Partition::bytes)
                                .sum());
            }
        }
        System.out.println("Bytes of a session store: " + bytes);
        assertThat(bytes.getMax()).isLessThan(bytes.getMin() * 13 / 10);
    }

    @Test
    void aConditionSeesWhatItsCoordinatorHasMissedAndARetryDoesNotFailOnItsOwnValue() {
        Mutation<ContextToken> ifAbsent = new Mutation.Replace<>(
                Optional.of(Bytes.utf8("v")), Optional.empty(), 0, new Mutation.Expected(true, false, false));
        c.cut("n1", "n3");
        assertThat(write(n1, "k", ifAbsent, "first")).isInstanceOf(Result.Done.class);
        assertThat(c.node("n3").rows(Bytes.EMPTY)).isEmpty();
        assertThat(write(c.node("n3"), "k", ifAbsent, "second"))
                .extracting("failure.reason")
                .isEqualTo(Failure.Reason.CONDITION_FAILED);
        assertThat(write(c.node("n2"), "k", ifAbsent, "first")).isInstanceOf(Result.Done.class);
    }

    @Test
    void largeValuesAreRemovedInSmallPortionsAndNoneIsSkipped() {
        Mutation<ContextToken> put = new Mutation.Replace<>(
                Optional.of(Bytes.wrap(new byte[1 << 20])), Optional.empty(), in(5), Mutation.Expected.ANYTHING);
        IntStream.range(0, 24).forEach(key -> write("k" + key, put));
        c.pass(60 * SECOND);
        assertThat(n1.rows(Bytes.EMPTY)).isEmpty();
    }

    @Test
    void theFastClockOfAPeerDoesNotRestartACounter() {
        long at = in(20);
        update(DataType.COUNTER, new TypeChange.Increase(5), at);
        c.node("n2").machine().clock().jump(30_000);
        write(c.node("n2"), "k", put(0), "ahead");
        c.pass(SECOND);
        update(DataType.COUNTER, new TypeChange.Increase(1), at);
        assertThat(read(n1, Consistency.QUORUM).counter()).hasValue(6);
    }
}
