package io.dotkv.simulation.queue;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Transactions, scripts and pipelines that each add one member to three sets. In the end an acknowledged member is in
 * all three, and that of a refused program in none. With a home, that of any program is in all or none, and a pipeline
 * has left a prefix.
 */
public final class MarkHistory implements CommandHistory {
    private static final String PREFIX = "marks:";

    /** The keys of the sets. */
    public static final List<String> KEYS = new JobQueue(PREFIX).sharedKeys();

    private final JobQueue sets;
    private final History history;
    private final LongPredicate areProgramsWhole;
    private final LongPredicate leavePipelinesPrefixes;
    private final List<Mark> marks = new ArrayList<>();
    private @Nullable String violation;

    private static final class Mark {
        final String member;
        final boolean isOfPipeline;
        final long sentNanos;
        PipelineAnswer.Ending ending = PipelineAnswer.Ending.UNKNOWN;

        /** A node goes on with a pipeline after it has answered a request with an error. */
        boolean hasFault;

        Mark(String member, boolean isOfPipeline, long sentNanos) {
            this.sentNanos = sentNanos;
            this.member = member;
            this.isOfPipeline = isOfPipeline;
        }
    }

    /** Both conditions are asked at the end, with the time at which an attempt was sent. */
    public MarkHistory(History history, LongPredicate areProgramsWhole, LongPredicate leavePipelinesPrefixes) {
        this.sets = new JobQueue(PREFIX);
        this.history = history;
        this.areProgramsWhole = areProgramsWhole;
        this.leavePipelinesPrefixes = leavePipelinesPrefixes;
        sets.sharedKeys().forEach(key -> history.commanded(Key.of(key)));
    }

    @Override
    public Pipeline next(RandomSource random) {
        int kind = random.nextInt(4);
        Mark mark = new Mark("m" + marks.size(), kind <= 1, history.nowNanos());
        marks.add(mark);
        List<String> lines = switch (kind) {
            case 0 -> sets.marking(mark.member);
            case 1 ->
                sets.sharedKeys().stream()
                        .map(key -> JobScripts.Script.MARK_ONE.line(sets, key + "," + mark.member))
                        .toList();
            case 2 -> JobHistory.transaction(sets.marking(mark.member), random);
            default -> List.of(JobScripts.Script.MARK.line(sets, mark.member));
        };
        return new Pipeline(0, lines, answer -> mark.ending = answer.ending(), _ -> {}, () -> mark.hasFault = true);
    }

    @Override
    public List<Pipeline> lastReads() {
        List<String> lines = sets.sharedKeys().stream()
                .flatMap(key -> Stream.of("SCARD " + key, "SMEMBERS " + key))
                .toList();
        return List.of(new Pipeline(0, lines, answer -> {
            Iterator<String> words = answer.words().iterator();
            List<TreeSet<String>> found = Stream.generate(() -> new TreeSet<>(QueueSnapshot.elements(words)))
                    .limit(sets.sharedKeys().size())
                    .toList();
            marks.forEach(mark -> judge(mark, Lists.transform(found, set -> set.contains(mark.member))));
        }));
    }

    private void judge(Mark mark, List<Boolean> isIn) {
        int count = Collections.frequency(isIn, true);
        if (mark.ending == PipelineAnswer.Ending.DONE) {
            require(count == isIn.size(), mark, "was acknowledged", isIn);
        } else if (mark.isOfPipeline) {
            require(
                    mark.hasFault
                            || !leavePipelinesPrefixes.test(mark.sentNanos)
                            || !isIn.subList(0, count).contains(false),
                    mark,
                    "is of a pipeline that has left no prefix",
                    isIn);
        } else if (mark.ending == PipelineAnswer.Ending.NOT_APPLIED) {
            require(count == 0, mark, "was refused", isIn);
        } else if (count % isIn.size() != 0) {
            require(!areProgramsWhole.test(mark.sentNanos), mark, "shows a part of a program", isIn);
            history.excuses().use(Excuse.PARTIAL_TRANSACTION, mark.member);
        }
    }

    private void require(boolean holds, Mark mark, String otherwise, List<Boolean> isIn) {
        if (!holds && violation == null) {
            violation = "the member " + mark.member + " " + otherwise + ", and the sets have it so: " + isIn;
        }
    }

    @Override
    public Optional<String> violation() {
        return Optional.ofNullable(violation);
    }
}
