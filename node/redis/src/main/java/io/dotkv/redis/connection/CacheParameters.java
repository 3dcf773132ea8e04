package io.dotkv.redis.connection;

import static io.dotkv.redis.session.ConfigParameter.refusal;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.redis.database.DeclaredCaches;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.SettingsRegister;
import io.dotkv.redis.session.ConfigParameter;
import io.dotkv.redis.session.Session;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code maxmemory} and {@code maxmemory-policy}, which belong to the selected database. Any thread. */
public record CacheParameters(SettingsRegister register) {
    private static final String SIZE = "maxmemory";
    private static final String POLICY = "maxmemory-policy";

    /** Without faults, the storages have new settings after so long. */
    private static final long SPREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    public ConfigParameter size() {
        return new OfDatabase(SIZE, register, CacheLimit::maxBytes, value -> {
            long bytes =
                    DeclaredCaches.bytesOf(value).orElseThrow(() -> refusal(SIZE, "argument must be a memory value"));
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
                                    "the strict database is never a cache. " + KeyspaceSettings.adviceFor(database));
                        }
                        if (after.policy() != before.policy()) {
                            requireNoOtherOption(database, after.policy());
                        }
                        pauseNanos.set(SPREAD_NANOS);
                        return settings.withCache(database, after);
                    })
                    .thenApply(Errors::orThrow)
                    .thenCompose(_ -> register.oldPoliciesEnded())
                    .thenRunAsync(() -> {}, task -> session.scheduler().schedule(task, pauseNanos.get()));
        }

        /** The next start would bring the option's policy back, and might evict keys that the client believes safe. */
        private void requireNoOtherOption(int database, EvictionPolicy wanted) {
            if (register.declared().policies().getOrDefault(database, wanted) != wanted) {
                throw refusal(
                        POLICY,
                        "the option --redis-maxmemory-policy sets the policy of this database at each start; change that option");
            }
        }
    }
}
