package io.dotkv.simulation.regional;

import com.google.common.collect.Sets;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A stream that is trimmed behind its consumer group. Producers add entries through any node. Workers stay in a region,
 * where they read, acknowledge, and trim up to the last delivered id. In the end, the group has delivered each
 * acknowledged entry, and has the lag 0.
 */
public final class TrimmedStream implements RegionalProgram {

    static final String KEY = "orders";
    static final String GROUP = "billing";
    static final String INFO = "XINFO GROUPS " + KEY;

    private static final String FIELD = "f";
    private static final int ALL = 100_000;

    /** A read can return nothing while it passes the numbers of trimmed entries. */
    private static final int EMPTY_READS = 3;

    private final boolean isCalmInside;
    private final Set<String> added = new TreeSet<>();
    private final Set<String> delivered = new TreeSet<>();
    private final Set<String> remaining = new TreeSet<>();
    private final List<String> broken = new ArrayList<>();
    private boolean hasGroup;
    private int workers;
    private int emptyReads;

    /**
     * @param isCalmInside whether nothing fails but the links. Workers then trim by two commands. Otherwise they use a
     *     script, because a fault can take the second command to a replica that lacks the state of the group
     */
    public TrimmedStream(boolean isCalmInside) {
        this.isCalmInside = isCalmInside;
    }

    @Override
    public String invariant() {
        return "TrimsSpareUndeliveredEntries";
    }

    @Override
    public String promise() {
        return "A group gets each entry of a stream that is trimmed behind it, and then has the lag 0.";
    }

    @Override
    public List<String> keys() {
        return List.of(KEY);
    }

    @Override
    public Pipeline next(RandomSource random) {
        return new Pipeline(0, List.of("XADD " + KEY + " * " + FIELD + " v"), answer -> {
            if (answer.isDone()) {
                added.add(answer.words().getFirst());
            }
        });
    }

    @Override
    public Function<RandomSource, Pipeline> newResident() {
        return new Worker("w" + ++workers);
    }

    @Override
    public boolean isWoundUp() {
        return emptyReads == EMPTY_READS;
    }

    @Override
    public Pipeline windUp(RandomSource random) {
        return !hasGroup
                ? createGroup()
                : new Pipeline(0, List.of(reading("last", ALL)), answer -> {
                    boolean isEmpty = take(answer).isEmpty();
                    emptyReads += isEmpty && answer.isDone() ? 1 : 0;
                });
    }

    /** Like real workers, these create the group whenever they do not find it. */
    private Pipeline createGroup() {
        return new Pipeline(
                0,
                List.of("XGROUP CREATE " + KEY + " " + GROUP + " 0 MKSTREAM"),
                answer -> hasGroup |= answer.isDone() || hasError(answer, "BUSYGROUP"));
    }

    private static boolean hasError(PipelineAnswer answer, String code) {
        return !answer.isDone() && answer.words().getFirst().startsWith(code);
    }

    private static String reading(String consumer, int count) {
        return "XREADGROUP GROUP " + GROUP + " " + consumer + " COUNT " + count + " STREAMS " + KEY + " >";
    }

    static String trimming(String bound) {
        return "XTRIM " + KEY + " MINID " + bound;
    }

    /** The value behind a label in the answer to {@link #INFO}; 0 if there is no group. */
    static String fact(PipelineAnswer answer, String label) {
        int at = answer.words().indexOf(label);
        return at < 0 ? "0" : answer.words().get(at + 1);
    }

    /** Returns the ids of the entries that a worker has got. A claim also names pending entries that were trimmed. */
    private List<String> take(PipelineAnswer answer) {
        hasGroup &= !hasError(answer, "NOGROUP");
        delivered.addAll(answer.words());
        return entriesIn(answer);
    }

    private static List<String> entriesIn(PipelineAnswer answer) {
        List<String> ids = new ArrayList<>();
        for (int at = 1; at < answer.words().size(); at++) {
            if (answer.words().get(at).equals(FIELD)) {
                ids.add(answer.words().get(at - 1));
            }
        }
        return ids;
    }

    /** An entry whose delivery got no answer is pending. */
    @Override
    public List<Pipeline> lastReads() {
        return List.of(
                new Pipeline(0, List.of("XRANGE " + KEY + " - +"), answer -> remaining.addAll(entriesIn(answer))),
                new Pipeline(
                        0,
                        List.of("XPENDING " + KEY + " " + GROUP + " - + " + ALL),
                        answer -> delivered.addAll(answer.words())),
                new Pipeline(0, List.of(INFO), answer -> {
                    if (!fact(answer, "lag").equals("0")) {
                        broken.add("the drained group shows " + answer.words());
                    }
                }));
    }

    @Override
    public Optional<String> violation() {
        Set<String> lost = Sets.difference(added, Sets.union(delivered, remaining));
        Set<String> withheld = Sets.difference(remaining, delivered);
        if (!lost.isEmpty()) {
            return Optional.of("these entries have gone before their delivery: " + lost);
        } else if (!withheld.isEmpty()) {
            return Optional.of("the drained group has not delivered " + withheld);
        }
        return broken.stream().findFirst();
    }

    /** Reads, acknowledges and trims, in turn. Now and then it claims the entries whose delivery got no answer. */
    private final class Worker implements Function<RandomSource, Pipeline> {
        private final String name;
        private final List<String> held = new ArrayList<>();
        private boolean hasToTrim;
        private String bound = "";

        Worker(String name) {
            this.name = name;
        }

        @Override
        public Pipeline apply(RandomSource random) {
            if (!hasGroup) {
                return createGroup();
            } else if (!held.isEmpty()) {
                return acknowledge();
            } else if (hasToTrim) {
                return isCalmInside && bound.isEmpty() ? askForBound() : trim();
            }
            String line = random.nextInt(8) == 0
                    ? "XAUTOCLAIM " + KEY + " " + GROUP + " " + name + " 0 0"
                    : reading(name, random.nextInt(2) == 0 ? 1 + random.nextInt(4) : 100);
            return new Pipeline(0, List.of(line), answer -> held.addAll(take(answer)));
        }

        private Pipeline acknowledge() {
            String line = "XACK " + KEY + " " + GROUP + " " + String.join(" ", held);
            held.clear();
            hasToTrim = true;
            return new Pipeline(0, List.of(line), _ -> {});
        }

        private Pipeline askForBound() {
            return new Pipeline(0, List.of(INFO), answer -> bound = fact(answer, "last-delivered-id"));
        }

        private Pipeline trim() {
            String line = isCalmInside ? trimming(bound) : TrimScript.LINE;
            hasToTrim = false;
            bound = "";
            return new Pipeline(0, List.of(line), _ -> {});
        }
    }
}
