package io.dotkv.client;

import io.dotkv.client.admin.Admin;
import io.dotkv.client.admin.AsyncAdmin;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.Retry;
import io.dotkv.client.call.TraceSampler;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.data.Codec;
import io.dotkv.client.feeds.Feeds;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.ClientSettings;
import io.dotkv.client.internal.TraceStart;
import io.dotkv.client.keys.Keys;
import io.dotkv.client.locks.Locks;
import io.dotkv.client.strict.Strict;
import io.dotkv.client.types.Types;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/**
 * A client of one cluster. Make one for the whole program, and close it at the end.
 *
 * <pre>{@code
 * try (DotKv db = DotKv.connect("localhost:3001")) {
 *     db.keys().put("greeting", "hello");
 * }
 * }</pre>
 *
 * <p>It finds the other nodes, sends each call to a replica of its key, and retries through another node what is safe
 * to retry. In a cluster with regions it stays in the region of its first endpoint, and calls a node of another region
 * only if that is an endpoint too. A call that fails nevertheless throws a {@link DotKvException}.
 *
 * <p>Threading: any thread. The stages of asynchronous calls complete on the client's one I/O thread, so what depends
 * on them must not block, or must run on an executor.
 */
public final class DotKv implements AutoCloseable {
    private final Caller caller;
    private final boolean isBorrowed;

    private DotKv(Caller caller, boolean isBorrowed) {
        this.caller = caller;
        this.isBorrowed = isBorrowed;
    }

