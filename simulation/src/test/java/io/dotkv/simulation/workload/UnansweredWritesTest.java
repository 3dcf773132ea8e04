package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static io.dotkv.simulation.workload.WriteTrials.Step.CONFLICT;
import static io.dotkv.simulation.workload.WriteTrials.Step.CREATION;
import static io.dotkv.simulation.workload.WriteTrials.Step.INSPECTION;
import static io.dotkv.simulation.workload.WriteTrials.Step.SEQUEL;
import static io.dotkv.simulation.workload.WriteTrials.Step.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.workload.WriteTrials.Combination;
import io.dotkv.simulation.workload.WriteTrials.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each writing command is left unanswered at a home that fails. Conflicting writes follow, and the home returns. All
 * replies must be those of one server that ran the command before the takeover, or never. A command that was sent
 * through a surviving node must run exactly once. A single node without faults stands for that server.
 */
@Tag("simulation")
class UnansweredWritesTest {

    /** A flush concerns all keys, so each of these needs a cluster of its own. */
    private static final List<Combination> FLUSHES = List.of(
            new Combination(WriteSamples.NUMBER, false, "FLUSHDB", "INCR K", ""),
            new Combination(WriteSamples.LIST, true, "FLUSHALL", "RPUSH K V", ""),
            new Combination(WriteSamples.TEXT, false, "APPEND K V", "FLUSHDB", ""));

    /** How far the writes get before the home fails. */
    enum Reach {
        HOME,
        /** A second replica gets them, and the home does not learn of that. */
        REPLICA,
        /** They are committed, but no answer reaches the node that has forwarded them. */
        COMMIT,
        /** They begin one after the other, so the failure meets a command of several steps at any of them. */
        ANY_STEP
    }

    enum Failure {
        KILL_AT_HOME(Reach.HOME, true),
        KILL_AT_REPLICA(Reach.REPLICA, true),
        KILL_AT_COMMIT(Reach.COMMIT, true),
        CUT_AT_HOME(Reach.HOME, false),
        CUT_AT_REPLICA(Reach.REPLICA, false),
        CUT_AT_COMMIT(Reach.COMMIT, false),
        KILL_AT_ANY_STEP(Reach.ANY_STEP, true),
        CUT_AT_ANY_STEP(Reach.ANY_STEP, false);

        final Reach reach;
        final boolean kills;

        Failure(Reach reach, boolean kills) {
            this.reach = reach;
            this.kills = kills;
        }
    }

    @Test
    void eachWritingCommandHasASample() {
        List<String> samples = Stream.concat(FLUSHES.stream(), withoutConflicts().stream())
                .map(each -> each.write().toLowerCase(Locale.ROOT) + " ")
                .toList();
        try (SimulatedCluster c = SimulatedCluster.of(1)) {
            Stream<String> commands = new RedisSessions(c.clientAt("n1"))
                    .commandsOf(c.node("n1").machine()).stream()
                            .filter(command -> command.has(CommandSpec.Flag.WRITE))
                            .map(CommandSpec::name);
            Stream<String> subcommands = Verbs.all().stream()
                    .filter(Verb::writes)
                    .map(Verb::name)
                    .filter(name -> name.contains("-"))
                    .map(name -> name.substring(1).replace('-', ' '));
            assertThat(Stream.concat(commands, subcommands)
                            .filter(name -> samples.stream().noneMatch(sample -> sample.startsWith(name + " "))))
                    .as("the commands that WriteSamples lacks")
                    .isEmpty();
        }
    }

    @Test
    void eachSampleMakesAChangeThatTheInspectionShows() {
        List<Combination> all = withoutConflicts();
        OneServer server = OneServer.running(all);
        for (int at = 0; at < all.size(); at++) {
            Map<Step, String> replies = server.first.repliesOf(at);
            assertThat(replies.get(CREATION) + replies.get(WRITE))
                    .as("%s", all.get(at))
                    .doesNotContain("!");
            assertThat(replies.get(INSPECTION))
                    .as("%s", all.get(at))
                    .isNotEqualTo(server.never.repliesOf(at).get(INSPECTION));
        }
    }

