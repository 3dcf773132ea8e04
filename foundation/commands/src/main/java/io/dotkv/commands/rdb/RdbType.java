package io.dotkv.commands.rdb;

import io.dotkv.kernel.collections.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The encodings of a value, by the byte with which a payload begins. */
enum RdbType {
    STRING(0, Kind.STRING),
    LIST(1, Kind.LIST),
    SET(2, Kind.SET),
    ZSET_WITH_TEXT_SCORES(3, Kind.SORTED_SET),
    HASH(4, Kind.HASH),
    ZSET(5, Kind.SORTED_SET),
    HASH_ZIPMAP(9, Kind.HASH),
    LIST_ZIPLIST(10, Kind.LIST),
    SET_INTSET(11, Kind.SET),
    ZSET_ZIPLIST(12, Kind.SORTED_SET),
    HASH_ZIPLIST(13, Kind.HASH),
    LIST_OF_ZIPLISTS(14, Kind.LIST),
    STREAM_WITHOUT_COUNTS(15, Kind.STREAM),
    HASH_LISTPACK(16, Kind.HASH),
    ZSET_LISTPACK(17, Kind.SORTED_SET),
    LIST_OF_LISTPACKS(18, Kind.LIST),
    STREAM_WITHOUT_ACTIVE_TIMES(19, Kind.STREAM),
    SET_LISTPACK(20, Kind.SET),
    STREAM(21, Kind.STREAM),
    /** Of Valkey. From this code on, Valkey and Redis give the codes different meanings. */
    HASH_WITH_EXPIRIES(22, Kind.HASH),
    /** Of Redis, as all that follow. */
    HASH_WITH_RELATIVE_EXPIRIES(24, Kind.HASH),
    HASH_LISTPACK_WITH_EXPIRIES(25, Kind.HASH),
    STREAM_WITH_PRODUCERS(26, Kind.STREAM),
    STREAM_WITH_RELEASED_ENTRIES(27, Kind.STREAM);

    private static final List<RdbType> ALL = List.of(values());
    private static final int MAX_VERSION = 99;

    final int code;
    final Kind kind;

    RdbType(int code, Kind kind) {
        this.code = code;
        this.kind = kind;
    }

    /** A new version adds encodings and keeps the old ones, so it is the type that says whether a payload is known. */
    static boolean isPlausibleVersion(int version) {
        return version <= MAX_VERSION;
    }

    static RdbType of(int code, int version) {
        RdbType type = find(code, version);
        if (type == null) {
            throw RdbInput.damaged(
                    "the type " + code + " of RDB version " + version
                            + " is not supported; DotKV restores strings, lists, sets, sorted sets, hashes and streams in the encodings of Redis 8.8 and Valkey 9.1");
        }
        return type;
    }

    /** Null for a code that DotKV does not know in this version. */
    static @Nullable RdbType find(int code, int version) {
        for (RdbType type : ALL) {
            if (type.code == code && type.existsIn(version)) {
                return type;
            }
        }
        return null;
    }

    private boolean existsIn(int version) {
        return code < HASH_WITH_EXPIRIES.code
                || (this == HASH_WITH_EXPIRIES) == (version >= RdbVersion.VALKEY_9.number());
    }

    /** Whether this encoding of a stream has the parts of another. Each adds parts to the one before. */
    boolean includes(RdbType stream) {
        return code >= stream.code;
    }

    /** The version with which a payload is written: a low one, so that many servers restore it. */
    RdbVersion version() {
        return this == HASH_WITH_EXPIRIES
                ? RdbVersion.VALKEY_9
                : this == STREAM ? RdbVersion.REDIS_7_2 : RdbVersion.REDIS_5;
    }
}
