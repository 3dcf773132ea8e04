package io.dotkv.client.admin.backup;

import io.dotkv.client.internal.StrictRows;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.RestoreMode;
import io.dotkv.proto.backup.v1.RestoreSpec;
import org.jspecify.annotations.Nullable;

/** What a restore writes. Keys that the backup lacks are never changed. Immutable. */
public final class RestoreOptions {
    /** All keys in the mode {@link Mode#ONCE}, and no users. */
    public static final RestoreOptions DEFAULT = new RestoreOptions(
            RestoreSpec.newBuilder().setMode(RestoreMode.ONCE).setSequenceGap(1_000_000),
            null,
            false,
            false,
            RowVerifier.NONE);

    private final RestoreSpec spec;
    private final @Nullable String target;
    private final boolean hasUsers;
    private final boolean keepsRules;
    private final RowVerifier verifier;

    /** Which keys are written. */
    public enum Mode {
        /** Those without a value, and never a second time. */
        ONCE,
        /** Those without a value, also deleted ones. */
        MISSING,
        /** Those whose contents differ from the backup. */
        OVERWRITE
    }

    private RestoreOptions(
            RestoreSpec.Builder spec,
            @Nullable String target,
            boolean hasUsers,
            boolean keepsRules,
            RowVerifier verifier) {
        this.spec = spec.build();
        this.target = target;
        this.hasUsers = hasUsers;
        this.keepsRules = keepsRules;
        this.verifier = verifier;
    }

    public RestoreOptions withMode(Mode mode) {
        return with(spec.toBuilder().setMode(RestoreMode.valueOf(mode.name())));
    }

    /** Only keys with this prefix. */
    public RestoreOptions withPrefix(String prefix) {
        return with(spec.toBuilder().setPrefixBytes(StrictRows.name(prefix)));
    }

    /** Replaces the prefix by this one. Without a prefix, it is put before each key. */
    public RestoreOptions into(String target) {
        return new RestoreOptions(spec.toBuilder(), target, hasUsers, keepsRules, verifier);
    }

    /**
     * In another cluster, sequences skip so many numbers: more than one can have given out since the backup. Default:
     * 1,000,000.
     */
    public RestoreOptions withSequenceGap(long numbers) {
        if (numbers < 0) {
            throw new IllegalArgumentException("a gap is 0 or more, not " + numbers);
        }
        return with(spec.toBuilder().setSequenceGap(numbers));
    }

    /** After the keys, adds the users and revocations that the cluster lacks. Tokens are not restored. */
    public RestoreOptions withUsers() {
        return new RestoreOptions(spec.toBuilder(), target, true, keepsRules, verifier);
    }

    /** Changes no rule of partitioning. Otherwise a restore of all keys gives empty databases those of the backup. */
    public RestoreOptions keepingRules() {
        return new RestoreOptions(spec.toBuilder(), target, hasUsers, true, verifier);
    }

    /** Checks each selected row before any is written. */
    public RestoreOptions withVerifier(RowVerifier verifier) {
        return new RestoreOptions(spec.toBuilder(), target, hasUsers, keepsRules, verifier);
    }

    private RestoreOptions with(RestoreSpec.Builder changed) {
        return new RestoreOptions(changed, target, hasUsers, keepsRules, verifier);
    }

    RestoreSpec spec(BackupManifest manifest) {
        return spec.toBuilder()
                .setBackupId(manifest.getId())
                .setSource(manifest.getSource())
                .setTargetBytes(target == null ? spec.getPrefixBytes() : StrictRows.name(target))
                .build();
    }

    boolean restoresRules() {
        return !keepsRules && target == null && spec.getPrefixBytes().isEmpty();
    }

    boolean hasUsers() {
        return hasUsers;
    }

    RowVerifier verifier() {
        return verifier;
    }
}
