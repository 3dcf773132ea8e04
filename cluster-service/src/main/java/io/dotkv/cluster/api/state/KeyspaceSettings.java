package io.dotkv.cluster.api.state;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.dotkv.kernel.DatabaseKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * What all nodes agree on about the numbered databases.
 *
 * @param strictDatabase the number under which Redis clients find the strict keys, or {@link #NO_STRICT_DATABASE}. The
 *     available keys of that number are hidden meanwhile
 * @param caches the limit of each database, by its number
 * @param strictOptions by node number, the strict database that a member's option named at its last start.
 *     Under 0, which is the number of no member, it has the one that an operator has chosen by a command
 * @param regions by the number of the database, those that are not {@link DatabaseRegion#NONE}
 */
public record KeyspaceSettings(
        int strictDatabase,
        List<CacheLimit> caches,
        SortedMap<Integer, Integer> strictOptions,
        SortedMap<Integer, DatabaseRegion> regions) {
    public static final int NO_STRICT_DATABASE = -1;

    private static final int OPERATOR = 0;

    /** Those of a cluster in which nobody has set any. */
    public static final KeyspaceSettings DEFAULT = new KeyspaceSettings(
            1, Collections.nCopies(DatabaseKeys.COUNT, CacheLimit.NONE), new TreeMap<>(), new TreeMap<>());

    /** @param maxBytes {@code maxmemory}; 0 for no limit */
    public record CacheLimit(EvictionPolicy policy, long maxBytes) {
        public static final CacheLimit NONE = new CacheLimit(EvictionPolicy.NOEVICTION, 0);

        public CacheLimit {
            if (maxBytes < 0) {
                throw new IllegalArgumentException("maxmemory is not negative");
            }
        }
    }

    public KeyspaceSettings {
        caches = List.copyOf(caches);
        regions = ImmutableSortedMap.copyOf(Maps.filterValues(regions, each -> !DatabaseRegion.NONE.equals(each)));
        regions.keySet().forEach(KeyspaceSettings::checkNumber);
        strictOptions = Collections.unmodifiableSortedMap(new TreeMap<>(strictOptions));
        if (!mayBeStrict(strictDatabase) || !strictOptions.values().stream().allMatch(KeyspaceSettings::mayBeStrict)) {
            throw new IllegalArgumentException("the strict database is one of 1 to 15, or none");
        }
        if (caches.size() != DatabaseKeys.COUNT || strictOptions.size() > ClusterState.MAX_MEMBERS + 1) {
            throw new IllegalArgumentException("each database has one limit, and each member at most one option");
        }
    }

    static void checkNumber(int database) {
        if (database < 0 || database >= DatabaseKeys.COUNT) {
            throw new IllegalArgumentException("a database is 0 to " + (DatabaseKeys.COUNT - 1));
        }
    }

    private static boolean mayBeStrict(int number) {
        return number == NO_STRICT_DATABASE || (number > 0 && number < DatabaseKeys.COUNT);
    }

    /** A strict database as its option names it. */
    public static String shown(int strictDatabase) {
        return strictDatabase == NO_STRICT_DATABASE ? "none" : Integer.toString(strictDatabase);
    }

    /** The limit that is in effect. The strict number has none, so its hidden keys are never evicted. */
    public CacheLimit cache(int database) {
        return database == strictDatabase ? CacheLimit.NONE : caches.get(database);
    }

    public KeyspaceSettings withCache(int database, CacheLimit limit) {
        List<CacheLimit> changed = new ArrayList<>(caches);
        changed.set(database, limit);
        return new KeyspaceSettings(strictDatabase, changed, strictOptions, regions);
    }

    public DatabaseRegion region(int database) {
        return regions.getOrDefault(database, DatabaseRegion.NONE);
    }

    KeyspaceSettings withRegion(int database, DatabaseRegion region) {
        SortedMap<Integer, DatabaseRegion> changed = new TreeMap<>(regions);
        changed.put(database, region);
        return new KeyspaceSettings(strictDatabase, caches, strictOptions, changed);
    }

    /** The databases that belong to a region, or are being handed over to it. */
    public List<Integer> databasesOf(String region) {
        return regions.keySet().stream()
                .filter(database -> region(database).region().equals(region)
                        || region(database).wanted().equals(region))
                .toList();
    }

    /** Whether an option or a command has said which database is the strict one. */
    public boolean isStrictChosen() {
        return strictDatabase != DEFAULT.strictDatabase || !strictOptions.isEmpty();
    }

    /** The settings after an operator has made a database the strict one, or an ordinary one. */
    public KeyspaceSettings afterChoice(int database, boolean isStrict) {
        checkNumber(database);
        if (!isStrict && database != strictDatabase) {
            return this;
        }
        int chosen = isStrict ? database : NO_STRICT_DATABASE;
        SortedMap<Integer, Integer> options = new TreeMap<>(strictOptions);
        options.put(OPERATOR, chosen);
        return new KeyspaceSettings(chosen, caches, options, regions);
    }

    /** What to do about the limits of the strict database, as a sentence for errors and logs. */
    public static String adviceFor(int strictDatabase) {
        return "For ordinary data, run \"dotkv cluster database " + strictDatabase + " --ordinary\".";
    }

    /**
     * The settings after a member has started. An option that has changed since the member's last start moves the
     * strict database. A member's first option moves it only if neither another member's option nor an operator names
     * the present number. So neither a restart nor a new node with an outdated option undoes a move.
     *
     * @param isMember by node number. The options of other nodes no longer count
     */
    public KeyspaceSettings afterStart(int member, OptionalInt option, IntPredicate isMember) {
        SortedMap<Integer, Integer> options = new TreeMap<>(strictOptions);
        Integer before = options.remove(member);
        options.keySet().removeIf(number -> number != OPERATOR && !isMember.test(number));
        boolean moves = option.isPresent()
                && (before == null ? !options.containsValue(strictDatabase) : before != option.getAsInt());
        option.ifPresent(number -> options.put(member, number));
        if (moves) {
            options.remove(OPERATOR);
        }
        return new KeyspaceSettings(moves ? option.getAsInt() : strictDatabase, caches, options, regions);
    }
}
