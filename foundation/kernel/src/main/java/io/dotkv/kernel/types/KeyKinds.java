package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** What a listing of Redis keys needs of a row. Storages that count and coordinators that list use the same rule. */
public final class KeyKinds {
    private static final Set<Kind> STRING = Set.of(Kind.STRING);

    private KeyKinds() {}

    /** The Redis types of a stored key at a time. There are none if Redis commands cannot use its name. */
    public static Set<Kind> of(Key stored, Row row, long wallMillis) {
        Bytes name = DatabaseKeys.nameOf(stored);
        if (name.isEmpty() || name.length() > Key.MAX_STRICT_BYTES || name.startsWith(Key.RESERVED)) {
            return Set.of();
        }
        List<Leaf> live = row.liveAt(wallMillis).leaves();
        if (live.size() == 1 && isString(live.getFirst())) {
            return STRING;
        }
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        if (live.stream().anyMatch(KeyKinds::isString)) {
            kinds.add(Kind.STRING);
        }
        for (DataType type : Content.typesIn(live)) {
            Kind kind = ElementLeaves.kindOf(type);
            if (kind != null) {
                kinds.add(kind);
            }
        }
        return kinds;
    }

    /** Whether a key exists for some clocks, but commands have let it expire by this time. */
    public static boolean expiresBy(Key stored, Row row, long wallMillis) {
        for (Leaf leaf : row.leaves()) {
            if (leaf.isExpiredAt(wallMillis) && !leaf.role().isOwn()) {
                return of(stored, row, wallMillis).isEmpty()
                        && !of(stored, row, 0).isEmpty();
            }
        }
        return false;
    }

    private static boolean isString(Leaf leaf) {
        return leaf.path().isEmpty() || PageLeaves.isHeader(leaf);
    }

    /** A row with empty values. It has the same types, also after a join, but must never be stored. */
    public static Row withoutValues(Row row) {
        Leaf[] leaves = new Leaf[row.leaves().size()];
        for (int index = 0; index < leaves.length; index++) {
            Leaf leaf = row.leaves().get(index);
            leaves[index] = LeafKind.of(leaf) == LeafKind.VALUE ? leaf.holding(Bytes.EMPTY) : leaf;
        }
        return new Row(List.of(leaves), row.context());
    }
}
