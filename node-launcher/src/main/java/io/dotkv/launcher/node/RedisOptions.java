package io.dotkv.launcher.node;

import io.dotkv.cli.api.HostPortConverter;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.net.HostPort;
import io.dotkv.redis.connection.LocalSentinel;
import io.dotkv.redis.pubsub.EventLetters;
import io.dotkv.replication.api.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a node for the Redis port. */
final class RedisOptions {

    @Option(
            names = "--redis",
            paramLabel = "HOST:PORT",
            converter = HostPortConverter.class,
            description =
                    "Serve the Redis protocol at this address, with the TLS and the users of --listen. Default: off.")
    private @Nullable HostPort listen;

    @Option(
            names = "--redis-consistency",
            paramLabel = "LEVEL",
            description =
                    "Level of Redis commands outside the strict database: one, two, quorum, all, local_quorum, "
                            + "each_quorum. With one, a node that is cut off goes on. Default: quorum, or local_quorum with regions.")
    private Consistency level = Consistency.DEFAULT;

    @Option(
            names = "--redis-keyspace-events",
            paramLabel = "LETTERS",
            description = "Keyspace notifications of this node, such as KEA, until a Redis client sets "
                    + "notify-keyspace-events. Give it to all nodes. Default: none.")
    private String keyspaceEvents = "";

    @Option(
            names = "--redis-no-scripts",
            fallbackValue = "true",
            description = "Refuse Lua scripts, so that the native library of LuaJIT is never loaded.")
    private boolean noScripts;

    @Option(
            names = "--redis-redeliver",
            arity = "0..1",
            paramLabel = "DATABASES",
            fallbackValue = "true",
            description = "Return what a blocking pop has delivered if the connection ends before the client's next "
                    + "command, up to three times. It holds in all databases, or in those named, such as db0,db2. "
                    + "Give it to all nodes. Default: off.")
    private String redelivering = "off";

    /** A file of options takes a lone 0 or 1 for off and on, so these two never name a database. */
    private Set<Integer> redelivering() {
        if (redelivering.matches("(?i)false|off|")) {
            return Set.of();
        } else if (redelivering.matches("(?i)true|on")) {
            return IntStream.range(0, DatabaseKeys.COUNT).boxed().collect(Collectors.toSet());
        }
        List<String> names = List.of(redelivering.strip().split("\\s*,\\s*", -1));
        UsageException.refuse(
                redelivering.strip().matches("[01]")
                        || !names.stream().allMatch(name -> name.matches("(db)?([0-9]|1[0-5])")),
                "--redis-redeliver takes true, false, or databases from db0 to db15, such as db0,db2");
        return names.stream()
                .map(name -> Integer.parseInt(name.replace("db", "")))
                .collect(Collectors.toSet());
    }

    @Option(
            names = "--redis-cluster",
            fallbackValue = "true",
            description = "Answer as a Redis cluster, for clients in cluster mode. Every node still takes every key. "
                    + "Give it to all nodes.")
    private boolean isClusterMode;

    @Option(
            names = "--redis-advertise",
            paramLabel = "HOST:PORT",
            converter = HostPortConverter.class,
            description =
                    "Address of the Redis port that SENTINEL and CLUSTER tell clients. Default: that of --redis, with the host of "
                            + "--advertise in place of a wildcard.")
    private @Nullable HostPort advertise;

    @Option(
            names = "--redis-sentinel-names",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "mymaster",
            description = "Names of the masters that SENTINEL MASTERS lists. Default: ${DEFAULT-VALUE}.")
    private List<String> sentinelNames = new ArrayList<>();

    private LocalSentinel.Options sentinel() {
        UsageException.refuse(
                advertise != null && (advertise.isWildcard() || advertise.port() == 0),
                "--redis-advertise needs a host and a port that clients can reach");
        UsageException.refuse(
                !sentinelNames.stream().allMatch(name -> name.matches("[!-~]{1,1024}")),
                "--redis-sentinel-names takes names of printable ASCII without spaces");
        return new LocalSentinel.Options(List.copyOf(sentinelNames), Optional.ofNullable(advertise), level);
    }

    @Option(
            names = "--redis-strict-database",
            paramLabel = "N|none",
            description =
                    "Number of the Redis database with the strict keys: 1 to 15, or none. A changed value moves it "
                            + "for the whole cluster. Default: what the cluster has agreed on, at first 1.")
    private @Nullable String strictDatabase;

    @Mixin
    private CacheOptions caches = new CacheOptions();

    @Mixin
    private ShardOptions shards = new ShardOptions();

    private OptionalInt strictDatabase() {
        if (strictDatabase == null) {
            return OptionalInt.empty();
        }
        UsageException.refuse(
                !strictDatabase.matches("[1-9]|1[0-5]|none"), "--redis-strict-database is 1 to 15, or none");
        return OptionalInt.of(
                strictDatabase.equals("none") ? KeyspaceSettings.NO_STRICT_DATABASE : Integer.parseInt(strictDatabase));
    }

    boolean hasPort() {
        return listen != null;
    }

    String keyspaceEvents() {
        try {
            return EventLetters.canonical(keyspaceEvents);
        } catch (IllegalArgumentException refused) {
            throw new UsageException("--redis-keyspace-events: " + refused.getMessage());
        }
    }

    /** The settings that the options make, or a usage error. */
    Optional<NodeSettings.RedisChoice> settings(boolean runsReplication, SecurityOptions security) {
        Optional<ShardOptions.ShardAddresses> second = shards.settings(listen, security);
        if (listen == null) {
            return Optional.empty();
        }
        UsageException.refuse(!runsReplication, "--redis is for the process that runs the replication layer");
        security.requireProtected("--redis", listen);
        OptionalInt strict = strictDatabase();
        return Optional.of(new NodeSettings.RedisChoice(
                listen,
                level,
                !noScripts,
                redelivering(),
                isClusterMode,
                strict,
                caches.caches(strict.orElse(KeyspaceSettings.DEFAULT.strictDatabase())),
                sentinel(),
                second));
    }
}
