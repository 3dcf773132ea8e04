package io.dotkv.security;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.MapMaker;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.rpc.Code;
import io.dotkv.net.Passwords;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.tls.DeniedException;
import io.dotkv.tls.Secrets;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the passwords of a node, and slows down guesses. An address that has made too many is refused without a look at
 * what it sends, because a quick acceptance would tell it as much as a slow refusal. A wrong password that is repeated
 * is no new guess, so a client with an outdated one shuts nobody out. Any thread.
 */
final class PasswordCheck {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordCheck.class);

    /** An address has so many guesses at once, and then one in each interval. */
    private static final int BURST = 10;

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ADDRESSES = 10_000;
    private static final int NETWORK_BYTES_OF_IPV6 = 8;

    private final Optional<Path> file;
    private final LongSupplier nanoTime;
    private final Cache<HashCode, Guesses> guesses = CacheBuilder.newBuilder()
            .maximumSize(MAX_ADDRESSES)
            .expireAfterAccess(Duration.ofMinutes(10))
            .build();

    /** The password that each connection has sent last. It stays usable there during the guesses of others. */
    private final Map<OpenConnection, HashCode> proven =
            new MapMaker().weakKeys().makeMap();

    private volatile Accepted accepted;
    private boolean isUnreadable;

    /**
     * @param header has the first password
     * @param resembleTokens whether a password has the prefix of tokens
     */
    private record Accepted(List<HashCode> digests, String header, boolean resembleTokens) {
        static Accepted of(List<String> passwords) {
            return new Accepted(
                    passwords.stream().map(PasswordCheck::digestOf).toList(),
                    Passwords.header(passwords.getFirst()),
                    passwords.stream().anyMatch(password -> password.startsWith(Secrets.PREFIX)));
        }

        @Override
        public String toString() {
            return digests.size() + " passwords";
        }
    }

    /** The wrong guesses of one address. */
    private static final class Guesses {
        private final SequencedSet<HashCode> latest = new LinkedHashSet<>();

        /** When all guesses so far are paid for. */
        private long paidNanos;

        Guesses(long nowNanos) {
            paidNanos = nowNanos;
        }

        synchronized boolean includes(HashCode guess) {
            return latest.contains(guess);
        }

        synchronized boolean areTooMany(long nowNanos) {
            return paidNanos - nowNanos > (BURST - 1) * INTERVAL_NANOS;
        }

        synchronized void add(HashCode guess, long nowNanos) {
            paidNanos = nowNanos + Math.max(0, paidNanos - nowNanos) + INTERVAL_NANOS;
            latest.add(guess);
            if (latest.size() > BURST) {
                latest.removeFirst();
            }
        }
    }

    PasswordCheck(SecuritySettings.Password settings, LongSupplier nanoTime) {
        this.file = settings.file();
        this.nanoTime = nanoTime;
        this.accepted = Accepted.of(settings.first());
    }

    /** Equal ones are compared in constant time. */
    private static HashCode digestOf(String password) {
        return Hashing.sha256().hashString(password, StandardCharsets.UTF_8);
    }

    /** What this node sends to others. */
    String header() {
        return accepted.header;
    }

    /** Whether a secret is a password, or a {@link DeniedException} if its sender has to wait. */
    boolean admits(OpenConnection connection, String secret) {
        if (secret.startsWith(Secrets.PREFIX) && !accepted.resembleTokens) {
            // A token is no guess, although a node that has just started knows none of them.
            return false;
        }
        HashCode digest = digestOf(secret);
        boolean isRight = accepted.digests.contains(digest);
        if (isRight && digest.equals(proven.get(connection))) {
            return true;
        }
        long nowNanos = nanoTime.getAsLong();
        HashCode network = networkOf(connection.address());
        Guesses earlier = guesses.getIfPresent(network);
        if (earlier != null && !isRight && earlier.includes(digest)) {
            return false;
        } else if (earlier != null && earlier.areTooMany(nowNanos)) {
            throw new DeniedException(
                    Code.RESOURCE_EXHAUSTED,
                    "TOO_MANY_GUESSES",
                    "Too many wrong passwords have come from this address, so this one was not checked.",
                    TimeUnit.NANOSECONDS.toMillis(INTERVAL_NANOS));
        } else if (isRight) {
            proven.put(connection, digest);
        } else {
            guesses.asMap().computeIfAbsent(network, _ -> new Guesses(nowNanos)).add(digest, nowNanos);
        }
        return isRight;
    }

    /** One machine can have all addresses of a network of IPv6. */
    private static HashCode networkOf(InetAddress address) {
        byte[] bytes = address.getAddress();
        return HashCode.fromBytes(
                address instanceof Inet6Address ? Arrays.copyOf(bytes, NETWORK_BYTES_OF_IPV6) : bytes);
    }

    /** A file that is missing or empty, as in the middle of a change, leaves the former passwords. One thread. */
    void reload() {
        if (file.isEmpty()) {
            return;
        }
        try {
            Accepted newest = Accepted.of(Passwords.in(file.get()));
            isUnreadable = false;
            if (!newest.equals(accepted)) {
                accepted = newest;
                LOG.info(
                        "The password file has changed, and has {} now.",
                        newest.digests.size() == 1 ? "one password" : newest);
            }
        } catch (IOException e) {
            if (!isUnreadable) {
                LOG.warn("The former passwords stay in use: {}.", e.getMessage());
            }
            isUnreadable = true;
        }
    }
}
