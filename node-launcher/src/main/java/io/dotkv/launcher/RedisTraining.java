package io.dotkv.launcher;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The Redis traffic of a {@link ClassCacheTraining}: what caches, queues and locks send most. */
final class RedisTraining {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int KEYS = 500;

    /** Each entry is sent at once. In the commands, @ stands for a number that changes, and VALUE for a value. */
    private static final List<List<String>> PIPELINES = List.of(
            List.of("SET key:@ VALUE"),
            List.of("GET key:@"),
            Collections.nCopies(8, "SET key:@ VALUE"),
            Collections.nCopies(8, "GET key:@"),
            List.of("SET lock:@ VALUE NX PX 200", "INCR count:@", "EXPIRE count:@ 60", "DEL key:@", "EXISTS key:@"),
            List.of("HSET hash:@ data VALUE at @", "HGETALL hash:@", "MGET key:@ lock:@", "PUBLISH news @", "PING"),
            List.of("MULTI", "SADD queues @", "LPUSH queue VALUE", "EXEC"),
            List.of("BRPOPLPUSH queue active 1"),
            List.of("EVAL SCRIPT 3 active done job:@ @"),
            List.of("EVAL JOB 5 id waiting taken marker events VALUE", "BZPOPMIN marker 1"));

    private static final String SCRIPT = """
            local job = cjson.decode(cjson.encode({data = redis.call('rpop', KEYS[1])}))
            redis.call('zadd', KEYS[2], ARGV[1], KEYS[3])
            redis.call('hincrby', KEYS[3], 'attempts', 1)
            redis.call('pexpire', KEYS[3], 60000)
            for _, due in ipairs(redis.call('zrangebyscore', KEYS[2], 0, 100)) do redis.call('zrem', KEYS[2], due) end
            return {job.data, redis.call('hget', KEYS[3], 'attempts'), 1}""";

    /** The life of a job in a queue such as BullMQ. */
    private static final String JOB = """
            local options = cmsgpack.unpack(cmsgpack.pack({prefix = 'task:', delay = 0}))
            local id = redis.call('incr', KEYS[1])
            local key = options.prefix .. id
            local function emit(...) redis.call('xadd', KEYS[5], 'maxlen', '~', 10000, '*', 'id', id, ...) end
            redis.call('hmset', key, 'data', ARGV[1], 'options', cjson.encode(options), 'delay', options.delay)
            redis.call('lpush', KEYS[2], id)
            redis.call('zadd', KEYS[4], 0, id)
            emit('event', 'waiting')
            redis.call('rpoplpush', KEYS[2], KEYS[3])
            redis.call('set', key .. ':lock', id, 'px', 30000)
            emit('event', 'active')
            local job = redis.call('hgetall', key)
            if redis.call('exists', key) == 1 and tonumber(redis.call('hmget', key, 'delay', 'at')[1]) <= #job then
              redis.call('lrem', KEYS[3], -1, redis.call('get', key .. ':lock'))
              redis.call('del', key .. ':lock', key)
            end
            return {job, redis.call('llen', KEYS[2]) + redis.call('zcard', KEYS[4])}""";

    private RedisTraining() {}

    /** Sends all pipelines so many times, on each of so many connections to each address. */
    static void run(List<String> addresses, int connections, int rounds) {
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (int client = 0; client < connections * addresses.size(); client++) {
            HostAndPort address = HostAndPort.fromString(addresses.get(client % addresses.size()));
            int first = 37 * client;
            clients.add(CompletableFuture.runAsync(() -> send(address, first, rounds), Thread.ofPlatform()::start));
        }
        clients.forEach(CompletableFuture::join);
    }

    private static void send(HostAndPort address, int first, int rounds) {
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            BufferedReader replies =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            int number = first;
            for (int sent = 0; sent < rounds * PIPELINES.size(); sent++) {
                List<String> pipeline = PIPELINES.get(sent % PIPELINES.size());
                StringBuilder requests = new StringBuilder();
                for (String command : pipeline) {
                    encode(command, 7 * number++ % KEYS, requests);
                }
                socket.getOutputStream().write(requests.toString().getBytes(StandardCharsets.UTF_8));
                skip(replies, pipeline.size());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void encode(String command, int number, StringBuilder requests) {
        List<String> words = Splitter.on(' ').splitToList(command);
        requests.append('*').append(words.size()).append("\r\n");
        for (String word : words) {
            String text = switch (word) {
                case "SCRIPT" -> SCRIPT;
                case "JOB" -> JOB;
                case "VALUE" -> "v".repeat(1 + number);
                default -> word.replace("@", Integer.toString(number));
            };
            requests.append('$')
                    .append(text.length())
                    .append("\r\n")
                    .append(text)
                    .append("\r\n");
        }
    }

    /** No value of the training has a line break. Errors other than ERR only tell of a busy machine. */
    private static void skip(BufferedReader replies, int count) throws IOException {
        for (int left = count; left > 0; left--) {
            String line = replies.readLine();
            if (line == null || line.startsWith("-ERR")) {
                throw new IOException("a node of the training has replied " + line);
            } else if (line.startsWith("*")) {
                skip(replies, Integer.parseInt(line.substring(1)));
            } else if (line.startsWith("$") && !line.equals("$-1")) {
                var _ = replies.readLine();
            }
        }
    }
}
