package io.dotkv.redis.database;

import io.dotkv.kernel.Bytes;
import io.dotkv.redis.program.RunTerms;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a program is known to use. It may use more. Over one group every program is isolated.
 *
 * @param isSeparable whether its commands may stand alone if the keys are of several groups. Otherwise an available
 *     database takes the latches of all, and the strict database refuses it
 * @param writes false if it changes nothing
 * @param instantMillis the wall time of the transaction of which the program is a step; 0 if it stands alone
 * @param script the text or SHA-1 of a script; empty for a transaction of several steps. The changes of these programs
 *     become durable together, at the end. Null for a program whose steps each wait for their own changes
 */
public record Scope(
        List<Bytes> keys,
        boolean isSeparable,
        boolean writes,
        long instantMillis,
        @Nullable Bytes script) {

    /** Leaves out the names that no key can have, since there is nothing to isolate. */
    public Scope {
        for (Bytes name : keys) {
            if (!KeyNames.isValid(name)) {
                keys = keys.stream().filter(KeyNames::isValid).toList();
                break;
            }
        }
    }

    /** The scope of a program that stands alone. */
    public Scope(List<Bytes> keys, boolean isSeparable, boolean writes) {
        this(keys, isSeparable, writes, 0, null);
    }

    /** The same for a step of a transaction that takes place at this wall time. */
    public Scope at(long millis) {
        return new Scope(keys, isSeparable, writes, millis, script);
    }

    public Scope ofScript(Bytes name) {
        return new Scope(keys, isSeparable, writes, instantMillis, name);
    }

    RunTerms.CommitMode mode() {
        if (script == null) {
            return RunTerms.CommitMode.EACH_STEP;
        }
        return script.isEmpty() ? RunTerms.CommitMode.TRANSACTION : RunTerms.CommitMode.SCRIPT;
    }

    /** One key of each group, by the group's name. */
    public SortedMap<Bytes, Bytes> groups() {
        SortedMap<Bytes, Bytes> groups = new TreeMap<>();
        keys.forEach(key -> groups.putIfAbsent(KeySpace.groupOf(key), key));
        return groups;
    }
}
