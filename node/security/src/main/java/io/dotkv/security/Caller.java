package io.dotkv.security;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import com.google.rpc.Code;
import io.dotkv.net.Passwords;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.proto.security.v1.User;
import io.dotkv.replication.api.Access;
import io.dotkv.tls.DeniedException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Who makes a call. Immutable.
 *
 * @param user the name, and the roles and limits of a user
 */
record Caller(Kind kind, User user) {
    static final Caller ANONYMOUS = new Caller(Kind.ANONYMOUS, User.getDefaultInstance());

    static final Caller WITH_PASSWORD =
            new Caller(Kind.PASSWORD, User.newBuilder().setName(Passwords.USER).build());

    /** How much is known of a caller. */
    enum Kind {
        ANONYMOUS,
        USER,
        /** A client or a node that has the password. */
        PASSWORD,
        NODE
    }

    static Caller node(String name) {
        return new Caller(Kind.NODE, User.newBuilder().setName(name).build());
    }

    /** Whether it has all roles, and no limits. */
    boolean isUnrestricted() {
        return kind == Kind.NODE || kind == Kind.PASSWORD;
    }

    /** Whether it has this level for a key, or for all keys of a prefix; without one, for some key. */
    private boolean has(AccessLevel level, int database, @Nullable ByteString key) {
        if (isUnrestricted() || level == AccessLevel.ANYONE || (kind == Kind.USER && level == AccessLevel.USER)) {
            return true;
        }
        for (Grant grant : user.getGrantsList()) {
            if (gives(grant.getRole(), level) && (key == null || covers(grant, database, key))) {
                return true;
            }
        }
        return false;
    }

    private static boolean covers(Grant grant, int database, ByteString key) {
        return key.startsWith(grant.getPrefixBytes())
                && (grant.getDatabasesCount() == 0 || grant.getDatabasesList().contains(database));
    }

    boolean has(Access access) {
        ByteString key = keyOf(access);
        return levelsOf(access, key).stream().allMatch(level -> has(level, access.database(), key));
    }

    /** Refuses unless it has the access. */
    void require(Access access) {
        ByteString key = keyOf(access);
        levelsOf(access, key).forEach(level -> require(level, access.database(), key));
    }

    private static @Nullable ByteString keyOf(Access access) {
        return access.key()
                .map(key -> UnsafeByteOperations.unsafeWrap(key.array()))
                .orElse(null);
    }

    private List<AccessLevel> levelsOf(Access access, @Nullable ByteString key) {
        return switch (access.role()) {
            case READ_OR_WRITE ->
                List.of(has(AccessLevel.WRITE, access.database(), key) ? AccessLevel.WRITE : AccessLevel.READ);
            case READ -> List.of(AccessLevel.READ);
            case WRITE -> List.of(AccessLevel.WRITE);
            case READ_WRITE -> List.of(AccessLevel.WRITE, AccessLevel.READ);
            case OPERATE -> List.of(AccessLevel.OPERATE);
            case ADMIN -> List.of(AccessLevel.ADMIN);
        };
    }

    private static boolean gives(Role role, AccessLevel level) {
        return switch (role) {
            case ADMIN -> level != AccessLevel.NODE;
            case OPERATE -> level == AccessLevel.OPERATE;
            case READ -> level == AccessLevel.READ;
            case WRITE -> level == AccessLevel.WRITE;
            case READ_WRITE -> level == AccessLevel.READ || level == AccessLevel.WRITE;
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /** Refuses unless it {@link #has} the level. */
    void require(AccessLevel level, @Nullable ByteString key) {
        require(level, 0, key);
    }

    private void require(AccessLevel level, int database, @Nullable ByteString key) {
        if (has(level, database, key)) {
            return;
        }
        if (kind == Kind.ANONYMOUS) {
            throw new DeniedException(
                    Code.UNAUTHENTICATED,
                    "NO_CREDENTIALS",
                    "This node requires a password or token in the header \"authorization: Bearer TOKEN\", or a client certificate. dotkv takes the first two by --password-file or --token-file.");
        }
        if (level == AccessLevel.NODE) {
            throw isNoNode();
        }
        throw new DeniedException(
                Code.PERMISSION_DENIED,
                "ROLE_MISSING",
                "User " + user.getName() + " lacks the role " + level + (key == null ? "." : where(database, key)));
    }

    DeniedException isNoNode() {
        return new DeniedException(
                Code.PERMISSION_DENIED, "NODES_ONLY", "Only nodes may call this rpc, and the caller is " + this + ".");
    }

    /** A user with roles in single databases may have selected the strict one, so it is told which roles count. */
    private String where(int database, ByteString key) {
        String keys = key.isEmpty() ? "all keys; name a prefix" : "\"" + AuditLog.text(key) + "\"";
        boolean needsHint =
                database == 0 && user.getGrantsList().stream().anyMatch(grant -> grant.getDatabasesCount() > 0);
        return " in database " + database + " for " + keys + "."
                + (needsHint ? " The roles in database 0 also decide on the strict database and on channels." : "");
    }

    @Override
    public String toString() {
        return ((kind == Kind.PASSWORD ? Kind.USER : kind).name().toLowerCase(Locale.ROOT) + " " + user.getName())
                .strip();
    }
}