    /** In the short form each failure has all samples, and the failures share the combinations of each sample. */
    @ParameterizedTest
    @EnumSource
    void aWriteRunsBeforeTheTakeoverOrNever(Failure failure) {
        int shares = Failure.values().length;
        List<Combination> all = combinations();
        for (int turn = 0; turn < Soak.size(1, shares); turn++) {
            int share = (List.of(Failure.values()).indexOf(failure) + turn) % shares;
            List<Combination> some = IntStream.range(0, all.size())
                    .filter(at -> at % shares == share)
                    .mapToObj(all::get)
                    .toList();
            check(failure, some, some);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL_AT_HOME", "CUT_AT_REPLICA"})
    void soDoesAFlush(Failure failure) {
        for (Combination flush : FLUSHES) {
            check(failure, List.of(flush), List.of());
            check(failure, List.of(), List.of(flush));
        }
    }

    private static List<Combination> withoutConflicts() {
        return combinations().stream()
                .filter(each -> each.conflict().isEmpty() && !each.isLarge())
                .toList();
    }

    private static List<Combination> combinations() {
        List<Combination> all = new ArrayList<>();
        for (WriteSamples kind : WriteSamples.values()) {
            String read = kind.inspections.substring(0, kind.inspections.indexOf(';'));
            for (String write : kind.samples()) {
                for (boolean isLarge : List.of(false, true)) {
                    all.add(new Combination(kind, isLarge, write, "DEL K", kind.addition));
                    all.add(new Combination(kind, isLarge, write, kind.addition, write));
                    all.add(new Combination(kind, isLarge, write, write, "DEL K"));
                }
                all.add(new Combination(kind, false, write, "SET K V", "INCR K"));
                all.add(new Combination(kind, false, write, read, ""));
                all.add(new Combination(kind, false, write, "", ""));
            }
        }
        return all;
    }

    private static void check(Failure failure, List<Combination> atHome, List<Combination> atSurvivor) {
        OneServer server = OneServer.running(atHome.isEmpty() ? atSurvivor : atHome);
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            RedisSessions sessions = new RedisSessions(c.clientAt("n1"));
            WriteTrials direct = new WriteTrials(c, sessions, "direct", atHome);
            WriteTrials forwarded = new WriteTrials(c, sessions, "forwarded", atSurvivor);

            failOver(c, failure, direct, forwarded);

            if (atHome.size() > 1) {
                assertThat(IntStream.range(0, atHome.size())
                                .filter(at -> direct.repliesOf(at)
                                        .getOrDefault(WRITE, "")
                                        .contains("!TRYAGAIN"))
                                .count())
                        .as("the writes that the home has refused, and that so test nothing")
                        .isLessThan(atHome.size() / 2);
            }
            List<String> wrong = new ArrayList<>();
            IntStream.range(0, atHome.size())
                    .filter(at -> !server.explainsDirect(at, direct.repliesOf(at)))
                    .forEach(at -> wrong.add("at the home, " + server.contrast(at, direct.repliesOf(at))));
            IntStream.range(0, atSurvivor.size())
                    .filter(at -> !server.explainsForwarded(at, forwarded.repliesOf(at)))
                    .forEach(at -> wrong.add("at a survivor, " + server.contrast(at, forwarded.repliesOf(at))));
            assertThat(wrong.stream().limit(10))
                    .as("%d of %d combinations are wrong", wrong.size(), atHome.size() + atSurvivor.size())
                    .isEmpty();
        }
    }

    private static void failOver(SimulatedCluster c, Failure failure, WriteTrials direct, WriteTrials forwarded) {
        ScriptedNode home = c.node(c.node("n1")
                .replication()
                .home()
                .current(Consistency.DEFAULT)
                .orElseThrow()
                .name());
        List<ScriptedNode> others =
                c.nodes().stream().filter(node -> !node.equals(home)).toList();
        ScriptedNode forwarder = others.get(List.of(Failure.values()).indexOf(failure) % 2);
        ScriptedNode third = others.get(1 - List.of(Failure.values()).indexOf(failure) % 2);
        forwarded.run(forwarder, CREATION);
        direct.run(home, CREATION);

        // No time passes here, or the lease of the idle home would end, and it would run no write.
        long spreadNanos = failure.reach == Reach.ANY_STEP ? 12 * MILLI : 0;
        if (spreadNanos == 0) {
            c.cutOneWay(home.name(), forwarder.name());
        }
        switch (failure.reach) {
            case HOME -> c.cutOneWay(home.name(), third.name());
            case REPLICA -> c.cutOneWay(third.name(), home.name());
            case COMMIT, ANY_STEP -> {}
        }
        CompletableFuture<?> directWrites = direct.sendWithin(spreadNanos, home, WRITE);
        CompletableFuture<?> forwardedWrites = forwarded.sendWithin(spreadNanos, forwarder, WRITE);
        c.pass(spreadNanos == 0 ? 150 * MILLI : spreadNanos);
        c.cut(home.name(), forwarder.name(), third.name());
        if (failure.kills) {
            others.forEach(other -> c.disconnect(home.name(), other.name()));
            home.kill();
            // What was under way would still arrive if the cut ended at once.
            c.pass(50 * MILLI);
            c.heal();
        }

        c.await(CompletableFuture.allOf(
                direct.send(third, CONFLICT), forwarded.send(third, CONFLICT), forwardedWrites));
        direct.run(forwarder, SEQUEL);
        forwarded.run(third, SEQUEL);
        if (!failure.kills) {
            // A command whose client still waited could rightly run after the cut.
            c.await(directWrites);
        }

        c.heal();
        home.start();
        c.awaitReady();
        c.pass(15 * SECOND);
        direct.run(home, INSPECTION);
        forwarded.run(forwarder, INSPECTION);
    }

    /** The replies of one server that runs the write before the conflict, after it, or never. */
    private record OneServer(List<Combination> all, WriteTrials first, WriteTrials second, WriteTrials never) {

        static OneServer running(List<Combination> all) {
            try (SimulatedCluster c = SimulatedCluster.of(1)) {
                RedisSessions sessions = new RedisSessions(c.clientAt("n1"));
                ScriptedNode node = c.node("n1");
                return new OneServer(
                        all,
                        new WriteTrials(c, sessions, "a", all).run(node, CREATION, WRITE, CONFLICT, SEQUEL, INSPECTION),
                        new WriteTrials(c, sessions, "b", all).run(node, CREATION, CONFLICT, WRITE, SEQUEL, INSPECTION),
                        new WriteTrials(c, sessions, "c", all).run(node, CREATION, CONFLICT, SEQUEL, INSPECTION));
            }
        }

        /** The client of a forwarded write still waits when the conflict is sent, so either can be the first. */
        boolean explainsForwarded(int at, Map<Step, String> replies) {
            return replies.equals(first.repliesOf(at)) || replies.equals(second.repliesOf(at));
        }

        boolean explainsDirect(int at, Map<Step, String> replies) {
            String reply = replies.getOrDefault(WRITE, "!UNKNOWN");
            boolean hasNotRun = withoutWrite(replies).equals(never.repliesOf(at));
            if (reply.contains("!UNKNOWN")) {
                return hasNotRun || withoutWrite(replies).equals(withoutWrite(first.repliesOf(at)));
            }
            return reply.contains("!TRYAGAIN") ? hasNotRun : replies.equals(first.repliesOf(at));
        }

        private static Map<Step, String> withoutWrite(Map<Step, String> replies) {
            return Maps.filterKeys(replies, step -> step != WRITE);
        }

        String contrast(int at, Map<Step, String> replies) {
            return "%s%n  got    %s%n  first  %s%n  second %s%n  never  %s%n"
                    .formatted(all.get(at), replies, first.repliesOf(at), second.repliesOf(at), never.repliesOf(at));
        }
    }
}
