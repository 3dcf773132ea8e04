package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.FewKeys;
import java.util.List;

/**
 * Lists the keys of several small databases in one round trip. It is only a short cut: the value leaves out each
 * database whose keys cannot be told in that way, and the caller then has to scan it.
 *
 * @param databases may include {@link FewKeys#STRICT}
 */
public record ListFewKeys(List<Integer> databases, Consistency level, long deadlineNanos)
        implements Operation<FewKeys> {

    /** Strict keys share the grants of database 0. */
    @Override
    public List<Access> access() {
        return databases.stream()
                .map(database -> Access.Role.READ.on(database == FewKeys.STRICT ? 0 : database, Bytes.EMPTY))
                .toList();
    }
}
