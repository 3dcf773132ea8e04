package io.dotkv.cluster.api.state;

/**
 * The settings of the databases in the register.
 *
 * @param revision how many changes made them; 0 for none
 */
public record SettingsRecord(long revision, KeyspaceSettings value) {
    /** That of a new cluster. */
    public static final SettingsRecord NONE = new SettingsRecord(0, KeyspaceSettings.DEFAULT);

    public SettingsRecord {
        if (revision < 0 || (revision == 0 && !value.equals(KeyspaceSettings.DEFAULT))) {
            throw new IllegalArgumentException("changed settings have a positive revision");
        }
    }

    /** The next revision, or this one if the settings are the same. */
    public SettingsRecord then(KeyspaceSettings next) {
        return next.equals(value) ? this : new SettingsRecord(revision + 1, next);
    }
}
