package io.dotkv.replication.api;

/**
 * Who uses a consumer group.
 *
 * @param name empty without access control
 * @param isWriter whether it may also use the group if that belongs to another user
 */
public record GroupUser(String name, boolean isWriter) {
    /** A caller of a cluster without users. */
    public static final GroupUser ANONYMOUS = new GroupUser("", true);
}
