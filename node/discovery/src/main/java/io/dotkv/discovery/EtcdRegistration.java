package io.dotkv.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dotkv.discovery.EtcdGateway.Entry;
import io.dotkv.discovery.EtcdGateway.Reply;
import io.dotkv.net.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the key {@code PREFIX/NAME} in etcd, with the address of this node, under a lease. It writes only if the key is
 * missing or different, since etcd keeps every revision. It works on a thread of its own, and failures are only logged.
 */
final class EtcdRegistration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdRegistration.class);
    private static final int LEASE_SECONDS = 15;
    private static final int MAX_KEYS = 1000;
    private static final Duration REVOCATION = Duration.ofSeconds(1);

    private final EtcdGateway etcd;
    private final String prefix;
    private volatile @Nullable Thread thread;

    /** 0 while there is none. */
    private long lease;

    EtcdRegistration(EtcdGateway etcd, String prefix) {
        this.etcd = etcd;
        this.prefix = prefix;
    }

    /** The addresses of all nodes under a prefix. Keys further down belong to other clusters. */
    static List<String> addresses(EtcdGateway etcd, String prefix) throws IOException, InterruptedException {
        // The digit 0 follows the slash.
        Map<String, ?> range =
                Map.of("key", encode(prefix + "/"), "range_end", encode(prefix + "0"), "limit", MAX_KEYS);
        return entries(etcd.call("kv/range", range)).stream()
                .filter(entry -> decode(entry.key()).lastIndexOf('/') == prefix.length())
                .map(entry -> decode(entry.value()).strip())
                .toList();
    }

    void start(String node, HostPort address, Duration renewal) {
        thread = Thread.ofPlatform()
                .daemon()
                .name("dotkv-etcd-lease")
                .start(() -> keep(prefix + "/" + node, address.toString(), renewal));
    }

    private void keep(String key, String address, Duration renewal) {
        try {
            boolean wasFailing = false;
            while (true) {
                wasFailing = !tryToRenew(key, address, wasFailing);
                Thread.sleep(renewal);
            }
        } catch (InterruptedException stopped) {
            revoke();
        }
    }

    private boolean tryToRenew(String key, String address, boolean wasFailing) throws InterruptedException {
        try {
            if (renew(key, address) || wasFailing) {
                LOG.info("This node is registered in etcd as {}.", key);
            }
            return true;
        } catch (IOException | RuntimeException e) {
            if (!wasFailing) {
                LOG.warn("This node cannot register as {}, and goes on trying: {}", key, e.getMessage());
            }
            return false;
        }
    }

    /** Whether the key had to be written. */
    private boolean renew(String key, String address) throws IOException, InterruptedException {
        if (lease == 0 || !isAlive()) {
            lease = etcd.call("lease/grant", Map.of("TTL", LEASE_SECONDS)).lease();
        }
        if (lease == 0) {
            throw new IOException("etcd has granted no lease");
        }
        Entry own = new Entry(encode(key), encode(address), lease);
        if (entries(etcd.call("kv/range", Map.of("key", encode(key)))).contains(own)) {
            return false;
        }
        var _ = etcd.call(
                "kv/put", Map.of("key", encode(key), "value", encode(address), "lease", Long.toString(lease)));
        return true;
    }

    private boolean isAlive() throws IOException, InterruptedException {
        Reply renewed =
                etcd.call("lease/keepalive", Map.of("ID", Long.toString(lease))).result();
        return renewed != null && renewed.seconds() > 0;
    }

    private void revoke() {
        try {
            if (lease != 0) {
                var _ = etcd.call("lease/revoke", Map.of("ID", Long.toString(lease)));
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("the registration in etcd ends with its lease", e);
        }
    }

    private static List<Entry> entries(Reply range) {
        return range.kvs() == null
                ? List.of()
                : range.kvs().stream().filter(Objects::nonNull).toList();
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static String decode(@Nullable String base64) {
        return base64 == null ? "" : new String(Base64.getDecoder().decode(base64), UTF_8);
    }

    /** Revokes the lease, and waits for that at most a second. */
    @Override
    public void close() {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
            try {
                var _ = running.join(REVOCATION);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
