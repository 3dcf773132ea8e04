package io.dotkv.commands.verbs;

import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.geo.GeoVerbs;
import io.dotkv.commands.hash.FieldExpiryVerbs;
import io.dotkv.commands.hash.HashVerbs;
import io.dotkv.commands.key.KeyVerbs;
import io.dotkv.commands.key.ObjectVerbs;
import io.dotkv.commands.key.ScanVerbs;
import io.dotkv.commands.list.ListSearchVerbs;
import io.dotkv.commands.list.ListVerbs;
import io.dotkv.commands.set.RangeVerbs;
import io.dotkv.commands.set.ScoreVerbs;
import io.dotkv.commands.set.SetVerbs;
import io.dotkv.commands.stream.StreamGroupVerbs;
import io.dotkv.commands.stream.StreamInfoVerbs;
import io.dotkv.commands.stream.StreamPendingVerbs;
import io.dotkv.commands.stream.StreamVerbs;
import io.dotkv.commands.string.BitVerbs;
import io.dotkv.commands.string.CounterVerbs;
import io.dotkv.commands.string.HyperLogLogVerbs;
import io.dotkv.commands.string.StringVerbs;
import io.dotkv.commands.string.SubstringVerbs;
import io.dotkv.kernel.Feature;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table of all verbs. */
public final class Verbs {

    /**
     * Replies with the {@linkplain io.dotkv.kernel.collections.KeyState#version version} of a key: bytes that
     * {@code WATCH} compares to notice a change. These bytes alone can miss a change that was undone: a key that is set
     * and deleted again has no version before and after. So the replica appends a number that differs after each change
     * of the key.
     */
    public static final Verb VERSION =
            Verb.inspector(".version", 2, (_, slot) -> Reply.of(slot.state().version()));

    /**
     * Tells a listing whether a key near its expiry still exists. Unlike {@code EXISTS}, it waits for no latch, and a
     * home does not go by a clock that is far ahead of all others.
     */
    public static final Verb LISTED = Verb.inspector(".listed", 2, (_, slot) -> Reply.of(slot.exists()));

    private static final LinkedHashMap<String, Verb> BY_NAME = new LinkedHashMap<>();

    static {
        Stream.of(
                        List.of(VERSION, LISTED, PartitionFlush.VERB),
                        TransferVerbs.ALL,
                        KeyVerbs.ALL,
                        StringVerbs.ALL,
                        SubstringVerbs.ALL,
                        CounterVerbs.ALL,
                        HashVerbs.ALL,
                        SetVerbs.ALL,
                        ScoreVerbs.ALL,
                        RangeVerbs.ALL,
                        ListVerbs.ALL,
                        ListSearchVerbs.ALL,
                        ScanVerbs.ALL,
                        FieldExpiryVerbs.ALL,
                        BitVerbs.ALL,
                        HyperLogLogVerbs.ALL,
                        GeoVerbs.ALL,
                        ObjectVerbs.ALL,
                        List.of(Removal.PLAN, Removal.REMOVE),
                        List.of(PendingPop.TAKE, PendingPop.DONE, PendingPop.UNDO),
                        StreamVerbs.ALL,
                        StreamGroupVerbs.ALL,
                        StreamPendingVerbs.ALL,
                        StreamInfoVerbs.ALL)
                .flatMap(List::stream)
                .forEach(verb -> BY_NAME.put(verb.name(), verb));
    }

