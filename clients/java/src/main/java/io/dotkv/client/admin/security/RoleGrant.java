package io.dotkv.client.admin.security;

/**
 * A role of a user in all databases. A {@link DatabaseGrant} can name some.
 *
 * @param role what the user may do
 * @param prefix for the roles on keys: their beginning, empty for all keys. Empty for the other roles.
 */
public record RoleGrant(Role role, String prefix) {
    /** May see the status and all data, make plans and backups, and start convergence and scrubs. */
    public static final RoleGrant OPERATE = new RoleGrant(Role.OPERATE, "");

    /** May do everything. */
    public static final RoleGrant ADMIN = new RoleGrant(Role.ADMIN, "");

    /** May read, scan and watch the keys with this prefix. */
    public static RoleGrant read(String prefix) {
        return new RoleGrant(Role.READ, prefix);
    }

    /** May write and delete the keys with this prefix. */
    public static RoleGrant write(String prefix) {
        return new RoleGrant(Role.WRITE, prefix);
    }

    /** May do both. */
    public static RoleGrant readWrite(String prefix) {
        return new RoleGrant(Role.READ_WRITE, prefix);
    }

    /** What a user may do. */
    public enum Role {
        /** See {@link RoleGrant#read}. */
        READ,
        /** See {@link RoleGrant#write}. */
        WRITE,
        /** See {@link RoleGrant#readWrite}. */
        READ_WRITE,
        /** See {@link RoleGrant#OPERATE}. */
        OPERATE,
        /** See {@link RoleGrant#ADMIN}. */
        ADMIN,
        /**
         * A role that this library does not know, or one that holds only in some databases, which
         * {@link SecurityAdmin#grants} shows. It cannot be granted.
         */
        UNKNOWN
    }
}
