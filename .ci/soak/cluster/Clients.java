import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.redisson.Redisson;
import org.redisson.api.options.KeysScanOptions;
import org.redisson.config.Config;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisCluster;

/** A client of each Java library, on a thread of its own. */
public final class Clients {

    public static void main(String[] ports) {
        String node = "127.0.0.1:" + ports[0];
        write("Jedis", () -> jedis(node));
        write("Lettuce", () -> lettuce("Lettuce", RedisClusterClient.create("redis://" + node)));
        write("Lettuce-refresh", () -> {
            var client = RedisClusterClient.create("redis://" + node + "?timeout=5s");
            var refresh = ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(Duration.ofSeconds(5));
            client.setOptions(ClusterClientOptions.builder()
                    .topologyRefreshOptions(refresh.build())
                    .build());
            return lettuce("Lettuce-refresh", client);
        });
        write("Redisson", () -> redisson(node));
    }

    private static Runnable jedis(String node) {
        var client = new JedisCluster(Set.of(HostAndPort.from(node)));
        client.mset("{Jedis}:a", "1", "{Jedis}:b", "1");
        expectTwo(client.keys("{Jedis}:*").size());
        client.evalsha(client.scriptLoad("return 1"), 1, "Jedis");
        return () -> {
            client.set("{steady}Jedis", "1");
            client.get("{steady}Jedis");
        };
    }

    private static Runnable lettuce(String name, RedisClusterClient client) {
        var commands = client.connect().sync();
        commands.mset(Map.of(name + ":a", "1", name + ":b", "1"));
        expectTwo(commands.keys(name + ":*").size());
        expectTwo(ScanIterator.scan(commands, ScanArgs.Builder.matches(name + ":*")).stream()
                .distinct()
                .count());
        commands.scriptLoad("return 1");
        return () -> {
            commands.set("{steady}" + name, "1");
            commands.get("{steady}" + name);
        };
    }

    private static Runnable redisson(String node) {
        Config config = new Config();
        config.useClusterServers().addNodeAddress("redis://" + node);
        var client = Redisson.create(config);
        var lock = client.getLock("lock of Redisson");
        lock.lock();
        client.getAtomicLong("Redisson:a").set(1);
        client.getAtomicLong("Redisson:b").set(1);
        lock.unlock();
        expectTwo(client.getKeys()
                .getKeysStream(KeysScanOptions.defaults().pattern("Redisson:*"))
                .distinct()
                .count());
        var number = client.getAtomicLong("{steady}Redisson");
        return () -> {
            number.set(1);
            client.getBucket("{steady}absent").get();
        };
    }

    private static void expectTwo(long keys) {
        if (keys != 2) {
            throw new AssertionError(keys + " keys in place of 2");
        }
    }

    private static void write(String name, Supplier<Runnable> connect) {
        Runnable loop = () -> {
            for (Runnable write = connect.get(); ; LockSupport.parkNanos(200_000_000)) {
                try {
                    write.run();
                    System.out.println(name + " ok");
                } catch (RuntimeException error) {
                    System.out.println(name + " " + Objects.requireNonNullElse(error.getCause(), error));
                }
            }
        };
        new Thread(loop, name).start();
    }
}
