package io.dotkv.redis.monitor;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.EndedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls, times and errors of commands, and how many reads have found their keys. Any thread. */
public final class CommandStatistics {

    /** Scripts can make up error codes, so the number and length of the counted codes are bounded. */
    private static final int MAX_CODES = 128;

    private static final int MAX_CODE_CHARS = 32;
    private static final Set<String> SIZES =
            Set.of("exists", "touch", "strlen", "hlen", "llen", "scard", "zcard", "xlen");
    private static final Reply NO_TYPE = new Reply.Status("none");

    private final ConcurrentHashMap<String, OfCommand> commands = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, LongAdder> errors = new ConcurrentHashMap<>();
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();

    private static final class OfCommand {
        /** Bucket n counts the calls of more than 2^(n-1) and up to 2^n microseconds. */
        final LongAdder[] buckets = Stream.generate(LongAdder::new).limit(32).toArray(LongAdder[]::new);

        final LongAdder nanos = new LongAdder();
        final LongAdder rejected = new LongAdder();
        final LongAdder failed = new LongAdder();
    }

    /** @param upToMicros for powers of two, how many calls of the command have taken at most so many microseconds */
    public record Calls(
            String name, long count, long micros, long rejected, long failed, SortedMap<Long, Long> upToMicros) {}

    private record Lookups(int hits, int misses) {
        static final Lookups NONE = new Lookups(0, 0);
        static final Lookups HIT = new Lookups(1, 0);
        static final Lookups MISS = new Lookups(0, 1);
    }

    public void ended(CommandSpec command, Request request, Reply reply, long nanos) {
        Lookups lookups = lookupsOf(command, request, reply);
        count(command, nanos, codeOf(reply), lookups.hits, lookups.misses);
    }

    /** Summarizes a command that has run here for another node's client, so that the client's node can count it. */
    public static EndedCall summaryOf(
            CommandSpec command, Request request, Reply reply, long nanos, List<Bytes> slowWords) {
        Lookups lookups = lookupsOf(command, request, reply);
        return new EndedCall(command.name(), nanos, codeOf(reply), lookups.hits, lookups.misses, slowWords);
    }

    public void ended(CommandSpec command, EndedCall call) {
        count(command, call.nanos(), call.error(), call.hits(), call.misses());
    }

    private void count(CommandSpec command, long nanos, String error, int found, int missed) {
        OfCommand own = of(command);
        int bucket = Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, nanos / 1_000 - 1));
        own.buckets[Math.min(bucket, own.buckets.length - 1)].increment();
        own.nanos.add(nanos);
        if (!error.isEmpty()) {
            own.failed.increment();
            countError(error);
        }
        if (found > 0) {
            hits.add(found);
        }
        if (missed > 0) {
            misses.add(missed);
        }
    }

    public void refused(@Nullable CommandSpec command, Reply.Failed refusal) {
        if (command != null) {
            of(command).rejected.increment();
        }
        countError(codeOf(refusal));
    }

    private OfCommand of(CommandSpec command) {
        OfCommand known = commands.get(command.name());
        return known != null ? known : commands.computeIfAbsent(command.name(), _ -> new OfCommand());
    }

    /** The code of an error reply; empty for any other reply. */
    private static String codeOf(Reply reply) {
        if (!(reply instanceof Reply.Failed(String text, var _))) {
            return "";
        }
        int end = text.indexOf(' ');
        return end > 0 && end <= MAX_CODE_CHARS ? text.substring(0, end) : "ERR";
    }

    private void countError(String code) {
        boolean isKept = errors.containsKey(code)
                || (errors.size() < MAX_CODES
                        && code.chars().allMatch(each -> (each >= 'A' && each <= 'Z') || each == '_'));
        errors.computeIfAbsent(isKept ? code : "ERR", _ -> new LongAdder()).increment();
    }

    /**
     * Infers the hits and misses of a read from its reply. Only the replica knows whether a key exists, so an empty
     * reply counts as a miss.
     */
    private static Lookups lookupsOf(CommandSpec command, Request request, Reply reply) {
        if (reply instanceof Reply.Failed
                || !command.has(CommandSpec.Flag.READONLY)
                || command.keys().first() <= 0) {
            return Lookups.NONE;
        }
        String name = command.name();
        int keys = 1;
        long found = 1;
        if (reply instanceof Reply.Nil || reply.equals(NO_TYPE)) {
            found = 0;
        } else if (reply instanceof Reply.Int(long value)) {
            keys = SIZES.contains(name) ? request.words().size() - 1 : 1;
            found = SIZES.contains(name) ? value : value == -2 ? 0 : 1;
        } else if (reply instanceof Reply.Items all) {
            keys = name.equals("mget") ? all.items().size() : 1;
            found = all.items().stream()
                    .filter(each -> !(each instanceof Reply.Nil))
                    .limit(keys)
                    .count();
        }
        int hit = Math.clamp(found, 0, keys);
        return keys == 1 ? (hit == 1 ? Lookups.HIT : Lookups.MISS) : new Lookups(hit, keys - hit);
    }

    /** The figures of the commands that have been called, in the order of their names. */
    public List<Calls> calls() {
        List<Calls> all = new ArrayList<>();
        new TreeMap<>(commands).forEach((name, own) -> {
            SortedMap<Long, Long> upTo = new TreeMap<>();
            long count = 0;
            for (int bucket = 0; bucket < own.buckets.length; bucket++) {
                long more = own.buckets[bucket].sum();
                count += more;
                if (more > 0) {
                    upTo.put(1L << bucket, count);
                }
            }
            all.add(new Calls(name, count, own.nanos.sum() / 1_000, own.rejected.sum(), own.failed.sum(), upTo));
        });
        return all;
    }

    /** The numbers of error replies, by their first word. */
    public SortedMap<String, LongAdder> errors() {
        return new TreeMap<>(errors);
    }

    public long hits() {
        return hits.sum();
    }

    public long misses() {
        return misses.sum();
    }

    public void reset() {
        commands.clear();
        errors.clear();
        hits.reset();
        misses.reset();
    }
}
