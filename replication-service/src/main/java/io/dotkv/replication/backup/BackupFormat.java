package io.dotkv.replication.backup;

import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import java.util.List;
import java.util.Objects;

/**
 * The versions of the backup format, and the lowest version that can hold given rows. DotKV refuses a backup whose
 * version it does not know.
 */
public final class BackupFormat {
    /** The lowest format, which every node can restore. */
    public static final int COLLECTIONS = 2;

    /** Adds further databases, streams, functions, float increments, and strict hashes whose fields expire. */
    public static final int REDIS_FAMILIES = 3;

    /** Adds strings that are stored in pieces, called pages. */
    public static final int PAGED_STRINGS = 4;

    /** Adds strings of more than 16 MiB, pages of 32 KiB instead of 1 KiB, and long members of sorted sets. */
    public static final int LONG_VALUES = 5;

    private BackupFormat() {}

    static int of(List<KeyedRow> rows) {
        if (rows.stream().flatMap(saved -> saved.row().leaves().stream()).anyMatch(BackupFormat::isOfLongValue)) {
            return LONG_VALUES;
        }
        if (rows.stream().flatMap(saved -> saved.row().leaves().stream()).anyMatch(PageLeaves::isOfPages)) {
            return PAGED_STRINGS;
        }
        return rows.stream().anyMatch(BackupFormat::needsRedisFamilies) ? REDIS_FAMILIES : COLLECTIONS;
    }

    private static boolean isOfLongValue(Leaf leaf) {
        return PageLeaves.isOfWidePages(leaf)
                || PageLeaves.isBeyondWhole(leaf)
                || (ElementLeaves.kindOf(leaf) == Kind.SORTED_SET
                        && ElementLeaves.nameOf(leaf).length() > Element.MAX_SORTED_NAME_BYTES);
    }

    private static boolean needsRedisFamilies(KeyedRow saved) {
        if (SavedRows.isGroup(saved.key())) {
            return needsRedisFamiliesGroup(saved);
        }
        return DatabaseKeys.databaseOf(Objects.requireNonNullElse(ElementRows.ownerOf(saved.key()), saved.key())) != 0
                || saved.row().leaves().stream()
                        .anyMatch(leaf -> ElementLeaves.kindOf(leaf) == Kind.STREAM
                                || LargeCollections.headOf(leaf) == Kind.STREAM
                                || ElementLeaves.isDecimal(leaf.path()));
    }

    private static boolean needsRedisFamiliesGroup(KeyedRow saved) {
        boolean isCatalog = saved.key().equals(FunctionCatalog.ROW);
        try {
            return (isCatalog || saved.key().bytes().startsWith(KeySpace.KEYS.prefix()))
                    && Proposal.newest(List.of(saved.row())).stream()
                            .flatMap(newest -> newest.group().entries().values().stream())
                            .anyMatch(entry -> isCatalog || MemoryValue.hasStreamOrFieldExpiry(entry.value()));
        } catch (MalformedException _) {
            // A restore refuses a malformed row in any format, so the row needs no higher format.
            return false;
        }
    }
}
