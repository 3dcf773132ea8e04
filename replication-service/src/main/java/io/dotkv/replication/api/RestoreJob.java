package io.dotkv.replication.api;

import com.google.common.hash.Hashing;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A restore of one backup.
 *
 * @param prefix selects the keys
 * @param target replaces the prefix
 * @param sequenceGap how many numbers the source may have taken of a sequence after the backup
 */
public record RestoreJob(
        String backupId, BackupOperation.Source source, Bytes prefix, Bytes target, Mode mode, long sequenceGap) {
    /** Which keys are written. */
    public enum Mode {
        /** Those without a value that this restore has not passed before. */
        ONCE,
        /** Those without a value. */
        MISSING,
        /** Those that differ. */
        OVERWRITE
    }

    public boolean isOf(String clusterId) {
        return source.clusterId().equals(clusterId);
    }

    /** The new name of a key that has the prefix. */
    public Bytes rename(Bytes key, int maxBytes) throws MalformedException {
        Bytes renamed = target.concat(Bytes.wrap(Arrays.copyOfRange(key.array(), prefix.length(), key.length())));
        if (renamed.isEmpty() || renamed.length() > maxBytes || renamed.startsWith(Key.RESERVED)) {
            throw new MalformedException(
                    "with the new prefix it is empty, reserved or longer than " + maxBytes + " bytes");
        }
        return renamed;
    }

    /** Whether the name of an ordinary key of any database has the prefix. */
    public boolean selects(Key stored) {
        return DatabaseKeys.nameOf(stored).startsWith(prefix);
    }

    /** The new form of a selected key, which stays in its database. */
    public Key rename(Key stored, int maxNameBytes) throws MalformedException {
        int database = DatabaseKeys.databaseOf(stored);
        if (database != 0
                && prefix.equals(target)
                && DatabaseKeys.nameOf(stored).length() <= maxNameBytes) {
            // Behind the prefix of a database, a name can begin with the reserved bytes.
            return stored;
        }
        int room = Math.min(
                maxNameBytes, Key.MAX_BYTES - DatabaseKeys.prefix(database).length());
        return new Key(DatabaseKeys.stored(database, rename(DatabaseKeys.nameOf(stored), room)));
    }

    /** The row with the last restored key of a partition of the backup. */
    public Key progress(int partition) {
        return KeySpace.RESTORES.row(Bytes.utf8("progress " + partition + " ").concat(id()));
    }

    /** The row with an entry for each restore from the same source. */
    public Key registry() {
        return KeySpace.RESTORES.row(Bytes.utf8("source " + source.clusterId()));
    }

    /** Adds this restore to the registry. A full registry forgets the oldest one. */
    public List<Transaction.Change> registration(Group registry) {
        if (registry.entry(id()).isPresent()) {
            return List.of();
        }
        Transaction.Change put = new Transaction.Put(id(), range(), 0);
        return registry.entries().size() < Group.MAX_KEYS
                ? List.of(put)
                : List.of(
                        put,
                        new Transaction.Delete(Collections.min(
                                        registry.entries().entrySet(),
                                        Comparator.comparingLong(
                                                entry -> entry.getValue().version()))
                                .getKey()));
    }

    /** A delete leaves no trace. So where the cluster has had the keys before, an absent one may be deleted. */
    public Optional<String> riskOfUndoingDeletes(String clusterId, Group registry) {
        if (mode != Mode.ONCE) {
            return Optional.empty();
        } else if (isOf(clusterId) && prefix.equals(target)) {
            return Optional.of("the backup is of this cluster");
        }
        boolean overlaps = registry.entries().entrySet().stream()
                .filter(other -> !other.getKey().equals(id()))
                .map(other -> other.getValue().value())
                .anyMatch(other -> other.startsWith(range()) || range().startsWith(other));
        return overlaps
                ? Optional.of("another restore from the same cluster has written some of these keys")
                : Optional.empty();
    }

    /** Renamed keys do not overlap with keys that keep their names. */
    private Bytes range() {
        return Bytes.utf8(prefix.equals(target) ? "=" : ">").concat(target);
    }

    private Bytes id() {
        return Bytes.wrap(Hashing.sha256()
                .newHasher()
                .putInt(prefix.length())
                .putBytes(prefix.array())
                .putInt(target.length())
                .putBytes(target.array())
                .putUnencodedChars(backupId)
                .hash()
                .asBytes());
    }
}
