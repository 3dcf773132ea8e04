package io.dotkv.simulation.workload;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes that each change a key of one kind. A semicolon separates the requests of one sample. {@code K} and {@code L}
 * are keys of that kind, and {@code M} is absent. {@code V} is a number that differs in each step of a trial, and
 * {@code PAYLOAD} is a dumped string. In the creation of a key, {@code NAME} is a word that only this key gets.
 */
enum WriteSamples {
    ABSENT("DEL K", "", "SET K V NX", "GET K", """
            SET K V NX
            SET K V NX PX 300000000
            SETNX K V
            MSETNX K V L V
            INCR K
            RESTORE K 0 PAYLOAD
            """),
    NUMBER("SET K 100", "", "INCR K", "GET K;SELECT 2;GET K;SELECT 0", """
            SET K V
            SET K V XX GET KEEPTTL
            SET K V IFEQ 100
            SETEX K 300000 V
            PSETEX K 300000000 V
            GETSET K V
            GETDEL K
            GETEX K PERSIST
            DEL K
            DELIFEQ K 100
            INCR K
            DECR K
            INCRBY K V
            DECRBY K V
            INCRBYFLOAT K 0.5
            MSET K V L V
            MSETEX 2 K V L V EX 300000
            MOVE K 2
            PEXPIRE K 300000000
            MULTI;INCR K;INCR L;EXEC
            MULTI;GETDEL K;UNWATCH;INCR L;EXEC
            """),
    TEXT("SET K text", "SETRANGE K 9000 end", "APPEND K V", "GETRANGE K 0 9;STRLEN K;BITCOUNT K", """
            APPEND K V
            SETRANGE K 1 V
            SETBIT K 7 1
            BITFIELD K INCRBY u8 0 V
            BITOP XOR K K L
            """),
    SKETCH("PFADD K a b NAME", "PFADD K [e#]", "PFADD K V", "PFCOUNT K", """
            PFADD K V
            PFMERGE K L
            """),
    HASH(
            "HSET K a 1 b 2;HEXPIRE K 500000 FIELDS 1 b",
            "HSET K [e# 1]",
            "HINCRBY K a V",
            "HGETALL K;HLEN K;HTTL K FIELDS 2 a b",
            """
            HSET K a V c V
            HMSET K a V
            HSETNX K c V
            HDEL K a
            HGETDEL K FIELDS 1 a
            HINCRBY K a V
            HINCRBYFLOAT K a 0.5
            HEXPIRE K 300000 FIELDS 1 a
            HPEXPIRE K 300000000 NX FIELDS 1 a
            HEXPIREAT K 4000000000 FIELDS 1 a
            HPEXPIREAT K 1 FIELDS 1 a
            HPERSIST K FIELDS 1 b
            HGETEX K EX 300000 FIELDS 1 a
            HSETEX K FXX EX 300000 FIELDS 1 a V
            UNLINK K
            PERSIST K
            """),
    SET("SADD K a b NAME", "SADD K [e#]", "SADD K a V", "SMEMBERS K;SCARD K", """
            SADD K V
            SREM K a
            SPOP K 1000
            SMOVE K L a
            SINTERSTORE K K L
            SUNIONSTORE K K L
            SDIFFSTORE K K L
            EXPIREAT K 4000000000 GT
            COPY L K REPLACE
            DEL K L
            EVALSHA MARK_ONE 1 K unused K,V
            """),
    SORTED_SET("ZADD K 1 a 1 b 1 c", "ZADD K [1 e#]", "ZADD K 1 a 1 V", "ZRANGE K 0 -1 WITHSCORES;ZCARD K", """
            ZADD K V a V d
            ZADD K GT CH V a
            ZINCRBY K V a
            ZREM K a
            ZREMRANGEBYSCORE K 0 1
            ZREMRANGEBYLEX K - (c
            ZREMRANGEBYRANK K 0 0
            ZPOPMIN K
            ZPOPMAX K
            ZMPOP 2 K L MIN
            BZPOPMIN K 0.1
            BZPOPMAX K 0.1
            BZMPOP 0.1 1 K MAX
            ZUNIONSTORE K 2 K L
            ZINTERSTORE K 2 K L
            ZDIFFSTORE K 2 K L
            ZRANGESTORE K L 0 1
            PEXPIREAT K 1
            """),
    PLACES("GEOADD K 1 1 a 2 2 b", "GEOADD K [3 3 e#]", "GEOADD K V V a", "ZRANGE K 0 -1 WITHSCORES", """
            GEOADD K V V c
            GEORADIUS L 1 1 9 km STORE K
            GEORADIUSBYMEMBER L a 9 km STORE K
            GEOSEARCHSTORE K L FROMMEMBER a BYRADIUS 9 km
            """),
    LIST("RPUSH K a b c", "RPUSH K [e#]", "RPUSH K V", "LRANGE K 0 -1;LLEN K", """
            LPUSH K V
            RPUSH K V
            LPUSHX K V
            RPUSHX K V
            LPOP K
            RPOP K 2
            LSET K 0 V
            LTRIM K 1 -1
            LINSERT K AFTER a V
            LREM K 0 b
            LMPOP 2 K L LEFT
            LMOVE K L LEFT RIGHT
            RPOPLPUSH K L
            BLPOP K 0.1
            BRPOP K 0.1
            BLMPOP 0.1 1 K LEFT
            BLMOVE K L LEFT RIGHT 0.1
            BRPOPLPUSH K L 0.1
            SORT L ALPHA DESC STORE K
            EXPIRE K 300000
            RENAME K L
            RENAMENX K M
            """),
    STREAM(
            "XADD K 1-1 f a;XADD K 1-2 f b;XADD K 1-3 f c;XGROUP CREATE K g 0;"
                    + "XREADGROUP GROUP g ann COUNT 1 STREAMS K >",
            "",
            "XADD K 2-* f V",
            "XRANGE K - +;XLEN K;XINFO GROUPS K;XPENDING K g;XADD K 2-* f last",
            """
            XADD K 2-* f V
            XADD K MAXLEN 2 2-0 f V
            XDEL K 1-2
            XTRIM K MAXLEN 1
            XSETID K 2-V
            XGROUP CREATE K h $
            XGROUP SETID K g 1-2
            XGROUP DESTROY K g
            XGROUP CREATECONSUMER K g V
            XGROUP DELCONSUMER K g ann
            XREADGROUP GROUP g V COUNT 1 STREAMS K >
            XACK K g 1-1
            XACKDEL K g ACKED IDS 1 1-1
            XDELEX K DELREF IDS 2 1-1 1-2
            XCLAIM K g V 0 1-1
            XAUTOCLAIM K g V 0 0
            """);

    /** So many elements are too many for the row of their key. */
    private static final int MANY = 70;

    /** A write that creates the key if it is absent. */
    final String addition;

    /** Their replies show all that the samples change. The first one changes nothing. */
    final String inspections;

    private final String creation;
    private final String growth;
    private final String samples;

    /** @param growth makes the key large. Its part in brackets is repeated, with a number in place of {@code #} */
    WriteSamples(String creation, String growth, String addition, String inspections, String samples) {
        this.creation = creation;
        this.growth = growth;
        this.addition = addition;
        this.inspections = inspections + ";TYPE K;TTL K";
        this.samples = samples;
    }

    List<String> samples() {
        return samples.lines().toList();
    }

    /** It has a transaction, so that a node opens the stream on which it forwards programs to the home. */
    String creation(boolean isLarge) {
        return creation + ";MULTI;EXPIRE K 900000;EXEC;" + (isLarge ? growth() : "");
    }

    private String growth() {
        int at = growth.indexOf('[');
        return at < 0
                ? growth
                : IntStream.range(0, MANY)
                        .mapToObj(n ->
                                growth.substring(at + 1, growth.length() - 1).replace("#", Integer.toString(n)))
                        .collect(Collectors.joining(" ", growth.substring(0, at), ""));
    }
}