    // The verbs from which other modules build commands.
    public static final Verb DEL = named("del");
    public static final Verb DELETE_MOVED = named(".delmoved");
    public static final Verb DESCRIBE = named(".describe");
    public static final Verb EXISTS = named("exists");
    public static final Verb GEORADIUS_RO = named("georadius_ro");
    public static final Verb GEORADIUS_TO_STORE = named(".georadius");
    public static final Verb GEORADIUSBYMEMBER_RO = named("georadiusbymember_ro");
    public static final Verb GEORADIUSBYMEMBER_TO_STORE = named(".georadiusbymember");
    public static final Verb GEOSEARCH_TO_STORE = named(".geosearch");
    public static final Verb GET = named("get");
    public static final Verb GETRANGE = named("getrange");
    public static final Verb HDEL = named("hdel");
    public static final Verb HGET = named("hget");
    public static final Verb HINCRBY = named("hincrby");
    public static final Verb HMGET = named("hmget");
    public static final Verb HPERSIST = named("hpersist");
    public static final Verb HPEXPIREAT = named("hpexpireat");
    public static final Verb HSET = named("hset");
    public static final Verb INCRBY = named("incrby");
    public static final Verb LINDEX = named("lindex");
    public static final Verb LINSERT_FROM = named(".linsert");
    public static final Verb LLEN = named("llen");
    public static final Verb LOAD = named(".load");
    public static final Verb LOAD_PART = named(".loadpart");
    public static final Verb LPOP = named("lpop");
    public static final Verb LPOP_MOVED = named(".lpopmoved");
    public static final Verb LPUSH = named("lpush");
    public static final Verb PAGE = named(".page");
    public static final Verb PAGE_TO_MOVE = named(".pagetomove");
    public static final Verb PERSIST = named("persist");
    public static final Verb PEXPIREAT = named("pexpireat");
    public static final Verb PFGET = named(".pfget");
    public static final Verb PFMERGE = named(".pfmerge");
    public static final Verb POP = named(".pop");
    public static final Verb REMOVE = named(".remove");
    public static final Verb RPOP = named("rpop");
    public static final Verb RPOP_MOVED = named(".rpopmoved");
    public static final Verb RPUSH = named("rpush");
    public static final Verb SADD = named("sadd");
    public static final Verb SCARD = named("scard");
    public static final Verb SET = named("set");
    public static final Verb SISMEMBER = named("sismember");
    public static final Verb SMISMEMBER = named("smismember");
    public static final Verb SREM = named("srem");
    public static final Verb STRLEN = named("strlen");
    public static final Verb TYPE = named("type");
    public static final Verb XNEWS = named(".xnews");
    public static final Verb XREAD = named(".xread");
    public static final Verb XREADGROUP = named(".xreadgroup");
    public static final Verb XREADY = named(".xready");
    public static final Verb XADD = named("xadd");
    public static final Verb XDEL = named("xdel");
    public static final Verb XINFO_GROUPS = named(".xinfo-groups");
    public static final Verb XTRIM = named(".xtrim");
    public static final Verb ZADD = named("zadd");
    public static final Verb ZCARD = named("zcard");
    public static final Verb ZINCRBY = named("zincrby");
    public static final Verb ZMSCORE = named("zmscore");
    public static final Verb ZPOPMAX = named("zpopmax");
    public static final Verb ZPOPMIN = named("zpopmin");
    public static final Verb ZRANGE = named("zrange");
    public static final Verb ZRANK = named("zrank");
    public static final Verb ZREM = named("zrem");
    public static final Verb ZREVRANK = named("zrevrank");

    /** The features of the verbs that the last release lacks, by name. */
    private static final Map<String, Feature> NEW_VERBS = Map.of(
            "xdelex",
            Feature.STREAM_DELETES,
            "xackdel",
            Feature.STREAM_DELETES,
            ".linsert",
            Feature.LONG_INSERTS,
            ".flush",
            Feature.HOME_FLUSH);

    private Verbs() {}

    /** The verb with a name in lower case; null if there is none. */
    public static @Nullable Verb find(String name) {
        return BY_NAME.get(name);
    }

    /** The verb with a name that the code knows to exist. */
    public static Verb named(String name) {
        return Objects.requireNonNull(find(name), name);
    }

    public static List<Verb> all() {
        return List.copyOf(BY_NAME.sequencedValues());
    }

    /** The feature that all nodes must have before a verb is sent; null if the last release knows the verb. */
    public static @Nullable Feature featureOf(Verb verb) {
        return NEW_VERBS.get(verb.name());
    }
}
