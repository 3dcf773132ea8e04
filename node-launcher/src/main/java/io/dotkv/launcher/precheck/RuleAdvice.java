package io.dotkv.launcher.precheck;

import com.google.common.collect.ImmutableSet;
import io.dotkv.kernel.PartitionRule;

/**
 * The rule by which a database of a Redis should be partitioned. Redis counts commands only for the whole server, and
 * does not tell their keys, so this is a guess.
 *
 * @param reason continues a sentence after "because"
 */
record RuleAdvice(int database, PartitionRule rule, String reason) {
    /** The commands that change several keys as a unit. */
    static final ImmutableSet<String> PROGRAMS =
            ImmutableSet.of("eval", "evalsha", "fcall", "exec", "lmove", "blmove", "rpoplpush", "brpoplpush", "smove");

    /** A tenth of a small disk. */
    private static final long MOST_BYTES_IN_ONE_PIECE = 10_000_000_000L;

    static RuleAdvice of(int database, RedisUsage usage) {
        KeyPatterns keys = usage.patternsOf(database);
        if ("yes".equals(usage.parameters.get(NodeAdvice.CLUSTER))) {
            return new RuleAdvice(database, PartitionRule.SLOT, "its programs are written for a Redis cluster");
        }
        if (keys.hasUntaggedQueue() || (usage.runsPrograms && keys.hasUntaggedCollection())) {
            String sign = keys.hasUntaggedQueue()
                    ? "it has a job queue without a {tag}"
                    : "it has collections without a {tag}, and the server runs scripts or transactions";
            return usage.databases()
                                    .getOrDefault(database, RedisUsage.DatabaseUse.NONE)
                                    .cacheBytes()
                            <= MOST_BYTES_IN_ONE_PIECE
                    ? new RuleAdvice(database, PartitionRule.DATABASE, sign)
                    : new RuleAdvice(
                            database,
                            PartitionRule.SLOT,
                            "it is too large for one partition. But " + sign
                                    + ", so give those keys a tag or a database of their own");
        }
        return keys.sharesATagByAccident()
                ? new RuleAdvice(database, PartitionRule.KEY, "most of its keys share one {tag}")
                : new RuleAdvice(
                        database, PartitionRule.SLOT, "nothing shows that keys without a common {tag} belong together");
    }

    /** As {@code --partition-by} takes it. */
    String assignment() {
        return database + "=" + rule;
    }

    String sentence() {
        return assignment() + ", because " + reason + ".";
    }
}
