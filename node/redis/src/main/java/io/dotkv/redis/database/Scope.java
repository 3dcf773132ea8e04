package io.dotkv.redis.database;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys that a program is known to use, and how it runs. The program may use more keys. A <i>group</i> is the keys
 * that share a hash tag, and a program whose keys are in one group is isolated.
 *
 * @param isSeparable whether the program's commands may run independently if the keys are in several groups, as those
 *     of {@code MSET} may. Otherwise an available database acquires the latches of all groups, and the strict database
 *     refuses the program
 * @param writes false if the program changes nothing
 * @param instantMillis the wall time at which the commands take place, if the program is a part of something larger,
 *     such as a transaction without isolation. All parts get the same time, so that no key expires between them. 0 if
 *     no time is given
 * @param script the text or SHA-1 of a script, or the name of a function; empty for any other program
 */
public record Scope(
        List<Bytes> keys, boolean isSeparable, boolean writes, long instantMillis, Form form, Bytes script) {
    public enum Form {
        COMMAND,
        /**
         * A transaction of commands on single keys. After {@code WATCH} it counts as a {@code COMMAND}, which shares no
         * run: if that run were undone, the transaction's own writes would have ended the watch.
         */
        PLAIN_TRANSACTION,
        TRANSACTION,
        SCRIPT,
        /** A command on two databases. It names keys in their {@linkplain DatabaseKeys stored} form. */
        TWO_DATABASES
    }

    /** Leaves out invalid key names, since no key with such a name exists that would have to be isolated. */
    public Scope {
        for (Bytes name : keys) {
            if (!KeyNames.isValid(name) && form != Form.TWO_DATABASES) {
                keys = keys.stream().filter(KeyNames::isValid).toList();
                break;
            }
        }
    }

    /** The scope of a program that is not a script or part of a transaction. */
    public Scope(List<Bytes> keys, boolean isSeparable, boolean writes) {
        this(keys, isSeparable, writes, 0, Form.COMMAND, Bytes.EMPTY);
    }

    /** This scope for a step of a transaction that takes place at this wall time. */
    public Scope at(long millis) {
        return new Scope(keys, isSeparable, writes, millis, form, script);
    }

    public Scope ofScript(Bytes name) {
        return new Scope(keys, isSeparable, writes, instantMillis, Form.SCRIPT, name);
    }

    public Scope ofTransaction(boolean isPlain) {
        return new Scope(
                keys,
                isSeparable,
                writes,
                instantMillis,
                isPlain ? Form.PLAIN_TRANSACTION : Form.TRANSACTION,
                Bytes.EMPTY);
    }

    /** This scope with only as many keys as a program latches ahead. It latches the others when it uses them. */
    public Scope latchable() {
        int most = ProgramPath.MAX_LATCHED_GROUPS;
        return keys.size() <= most || groups().size() <= most
                ? this
                : new Scope(keys.subList(0, most), isSeparable, writes, instantMillis, form, script);
    }

    /** One key of each group, by the group's name. */
    public SortedMap<Bytes, Bytes> groups() {
        SortedMap<Bytes, Bytes> groups = new TreeMap<>();
        keys.forEach(key -> groups.putIfAbsent(groupOf(key), key));
        return groups;
    }

    /** The group of a name or a stored key. Equal tags of two databases are different groups. */
    static Bytes groupOf(Bytes key) {
        return DatabaseKeys.stored(DatabaseKeys.databaseOf(key), KeySpace.groupOf(DatabaseKeys.nameOf(key)));
    }
}