    /**
     * A client with the default settings. It also succeeds while no node is up.
     *
     * @param endpoints one or more nodes, as {@code host:port,host:port}
     */
    public static DotKv connect(String endpoints) {
        return builder().endpoints(endpoints).build();
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Ordinary keys, with text as keys and values. */
    public Keys<String, String> keys() {
        return keys(Codec.text());
    }

    /** Ordinary keys, with text as keys. */
    public <V> Keys<String, V> keys(Codec<V> values) {
        return keys(Codec.text(), values);
    }

    /** Ordinary keys. */
    public <K, V> Keys<K, V> keys(Codec<K> keys, Codec<V> values) {
        return new Keys<>(caller, keys, values);
    }

    /** Counters, sets, flags, registers and maps, with text as keys, elements and values. */
    public Types<String, String> types() {
        return types(Codec.text());
    }

    /** Data types, with text as keys. */
    public <V> Types<String, V> types(Codec<V> values) {
        return types(Codec.text(), values);
    }

    /** Data types. */
    public <K, V> Types<K, V> types(Codec<K> keys, Codec<V> values) {
        return new Types<>(caller, keys, values);
    }

    /** Sets, hashes, sorted sets and lists of any size, with text as keys, members and values. */
    public CollectionKeys<String, String> collections() {
        return collections(Codec.text());
    }

    /** Collections, with text as keys. */
    public <V> CollectionKeys<String, V> collections(Codec<V> values) {
        return collections(Codec.text(), values);
    }

    /** Collections. */
    public <K, V> CollectionKeys<K, V> collections(Codec<K> keys, Codec<V> values) {
        return new CollectionKeys<>(caller, keys, values);
    }

    /** Linearizable keys with text as values, and sequences. */
    public Strict<String> strict() {
        return strict(Codec.text());
    }

    /** Linearizable keys with other values. */
    public <V> Strict<V> strict(Codec<V> values) {
        return new Strict<>(caller, values);
    }

    /** Locks, elections and leases. */
    public Locks locks() {
        return new Locks(caller);
    }

    /** Change feeds, consumer groups and the history, with text as keys and values. */
    public Feeds<String, String> feeds() {
        return feeds(Codec.text());
    }

    public <V> Feeds<String, V> feeds(Codec<V> values) {
        return feeds(Codec.text(), values);
    }

    public <K, V> Feeds<K, V> feeds(Codec<K> keys, Codec<V> values) {
        return new Feeds<>(caller, keys, values);
    }

    /** What operators do: the cluster, single nodes, and security. */
    public Admin admin() {
        return new Admin(new AsyncAdmin(caller));
    }

    /** The same client, whose calls the nodes trace if the sampler says so. Its calls do not share a stream. */
    public DotKv withTracing(TraceSampler sampler) {
        return new DotKv(caller.intercepted(node -> TraceStart.at(node, sampler)), isBorrowed);
    }

    /**
     * Loads the classes of the transport, as the first client of a process otherwise does. A short program can do that
     * on another thread while it starts. It connects to nothing.
     */
    public static void warmUp() {
        new Channels().close();
    }

    /** The timeout of each call. */
    public Duration timeout() {
        return caller.timeout();
    }

    /** The same client with another timeout for each call. */
    public DotKv withTimeout(Duration timeout) {
        return new DotKv(caller.withTimeout(timeout), isBorrowed);
    }

    /**
     * The same client with a fixed timeout for each attempt. That of the call then only says how long attempts begin.
     */
    public DotKv withAttemptTimeout(Duration timeout) {
        return new DotKv(caller.withAttemptTimeout(timeout), isBorrowed);
    }

    /** The same client with other rules for retries. */
    public DotKv withRetry(Retry retry) {
        return new DotKv(caller.withRetry(retry), isBorrowed);
    }

    /** The same client, calling this node and no other. */
    public DotKv at(Endpoint node) {
        return at(List.of(node));
    }

    /** The same client, calling these nodes in this order, and no others. */
    public DotKv at(List<Endpoint> nodes) {
        return new DotKv(caller.at(nodes), isBorrowed);
    }

    /** The same client for code that closes what it gets: its {@link #close} does nothing. */
    public DotKv borrowed() {
        return new DotKv(caller, true);
    }

    /** The nodes that calls can go to now: those that were given, and those that were found. */
    public List<Endpoint> endpoints() {
        return caller.endpoints();
    }

    /**
     * Ends the watches, gives up the locks, fails the calls in flight, and closes the connections, also for all views
     * of this client.
     */
    @Override
    public void close() {
        if (!isBorrowed) {
            caller.close();
        }
    }

    /** The settings of a client. Only the endpoints are required. */
    public static final class Builder {
        private List<Endpoint> endpoints = List.of();
        private Credentials credentials = Credentials.NONE;
        private Duration timeout = Duration.ofSeconds(20);
        private Retry retry = Retry.FAIL_OVER;
        private boolean discovery = true;
        private boolean pipelining = true;
        private int maxInFlight = 1024;
        private long maxPendingBytes = 64 << 20;

        private Builder() {}

        /** Nodes of one cluster, as {@code host:port,host:port}. */
        public Builder endpoints(String endpoints) {
            return endpoints(Endpoint.parseAll(endpoints));
        }

        public Builder endpoints(List<Endpoint> endpoints) {
            this.endpoints = endpoints.stream().distinct().toList();
            return this;
        }

        /** Default: none, and no TLS. */
        public Builder credentials(Credentials credentials) {
            this.credentials = credentials;
            return this;
        }

        /** For each call with all its attempts. Default: 20 s. */
        public Builder timeout(Duration timeout) {
            this.timeout = timeout;
            return this;
        }

        /** Default: {@link Retry#FAIL_OVER}. */
        public Builder retry(Retry retry) {
            this.retry = retry;
            return this;
        }

        /**
         * Whether the client finds the other nodes, prefers the replicas of a key, and avoids nodes that have failed.
         * Otherwise each call tries the given endpoints in their order. Default: true.
         */
        public Builder discovery(boolean discovery) {
            this.discovery = discovery;
            return this;
        }

        /** Whether small calls share one stream to each node, which is faster than single calls. Default: true. */
        public Builder pipelining(boolean pipelining) {
            this.pipelining = pipelining;
            return this;
        }

        /** How many calls are sent at once. Further ones wait within their timeout. Default: 1,024. */
        public Builder maxInFlight(int calls) {
            this.maxInFlight = calls;
            return this;
        }

        /**
         * How much memory the calls in flight and those that wait may take. Further ones fail at once, with the reason
         * {@code CLIENT_OVERLOADED}. Default: 64 MiB.
         */
        public Builder maxPendingBytes(long bytes) {
            this.maxPendingBytes = bytes;
            return this;
        }

        /** @throws UncheckedIOException if a file of the credentials cannot be used */
        public DotKv build() {
            ClientSettings settings =
                    new ClientSettings(endpoints, credentials, discovery, pipelining, maxInFlight, maxPendingBytes);
            return new DotKv(Caller.connect(settings, timeout, retry), false);
        }
    }
}
