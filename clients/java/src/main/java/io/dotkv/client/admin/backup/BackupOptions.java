package io.dotkv.client.admin.backup;

/** Which backup is created. Immutable. */
public final class BackupOptions {
    /** A new full backup. An incomplete one is discarded. */
    public static final BackupOptions DEFAULT = new BackupOptions(false, false, true);

    private final boolean isIncremental;
    private final boolean resumes;
    private final boolean wantsInstant;

    private BackupOptions(boolean isIncremental, boolean resumes, boolean wantsInstant) {
        this.isIncremental = isIncremental;
        this.resumes = resumes;
        this.wantsInstant = wantsInstant;
    }

    /** Stores only the changes since the newest backup in the folder. The first one is full. */
    public BackupOptions incremental() {
        return new BackupOptions(true, resumes, wantsInstant);
    }

    /**
     * Finishes an incomplete backup if there is one, which keeps its start time. It gets a new instant, so only the
     * partitions that have not changed are not read again.
     */
    public BackupOptions resuming() {
        return new BackupOptions(isIncremental, true, wantsInstant);
    }

    /** Reads each partition at a moment of its own. No command pauses, but Redis transactions can be torn. */
    public BackupOptions withoutInstant() {
        return new BackupOptions(isIncremental, resumes, false);
    }

    boolean wantsInstant() {
        return wantsInstant;
    }

    boolean isIncremental() {
        return isIncremental;
    }

    boolean resumes() {
        return resumes;
    }
}
