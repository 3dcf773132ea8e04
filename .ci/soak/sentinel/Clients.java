import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.redisson.Redisson;
import org.redisson.config.Config;
import redis.clients.jedis.JedisSentinelPool;

/** A client of each Java library, on a thread of its own. */
public final class Clients {

    public static void main(String[] ports) {
        List<String> nodes = Stream.of(ports).map(port -> "127.0.0.1:" + port).toList();
        RedisURI uri = RedisURI.create("redis-sentinel://" + String.join(",", nodes) + "?timeout=5s#mymaster");
        RedisClient lettuce = RedisClient.create();
        write("Jedis", () -> {
            var pool = new JedisSentinelPool("mymaster", new LinkedHashSet<>(nodes));
            return () -> {
                try (var jedis = pool.getResource()) {
                    jedis.set("Jedis", "1");
                }
            };
        });
        write("Lettuce", () -> {
            var commands = lettuce.connect(uri).sync();
            return () -> commands.set("Lettuce", "1");
        });
        write("Lettuce-MasterReplica", () -> {
            var commands = MasterReplica.connect(lettuce, StringCodec.UTF8, uri).sync();
            return () -> commands.set("Lettuce-MasterReplica", "1");
        });
        write("Redisson", () -> {
            Config config = new Config();
            var sentinels = config.useSentinelServers().setMasterName("mymaster");
            nodes.forEach(node -> sentinels.addSentinelAddress("redis://" + node));
            var number = Redisson.create(config).getAtomicLong("Redisson");
            return () -> number.set(1);
        });
    }

    private static void write(String name, Supplier<Runnable> connect) {
        Runnable loop = () -> {
            for (Runnable write = connect.get(); ; LockSupport.parkNanos(200_000_000)) {
                try {
                    write.run();
                    System.out.println(name + " ok");
                } catch (RuntimeException error) {
                    System.out.println(name + " " + error);
                }
            }
        };
        new Thread(loop, name).start();
    }
}
