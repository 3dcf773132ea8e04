package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.PlainValue;
import io.dotkv.kernel.types.StringAssembly;
import io.dotkv.replication.api.Portion;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The plain values of a key, without its data types. Equal values that were written concurrently are shown as one, the
 * newest of them: a person cannot tell them apart, and has nothing to merge. Its context covers all of them. Its
 * context covers nothing of the other types that live there, so that a put with it does not take them away.
 *
 * @param values newest first
 * @param types what lives beside them
 * @param leftOut values that are not given; the context does not cover them either, so that a put with it leaves them
 * @param leaves all leaves of the row, ascending
 */
public record PlainView(
        List<Leaf> values, List<DataType> types, DotSet context, List<Leaf> leftOut, List<Leaf> leaves) {
    public static PlainView of(Row exported) {
        List<Leaf> all = exported.newestFirst();
        if (isPlain(all)) {
            return new PlainView(distinct(all), List.of(), exported.context(), List.of(), exported.leaves());
        }
        if (all.stream().anyMatch(PageLeaves::isHeader)) {
            Row assembled = StringAssembly.ofInline(exported);
            return assembled.leaves().stream().anyMatch(PageLeaves::isHeader) ? withoutValues(exported) : of(assembled);
        }
        List<Leaf> shown = PlainValue.summed(all);
        boolean hasPlainLeaf = PlainValue.isRegister(all);
        return new PlainView(
                distinct(shown.stream().filter(leaf -> leaf.path().isEmpty()).toList()),
                Content.typesIn(hasPlainLeaf ? shown : all),
                new VersionVector(exported.context())
                        .sparingTypes(exported.leaves())
                        .dots(),
                List.of(),
                exported.leaves());
    }

    /** A string whose pages were not read is left out, and so are its siblings, which could pass for the newest. */
    private static PlainView withoutValues(Row exported) {
        List<Leaf> values = exported.newestFirst().stream()
                .filter(leaf -> leaf.path().isEmpty() || PageLeaves.isHeader(leaf))
                .toList();
        return new PlainView(
                List.of(),
                Content.typesIn(exported.leaves()),
                exported.context().sparing(exported.dots()),
                values,
                exported.leaves());
    }

    /** As much of it as an answer may have. */
    public PlainView within(Portion portion) {
        Portion.Split split = portion.of(values);
        if (split.leftOut().isEmpty() || !portion.mayOmit()) {
            return this;
        }
        DotSet spared = DotSet.EMPTY;
        for (Leaf leaf : split.leftOut()) {
            spared = spared.with(leaf.dot());
        }
        return new PlainView(split.given(), types, context.sparing(spared, leaves), split.leftOut(), leaves);
    }

    /** The dots of the values that are not given, in their order. */
    public List<Dot> dotsLeftOut() {
        return leftOut.isEmpty() ? List.of() : leftOut.stream().map(Leaf::dot).toList();
    }

    private static List<Leaf> distinct(List<Leaf> newestFirst) {
        if (newestFirst.size() < 2) {
            return newestFirst;
        }
        Set<Bytes> values = new HashSet<>();
        return newestFirst.stream().filter(leaf -> values.add(leaf.payload())).toList();
    }

    private static boolean isPlain(List<Leaf> leaves) {
        for (Leaf leaf : leaves) {
            if (!leaf.path().isEmpty()) {
                return false;
            }
        }
        return true;
    }
}
