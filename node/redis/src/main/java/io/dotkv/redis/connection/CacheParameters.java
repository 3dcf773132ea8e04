package io.dotkv.redis.connection;

import static io.dotkv.redis.session.ConfigParameter.refusal;

import com.google.common.base.Ascii;
import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.SettingsRegister;
import io.dotkv.redis.session.ConfigParameter;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code maxmemory} and {@code maxmemory-policy}, which belong to the selected database. Any thread. */
public record CacheParameters(SettingsRegister register) {
    private static final String SIZE = "maxmemory";
    private static final String POLICY = "maxmemory-policy";
    private static final Pattern BYTES = Pattern.compile("([0-9]{1,19})([kmg]?)(b?)");

    /** Without faults, the storages have new settings after so long. */
    private static final long SPREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    public ConfigParameter size() {
        return new OfDatabase(SIZE, register, CacheLimit::maxBytes, value -> {
            long bytes = bytesOf(value);
            return limit -> new CacheLimit(limit.policy(), bytes);
        });
    }

    public ConfigParameter policy() {
        return new OfDatabase(POLICY, register, CacheLimit::policy, value -> {
            EvictionPolicy policy = EvictionPolicy.named(value)
                    .orElseThrow(() -> refusal(
                            POLICY,
                            "argument(s) must be one of the following: "
                                    + Stream.of(EvictionPolicy.values())
                                            .map(String::valueOf)
                                            .collect(Collectors.joining(", "))));
            return limit -> new CacheLimit(policy, limit.maxBytes());
        });
    }

    /** As in Redis, {@code 1k} is 1,000 bytes and {@code 1kb} is 1,024. */
    private static long bytesOf(String value) {
        Matcher parts = BYTES.matcher(Ascii.toLowerCase(value));
        Long number = parts.matches() ? Longs.tryParse(parts.group(1)) : null;
        if (number == null) {
            throw refusal(SIZE, "argument must be a memory value");
        }
        int power = List.of("", "k", "m", "g").indexOf(parts.group(2));
        return LongMath.saturatedMultiply(number, LongMath.pow(parts.group(3).isEmpty() ? 1_000 : 1_024, power));
    }

    private record OfDatabase(
            String name,
            SettingsRegister register,
            Function<CacheLimit, Object> part,
            Function<String, UnaryOperator<CacheLimit>> parser)
            implements ConfigParameter {
        @Override
        public String value() {
            return part.apply(register.current().cache(0)).toString();
        }

        @Override
        public String value(Session session) {
            return part.apply(register.current().cache(session.database())).toString();
        }

        @Override
        public Change parse(String value) {
            return new LimitChange(name, register, parser.apply(value));
        }
    }

    /**
     * A change of the selected database's limit, on which the cluster agrees in one step.
     *
     * @param name of the parameter that an error names
     */
    record LimitChange(String name, SettingsRegister register, UnaryOperator<CacheLimit> change)
            implements ConfigParameter.Change {
        LimitChange and(LimitChange next) {
            return new LimitChange(name, register, limit -> next.change.apply(change.apply(limit)));
        }

        /**
         * A client may write keys that must stay as soon as it has the reply. So the old policy must have ended, also
         * if another request has replaced it.
         */
        @Override
        public CompletionStage<?> apply(Session session) {
            int database = session.database();
            AtomicLong pauseNanos = new AtomicLong();
            return register.update(settings -> {
                        CacheLimit before = settings.cache(database);
                        CacheLimit after = change.apply(before);
                        if (after.equals(before)) {
                            return settings;
                        } else if (database == settings.strictDatabase()) {
                            throw refusal(
                                    name,
                                    "the strict database is never a cache; select another one, or move it with --redis-strict-database");
                        }
                        pauseNanos.set(SPREAD_NANOS);
                        return settings.withCache(database, after);
                    })
                    .thenApply(Errors::orThrow)
                    .thenCompose(_ -> register.oldPoliciesEnded())
                    .thenRunAsync(() -> {}, task -> session.scheduler().schedule(task, pauseNanos.get()));
        }
    }
}
