package io.dotkv.kernel.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The law: commands, gets and reads see one value, and a put replaces it. */
class PlainValueTest {
    private static final Key KEY = Key.of("stock");
    private static final Actor ANN = new Actor(1, 1);
    private static final Actor BEN = new Actor(2, 1);

    private Row row = Row.EMPTY;
    private long millis;

    @Test
    void aDecrementChangesThePlainValueAndAPutReplacesIt() throws Exception {
        put("10");
        increment(ANN, -2, 0);
        increment(BEN, -1, 0);
        assertOneValue("7");
        assertThat(Content.of(row.leaves()).values()).containsExactly(Bytes.utf8("7"));
        assertThat(Content.of(row.leaves()).counter()).isEmpty();

        put("50");
        assertOneValue("50");
        increment(ANN, 1, 0);
        assertOneValue("51");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3, -64, 1L << 55, -(1L << 62), Long.MAX_VALUE, Long.MIN_VALUE})
    void anIncrementOfAnAbsentKeyIsItsPlainValue(long amount) throws Exception {
        increment(ANN, amount, 0);
        assertOneValue("" + amount);

        put("50");
        assertOneValue("50");
    }

    @Test
    void aKeyThatWasOnlyIncrementedIsACounterForReadsAndUpdates() throws Exception {
        add(BEN, 10);
        increment(ANN, 3, 0);
        add(ANN, 2);

        assertOneValue("15");
        assertThat(Content.of(row.leaves()).counter()).hasValue(15);
        assertThat(Content.of(row.leaves()).values()).isEmpty();
    }

    @Test
    void aCounterOfUpdatesStaysBesideThePlainValue() throws ImpossibleChangeException, MalformedException {
        put("10");
        add(ANN, 5);
        put("50");

        assertThat(plainValues()).containsExactly(Bytes.utf8("50"));
        assertThat(Content.of(row.leaves()).counter()).hasValue(5);
    }

    @Test
    void aPutSparesACounterThatBeganAfterAnIncrementHadExpired() throws Exception {
        increment(ANN, 3, 1);
        add(BEN, 5);
        put("text");

        assertThat(Content.of(row.leaves()).counter()).hasValue(5);
    }

    @Test
    void aPutWithAnOlderContextDoesNotCountTheIncrementsAgain() throws Exception {
        increment(ANN, 1_000, 0);
        DotSet read = VersionVector.of(row).dots();
        increment(ANN, 1, 0);

        VersionVector replaced = new VersionVector(PlainValue.replacedBy(read, row));
        join(MultiValueRegister.replaceCovered(
                KEY, next(BEN), HybridTime.ofMillis(++millis), Bytes.utf8("1001"), replaced));

        assertOneValue("1001");
    }

    @Test
    void aPutReplacesAnIncrementThatWasMadeManyBootsAfterTheValue() throws Exception {
        put("10");
        DotSet read = VersionVector.of(row).dots();
        int node = row.leaves().getFirst().dot().actor().node();
        increment(new Actor(node, 1_500), 1, 0);
        Row retired = row.fill(DotSet.allBelow(new Actor(node, 2_000)));

        assertThat(PlainValue.replacedBy(read, retired).containsAll(row.dots())).isTrue();
    }

    @Test
    void aRenewalKeepsTheEqualIncrementsOfTwoActors() throws Exception {
        increment(ANN, 1, 0);
        millis--;
        increment(BEN, 1, 0);

        Step renewal = new Step(new Place(List.of(), DataType.REGISTER), new TypeChange.Renew(true));
        edit(ANN, edit -> edit.apply(renewal, 9_000));

        assertOneValue("2");
        assertThat(row.leaves()).allMatch(leaf -> leaf.expiresMillis() == 9_000);
    }

    @Test
    void decimalAndWholeIncrementsAreOneRegisterThatIsRenewedAndReplaced() throws Exception {
        increment(ANN, 2, 0);
        addDecimal(ANN, "0.25", "2.25");
        millis--;
        addDecimal(BEN, "0.25", "2.5");
        edit(ANN, edit -> edit.apply(new Step(Place.PLAIN, new TypeChange.Renew(true)), 9_000));

        assertOneValue("2.5");
        assertThat(Content.of(row.leaves()).types()).containsExactly(DataType.REGISTER);
        put("5e1");
        addDecimal(BEN, "0.5", "50.5");
        assertOneValue("50.5");
        edit(ANN, edit -> edit.apply(new Step(Place.PLAIN, new TypeChange.Clear()), 0));
        assertThat(row.leaves()).isEmpty();
    }

    @Test
    void aDecimalIncrementDoesNotUncoverAHiddenOne() throws Exception {
        put("1.5");
        increment(BEN, 7, 0);
        assertOneValue("1.5");

        addDecimal(ANN, "1", "2.5");
        assertOneValue("2.5");
    }

    @Test
    void theDecimalIncrementsOfAFieldAreItsRegister() throws Exception {
        Element half = Element.field(Bytes.utf8("f"), Bytes.utf8("0.5"));
        edit(ANN, edit -> edit.addDecimal(new Edit.AddDecimal(half, new BigDecimal("0.5")), 0));
        assertThat(Content.of(row.leaves()).fields().firstEntry().getValue().lastWrite())
                .hasValue(half.value());

        Step put = new Step(new Place(List.of(half.name()), DataType.LAST_WRITE), new TypeChange.Put(Bytes.utf8("7")));
        edit(BEN, edit -> edit.apply(put, 0));
        assertThat(ElementLeaves.element(Kind.HASH, row.leaves()).value()).isEqualTo(Bytes.utf8("7"));
    }

    private void addDecimal(Actor actor, String amount, String result) throws ImpossibleChangeException {
        edit(actor, edit -> edit.addDecimalToString(new BigDecimal(amount), Bytes.utf8(result), 0));
    }

    private void assertOneValue(String value) {
        assertThat(ElementLeaves.string(row.leaves())).isEqualTo(Bytes.utf8(value));
        assertThat(plainValues()).containsExactly(Bytes.utf8(value));
    }

    private List<Bytes> plainValues() {
        return PlainValue.summed(row.leaves()).stream()
                .filter(leaf -> leaf.path().isEmpty())
                .map(Leaf::payload)
                .toList();
    }

    private void put(String value) {
        join(MultiValueRegister.replaceSeen(KEY, next(ANN), HybridTime.ofMillis(++millis), Bytes.utf8(value), row));
    }

    private void increment(Actor actor, long amount, long expiresMillis) throws ImpossibleChangeException {
        edit(actor, edit -> edit.addToString(amount, Bytes.utf8("" + amount), expiresMillis));
    }

    private void add(Actor actor, long amount) throws ImpossibleChangeException {
        Step step = new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(amount));
        edit(actor, edit -> edit.apply(step, 0));
    }

    private void edit(Actor actor, Consumer<RowEdit> change) throws ImpossibleChangeException {
        RowEdit edit = new RowEdit();
        change.accept(edit);
        millis++;
        join(edit.draft(KEY, row, next(actor), HybridTime.ofMillis(millis), millis)
                .delta(DotSet.EMPTY));
    }

    private Dot next(Actor actor) {
        return new Dot(actor, row.context().highest(actor) + 1);
    }

    private void join(Delta delta) {
        row = row.join(new Row(delta.leaves(), delta.context()));
    }
}
