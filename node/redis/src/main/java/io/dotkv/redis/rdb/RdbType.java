package io.dotkv.redis.rdb;

import io.dotkv.kernel.collections.Kind;
import java.util.stream.Stream;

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
    /** Of Valkey 9. Redis has given its code another meaning. */
    HASH_WITH_EXPIRIES(22, Kind.HASH);

    private static final int REDIS_5 = 9;
    static final int REDIS_7_2 = 11;
    private static final int REDIS_7_4 = 12;
    static final int VALKEY_9 = 80;

    final int code;
    final Kind kind;

    RdbType(int code, Kind kind) {
        this.code = code;
        this.kind = kind;
    }

    static boolean isKnownVersion(int version) {
        return version <= REDIS_7_4 || version == VALKEY_9;
    }

    static RdbType of(int code, int version) {
        return Stream.of(values())
                .filter(type -> type.code == code && (type != HASH_WITH_EXPIRIES || version == VALKEY_9))
                .findFirst()
                .orElseThrow(() ->
                        RdbInput.damaged("the type " + code + " of RDB version " + version + " is not supported"));
    }

    /** The version with which a payload is written: a low one, so that many servers restore it. */
    int version() {
        return this == HASH_WITH_EXPIRIES ? VALKEY_9 : this == STREAM ? REDIS_7_2 : REDIS_5;
    }
}
