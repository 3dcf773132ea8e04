package io.dotkv.kernel.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Makes leaves of each kind by the product's own writers, and checks what {@link LeafKind} takes them for. */
class LeafKindTest {
    private static final Dot FIRST = new Dot(new Actor(1, 1), 1);
    private static final Dot LATER = new Dot(new Actor(2, 1), 1);
    private static final HybridTime TIME = HybridTime.ofMillis(1000);
    private static final DotSet CLOCK = DotSet.of(FIRST);
    private static final Bytes ONE = Bytes.utf8("1");
    private static final Bytes LIKE_A_CANCEL = Bytes.wrap(new byte[] {127, 0, 0, 1});

    /** Names that end like the path of a counter or a decimal, with lengths that take one and two bytes. */
    private static final List<Bytes> NAMES = List.of(filled(1, 3), filled(3, 16), filled(8, 8), filled(300, 3));

    @Test
    void eachWriterMakesTheKindThatItIsFor() {
        for (LeafKind kind : LeafKind.values()) {
            assertThat(leavesOf(kind)).as("%s", kind).isNotEmpty().allMatch(leaf -> LeafKind.of(leaf) == kind);
        }
    }

    @Test
    void onlySharesAndCancelsHaveThePathOfACounter() {
        for (LeafKind kind : LeafKind.values()) {
            boolean isOfCounter = kind == LeafKind.SHARE || kind.isCancel();
            assertThat(leavesOf(kind)).as("%s", kind).allMatch(leaf -> Addition.isCounter(leaf.path()) == isOfCounter);
        }
    }

    @Test
    void aPathThatIsCutOffIsOfNoCounter() {
        assertThat(List.of("0803", "080503", "088003", "08ffffffffff03", "09016103ff"))
                .noneMatch(path -> LeafKind.isCounter(HexFormat.of().parseHex(path)));
    }

    @Test
    void cancelsKeepTheirStoredBytes() {
        Leaf share = written(edit -> edit.addToString(5, ONE, 0));
        assertThat(HexFormat.of().formatHex(reset(share).payload().array())).isEqualTo("7f00000101010000010501");
        assertThat(HexFormat.of().formatHex(surplus(share).payload().array())).isEqualTo("7f0001010101000001018000");
    }

    private static List<Leaf> leavesOf(LeafKind kind) {
        return switch (kind) {
            case VALUE -> values();
            case SHARE -> shares();
            case SURPLUS_CANCEL -> shares().stream().map(LeafKindTest::surplus).toList();
            case RESET_CANCEL -> shares().stream().map(LeafKindTest::reset).toList();
            case EXPIRY_MARK -> List.of(written(edit -> edit.expiryMark(5000)));
            case END_MARK -> List.of(written(edit -> edit.endMark(CLOCK, 5000)));
            case REMOVAL_MARK ->
                values().stream().map(value -> Marks.removalOf(value, LATER, 1)).toList();
            case HEAD ->
                ElementRows.kinds().stream()
                        .map(headed -> written(edit -> edit.head(headed, CLOCK, 0)))
                        .toList();
            case CLEAR_MARK -> List.of(written(edit -> edit.clearMark(CLOCK)));
            case DEADLINE -> List.of(written(edit -> edit.deadline(5000)));
            case SWEPT_MARK -> List.of(written(edit -> edit.sweptMark(CLOCK)));
            case HEADER ->
                List.of(
                        written(edit -> pages().writeInline(edit, 0)),
                        written(edit -> pages().writeToRows(edit, 0, FIRST, _ -> new RowEdit())));
            case PAGE -> List.of(written(edit -> pages().writeToRows(new RowEdit(), 0, FIRST, _ -> edit)));
        };
    }

    private static List<Leaf> values() {
        List<Leaf> values = new ArrayList<>();
        values.add(written(edit -> edit.putString(LIKE_A_CANCEL, true, 0)));
        for (Bytes name : NAMES) {
            values.add(written(edit -> edit.put(Kind.SET, Element.member(name), 0)));
            values.add(written(edit -> edit.put(Kind.HASH, Element.field(name, LIKE_A_CANCEL), 0)));
            values.add(written(edit -> edit.put(Kind.SORTED_SET, Element.scored(name, 1), 0)));
            values.add(written(edit -> edit.put(Kind.LIST, new Element(name, ONE, ONE), 0)));
            values.add(written(edit -> edit.put(Kind.STREAM, new Element(name, ONE, ONE), 0)));
            values.add(updated(List.of(name), DataType.REGISTER, new TypeChange.Put(LIKE_A_CANCEL)));
            values.add(updated(List.of(name), DataType.ENABLE_WINS_FLAG, new TypeChange.Switch(true)));
            values.add(updated(List.of(name, name), DataType.ADD_WINS_SET, new TypeChange.Add(name)));
            values.add(updated(List.of(), DataType.REMOVE_WINS_SET, new TypeChange.Remove(name)));
        }
        return values;
    }

    private static List<Leaf> shares() {
        List<Leaf> shares = new ArrayList<>();
        shares.add(written(edit -> edit.addToString(1, ONE, 0)));
        shares.add(written(edit -> edit.addDecimalToString(BigDecimal.ONE, ONE, 0)));
        // The share of two additions has a span, whose first byte is also that of a cancel.
        shares.add(written(edit -> {
            edit.addToString(1, ONE, 0);
            edit.addToString(1, ONE, 0);
        }));
        for (Bytes name : NAMES) {
            Element field = Element.field(name, ONE);
            Element member = Element.scored(name, 1);
            shares.add(written(edit -> edit.add(Kind.HASH, new Edit.Add(field, BigDecimal.ONE), 0)));
            shares.add(written(edit -> edit.addDecimal(new Edit.AddDecimal(field, BigDecimal.ONE), 0)));
            shares.add(written(edit -> edit.add(Kind.SORTED_SET, new Edit.Add(member, BigDecimal.ONE), 0)));
            shares.add(updated(List.of(name, name), DataType.COUNTER, new TypeChange.Increase(-64)));
        }
        return shares;
    }

    private static Leaf reset(Leaf share) {
        return Cancels.resetOf(share, LATER, 1);
    }

    private static Leaf surplus(Leaf share) {
        Cancels.Surplus twice = new Cancels.Surplus(share.path(), share.dot(), BigDecimal.ONE);
        return Cancels.with(List.of(share), List.of(twice), LATER).getLast();
    }

    private static PageChange pages() {
        return PageChange.ofNew(ONE, new WriteStamp(TIME, FIRST.actor()));
    }

    private static Leaf updated(List<Bytes> fields, DataType type, TypeChange change) {
        return written(edit -> edit.apply(new Step(new Place(fields, type), change), 0));
    }

    /** The one leaf that a change leaves in an empty row. */
    private static Leaf written(Consumer<RowEdit> change) {
        RowEdit edit = new RowEdit();
        change.accept(edit);
        try {
            List<Leaf> leaves =
                    edit.draft(Key.of("key"), Row.EMPTY, FIRST, TIME, 1000).leaves();
            assertThat(leaves).hasSize(1);
            return leaves.getFirst();
        } catch (ImpossibleChangeException e) {
            throw new AssertionError(e);
        }
    }

    private static Bytes filled(int length, int value) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return Bytes.wrap(bytes);
    }
}
