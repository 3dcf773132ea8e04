package io.dotkv.transfer.redis;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.DatabaseCodec;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * The servers that have the keys of a Redis between them: a single one, or the primaries of a cluster. They are
 * numbered from 0. Each method throws a {@link SourceException} if a server cannot be read. Any thread.
 */
public final class Primaries {

    private static final int SCAN_COUNT = 1_000;
    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d{1,9}):keys=(\\d{1,18})");

    private final RedisAddress address;
    private final String info;
    private final boolean isCluster;

    /** The owner of each run of slots, by the first slot of that run. */
    private final NavigableMap<Integer, SourceUrl> owners;

    private final List<SourceUrl> servers;

    /** Takes the keys that a scan has found at one server. */
    public interface PageReader {
        /** Returns whether the scan goes on. */
        boolean read(List<Bytes> keys) throws InterruptedException;
    }

    private Primaries(RedisAddress address, String info, boolean isCluster, NavigableMap<Integer, SourceUrl> owners) {
        this.address = address;
        this.info = info;
        this.isCluster = isCluster;
        this.owners = owners;
        this.servers = owners.values().stream().distinct().toList();
    }

    public static Primaries find(RedisAddress address) {
        SourceUrl first = address.server();
        try (SourceConnection server = address.connect(first)) {
            String info = server.info();
            if (info.contains("_mode:sentinel")) {
                throw refusal(first + " is a Sentinel. Name its master, as in redis+sentinel://HOST:PORT/mymaster");
            }
            if (info.contains("dotkv_shard_port:1")) {
                throw refusal(first + " is a port of --redis-shards, which lists only some keys. Name that of --redis");
            }
            // Each node of DotKV has all keys, also if it answers as a cluster.
            boolean isCluster = !isDotKv(info) && ClusterMode.isOn(server, info);
            return new Primaries(
                    address,
                    info,
                    isCluster,
                    isCluster ? ownersOfSlots(server, first) : new TreeMap<>(Map.of(0, first)));
        }
    }

    private static boolean isDotKv(String info) {
        return info.contains("server_name:dotkv");
    }

    private static NavigableMap<Integer, SourceUrl> ownersOfSlots(SourceConnection server, SourceUrl first) {
        NavigableMap<Integer, SourceUrl> owners = new TreeMap<>();
        try {
            for (Object each : SourceConnection.list(server.call("CLUSTER", "SLOTS"))) {
                List<?> run = SourceConnection.list(each);
                List<?> owner = SourceConnection.list(run.get(2));
                // A node that does not know its address leaves it out.
                String host = owner.getFirst() == null ? "" : SourceConnection.text(owner.getFirst());
                owners.put(
                        (int) SourceConnection.number(run.getFirst()),
                        first.at(host.isEmpty() ? first.host() : host, (int) SourceConnection.number(owner.get(1))));
            }
        } catch (NotImported refused) {
            throw refusal(first + " is in cluster mode, and needs CLUSTER SLOTS to name its primaries, but "
                    + refused.getMessage());
        }
        if (owners.isEmpty()) {
            throw refusal(first + " is in cluster mode, and knows no primary with slots");
        }
        return owners;
    }

    private static SourceException refusal(String sentence) {
        return new SourceException(ExitCode.REFUSED, sentence);
    }

    public boolean isCluster() {
        return isCluster;
    }

    /** The INFO of the server that was asked first, as it was then. Empty if that was refused. */
    public String info() {
        return info;
    }

    public int count() {
        return servers.size();
    }

    public int ownerOf(Bytes key) {
        if (servers.size() == 1) {
            return 0;
        }
        Map.Entry<Integer, SourceUrl> run = owners.floorEntry(JedisClusterCRC16.getSlot(key.toByteArray()));
        return run == null ? 0 : servers.indexOf(run.getValue());
    }

    public SourceConnection connect(int primary, int database) {
        return address.connect(servers.get(primary).withDatabase(database));
    }

    /** The number of keys of each database that has some. Nothing if INFO does not tell them. */
    public Optional<SortedMap<Integer, Long>> keyCounts() {
        SortedMap<Integer, Long> counts = new TreeMap<>();
        for (int primary = 0; primary < count(); primary++) {
            try (SourceConnection server = connect(primary, address.database())) {
                String keyspace = server.info("keyspace");
                if (!keyspace.contains("# Keyspace")) {
                    return Optional.empty();
                }
                for (Matcher found = DATABASE.matcher(keyspace); found.find(); ) {
                    counts.merge(Integer.parseInt(found.group(1)), Long.parseLong(found.group(2)), Long::sum);
                }
            }
        }
        return Optional.of(counts);
    }

    /** The databases that have keys now. The counts of DotKV are estimates, so its databases are scanned. */
    public SortedSet<Integer> databases() throws InterruptedException {
        if (!isDotKv(info)) {
            return new TreeSet<>(keyCounts()
                    .orElseThrow(() -> refusal("INFO of " + address
                            + " does not tell its databases. Check the login, or name one in the URL"))
                    .keySet());
        }
        SortedSet<Integer> found = new TreeSet<>();
        for (int database = 0; database < DatabaseCodec.COUNT; database++) {
            if (hasKeys(database)) {
                found.add(database);
            }
        }
        return found;
    }

    public boolean hasKeys(int database) throws InterruptedException {
        return !scan(database, "*", List::isEmpty);
    }

    /** Scans all primaries in turn, and returns whether the reader has taken all pages. */
    public boolean scan(int database, String pattern, PageReader reader) throws InterruptedException {
        for (int primary = 0; primary < count(); primary++) {
            if (!scan(primary, database, pattern, reader)) {
                return false;
            }
        }
        return true;
    }

    boolean scan(int primary, int database, String pattern, PageReader reader) throws InterruptedException {
        try (SourceConnection server = connect(primary, database)) {
            String cursor = "0";
            do {
                Map.Entry<String, List<Bytes>> page = page(server, cursor, pattern);
                if (!reader.read(page.getValue())) {
                    return false;
                }
                cursor = page.getKey();
            } while (!cursor.equals("0"));
            return true;
        }
    }

    private static Map.Entry<String, List<Bytes>> page(SourceConnection server, String cursor, String pattern) {
        try {
            return SourceConnection.page(server.call("SCAN", cursor, "MATCH", pattern, "COUNT", SCAN_COUNT));
        } catch (NotImported refused) {
            throw refusal("the keys cannot be listed, " + refused.getMessage());
        }
    }

    /** A scan can miss keys that move to another server. So this follows each scan whose result is to be trusted. */
    public void requireUnchanged() {
        if (isDotKv(info)) {
            return;
        }
        boolean isSame = isCluster
                ? find(address).owners.equals(owners)
                        && IntStream.range(0, count()).noneMatch(this::movesSlots)
                : address.server().equals(servers.getFirst());
        if (!isSame) {
            throw new SourceException(
                    ExitCode.UNAVAILABLE, "keys of " + address + " have moved to another server, or are moving");
        }
    }

    private boolean movesSlots(int primary) {
        try (SourceConnection server = connect(primary, 0)) {
            return SourceConnection.text(server.call("CLUSTER", "NODES")).contains("->-");
        } catch (NotImported _) {
            return false;
        }
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
