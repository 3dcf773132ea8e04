package io.dotkv.client.admin.backup;

/** Which backup is created. Immutable. */
public final class BackupOptions {
    /** A new full backup. An incomplete one is discarded. */
    public static final BackupOptions DEFAULT = new BackupOptions(false, false);

    private final boolean isIncremental;
    private final boolean resumes;

    private BackupOptions(boolean isIncremental, boolean resumes) {
        this.isIncremental = isIncremental;
        this.resumes = resumes;
    }

    /** Stores only the changes since the newest backup in the folder. The first one is full. */
    public BackupOptions incremental() {
        return new BackupOptions(true, resumes);
    }

    /** Finishes an incomplete backup if there is one, which keeps its start time. */
    public BackupOptions resuming() {
        return new BackupOptions(isIncremental, true);
    }

    boolean isIncremental() {
        return isIncremental;
    }

    boolean resumes() {
        return resumes;
    }
}
