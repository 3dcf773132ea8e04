package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.Access.Role;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A linearizable operation on strict keys, on a sequence of unique numbers, or on the <i>catalog</i>: the libraries of
 * Lua functions that Redis clients have loaded with {@code FUNCTION LOAD}.
 */
public sealed interface StrictOperation<R> extends Operation<R> {

    /** A strict key, with its value if it has one. */
    record Entry(Bytes key, Optional<Group.Entry> value) {}

    record Get(Bytes key, long deadlineNanos) implements StrictOperation<Entry> {

        @Override
        public List<Access> access() {
            return List.of(Role.READ.on(key));
        }
    }

    /**
     * Applies a transaction to keys of one group. A group is all keys with the same hash tag, or one key without a tag.
     * The tag is the part in braces: the keys <code>{u1}:name</code> and <code>{u1}:mail</code> are in one group.
     *
     * @param shown the keys whose present values the result has, unless changes were applied
     * @param requestId makes a retry the same transaction; empty for none
     * @param asksStamps whether the verdict returns the {@linkplain #stampsOf stamp} of each key in the conditions. It
     *     is only for transactions without changes
     */
    record Transact(
            Transaction transaction, List<Bytes> shown, String requestId, boolean asksStamps, long deadlineNanos)
            implements StrictOperation<Verdict> {

        public Transact(Transaction transaction, List<Bytes> shown, String requestId, long deadlineNanos) {
            this(transaction, shown, requestId, false, deadlineNanos);
        }

        /** Reads a stamp for each key: a number that differs after each change, even if the key is absent again. */
        public static Transact stampsOf(List<Bytes> keys, long deadlineNanos) {
            List<Transaction.Condition> named = keys.stream()
                    .<Transaction.Condition>map(Transaction.Exists::new)
                    .toList();
            return new Transact(new Transaction(named, List.of()), List.of(), "", true, deadlineNanos);
        }

        /** One access for each key. A condition or an increment reveals the value in part, so it counts as a read. */
        @Override
        public List<Access> access() {
            Map<Bytes, Role> roles = new LinkedHashMap<>();
            shown.forEach(key -> roles.put(key, Role.READ));
            transaction.conditions().forEach(condition -> roles.put(condition.key(), Role.READ));
            for (Transaction.Change change : transaction.changes()) {
                boolean reveals = change instanceof Transaction.Increment
                        || roles.getOrDefault(change.key(), Role.WRITE) != Role.WRITE;
                roles.put(change.key(), reveals ? Role.READ_WRITE : Role.WRITE);
            }
            return roles.entrySet().stream()
                    .map(each -> each.getValue().on(each.getKey()))
                    .toList();
        }

        /** The groups of the keys. The transaction is refused unless there is exactly one group. */
        public List<Bytes> groups() {
            Set<Bytes> groups = LinkedHashSet.newLinkedHashSet(1);
            shown.forEach(key -> groups.add(KeySpace.groupOf(key)));
            transaction.conditions().forEach(condition -> groups.add(KeySpace.groupOf(condition.key())));
            transaction.changes().forEach(change -> groups.add(KeySpace.groupOf(change.key())));
            return List.copyOf(groups);
        }
    }

    /**
     * What a transaction has done.
     *
     * @param version the new version of the keys that the transaction has changed; 0 if it has changed none
     * @param numbers the sums of its increments, or the stamps that it has asked for
     * @param current the present values of the {@code shown} keys, if the transaction has changed no key
     */
    record Verdict(Receipt.Status status, long version, List<Long> numbers, List<Entry> current) {}

    /**
     * Reads a page of the keys with a prefix, from at most {@code groups} groups.
     *
     * @param token the token that the previous page has returned; empty for the first
     * @param after the name of the group after which a first page begins; empty for the start
     */
    record ScanGroups(Bytes prefix, String token, Bytes after, int groups, long deadlineNanos)
            implements StrictOperation<Page> {

        public ScanGroups(Bytes prefix, String token, int groups, long deadlineNanos) {
            this(prefix, token, Bytes.EMPTY, groups, deadlineNanos);
        }

        @Override
        public List<Access> access() {
            return List.of(Role.READ.on(prefix));
        }
    }

    /**
     * One page of keys. It can be empty although more keys follow.
     *
     * @param next the token of the next page; empty after the last
     */
    record Page(Map<Bytes, Group.Entry> entries, Optional<String> next) {}

    /**
     * Takes {@code count} consecutive numbers of a sequence, which nobody else gets.
     *
     * @param cache how many numbers the node reserves at once, to answer later requests from memory. With 0, no
     *     reserved numbers are used, so the result is higher than all numbers that any node has returned before
     * @param after a number of this sequence that the result must exceed. Reserved numbers up to it are not used
     */
    record Next(Bytes name, int count, int cache, long after, long deadlineNanos) implements StrictOperation<Block> {

        @Override
        public List<Access> access() {
            return List.of(Role.WRITE.on(name));
        }
    }

    /** Consecutive numbers, both ends included. */
    record Block(long first, long last) {}

    /**
     * Reads the encoded {@link FunctionCatalog}.
     *
     * @param role the role with which the caller runs scripts
     * @param isLocal whether, with regions, the newest proposal in this node's region is enough. That proposal can be
     *     outdated, or can belong to a change with an unknown outcome and never be chosen
     */
    record ReadFunctions(Role role, boolean isLocal, long deadlineNanos) implements StrictOperation<Entry> {

        /** A linearizable read. */
        public ReadFunctions(Role role, long deadlineNanos) {
            this(role, false, deadlineNanos);
        }

        @Override
        public List<Access> access() {
            return List.of(role.anywhere());
        }
    }

    /**
     * Replaces the catalog if its version is still {@code version}, which is 0 while there are no libraries. The result
     * says whether it was replaced.
     */
    record WriteFunctions(FunctionCatalog catalog, long version, long deadlineNanos)
            implements StrictOperation<Boolean> {
        @Override
        public List<Access> access() {
            return List.of(Role.ADMIN.anywhere());
        }
    }
}
