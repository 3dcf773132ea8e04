package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static io.dotkv.simulation.workload.RuleClients.DATABASE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.cluster.admin.DatabaseAdmin;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.state.RuleChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.GroupUser;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.backup.Backups;
import io.dotkv.replication.feed.Feed;
import io.dotkv.replication.feed.FeedBatch;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Remains;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A database changes its rule. A test with a flag also runs with a planted fault, and must then see the harm. */
@Tag("simulation")
class RuleChangeTest {
    private static final Partitioning BY_KEY = new Partitioning(SimulatedCluster.PARTITIONS);

    /** A key whose partition changes. */
    private static final String NAME = IntStream.range(0, 99)
            .mapToObj(number -> "k" + number)
            .filter(name -> !BY_KEY.partitionOf(stored(name)).equals(BY_KEY.partitionOfDatabase(DATABASE)))
            .findFirst()
            .orElseThrow();

    private static final Watch.InGroup GROUP = new Watch.InGroup(Bytes.utf8("g"), new GroupUser("alice", false));

    private final List<CommandBatch> batches = new ArrayList<>();
    private final List<CommittedProgram> recovered = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private final List<String> drawn = new ArrayList<>();
    private UnaryOperator<RuleState> rulesOfStorages = UnaryOperator.identity();
    private UnaryOperator<Remains> reports = UnaryOperator.identity();
    private Predicate<StateChange> isHeld = _ -> false;
    private boolean wasHeld;
    private boolean hasPlantedFault;
    private boolean isDrawing = true;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    @SuppressWarnings("NullAway.Init")
    private RedisSessions sessions;

    private final class Hooks implements FaultHooks {
        @Override
        public Storage storage(NodeId node, Storage real) {
            return new TamperedStorage(real)
                    .on(
                            Requests.Assume.class,
                            it -> real.call(new Requests.Assume(it.assignment()
                                    .with(rulesOfStorages.apply(it.assignment().rules())))))
                    .on(HomeCall.FindRemains.class, it -> real.call(it).thenApply(found -> found.map(reports)))
                    .on(
                            HomeCall.ListUnreplicated.class,
                            it -> recovered.isEmpty()
                                    ? real.call(it)
                                    : CompletableFuture.completedFuture(Outcome.done(List.of(recovered.removeFirst()))))
                    .on(BatchCall.Replicate.class, it -> {
                        Stream.ofNullable(it.batch()).forEach(batches::add);
                        return real.call(it);
                    });
        }

        @Override
        public Cluster cluster(NodeId node, Cluster cluster) {
            return new TamperedCluster(cluster) {
                @Override
                public CompletionStage<Void> agreeOn(String clusterId, StateChange change) {
                    wasHeld |= isHeld.test(change);
                    return isHeld.test(change)
                            ? CompletableFuture.failedFuture(new IllegalStateException("held"))
                            : super.agreeOn(clusterId, change);
                }
            };
        }
    }

    private void start(String nodes, boolean isPlanted) {
        SimulatedCluster.Setup setup = nodes.contains("=")
                ? SimulatedCluster.Setup.ofRegions(nodes)
                : SimulatedCluster.Setup.of(Integer.parseInt(nodes));
        hasPlantedFault = isPlanted;
        c = SimulatedCluster.of(setup.with(new Hooks()));
        sessions = new RedisSessions(ports());
    }

    @AfterEach
    void nothingIsViolated() {
        isDrawing = false;
        if (!hasPlantedFault) {
            assertThat(misplaced()).isEmpty();
            c.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "3", "5", "eu=3,us=1"})
    void aFlushedDatabaseTakesEachRule(String nodes) {
        start(nodes, false);
        String members = IntStream.range(0, 300).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        for (int neighbor : List.of(DATABASE - 1, DATABASE + 1)) {
            run("SELECT " + neighbor + ";SADD set " + members);
        }
        for (PartitionRule rule : List.of(PartitionRule.DATABASE, PartitionRule.SLOT, PartitionRule.KEY)) {
            assertThat(run("INCR n;SET s v EX 999;SADD set " + members + ";DBSIZE;FLUSHDB")
                            .words())
                    .containsExactly("1", "300", "3");
            begin(rule);
            assertThat(objection()).isEmpty();
            assertThat(c.layout().rules().of(DATABASE)).isEqualTo(rule);
            assertThat(last().rows(ElementRows.prefixOf(stored("set")))).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3", "5"})
    void clientsSeeNoErrors(String nodes) {
        start(nodes, false);
        for (String lines : List.of("SELECT 2;INCR n", "SELECT 2;MULTI;INCR n;SET {n}x y;EXEC", "GET absent")) {
            draw(lines);
        }
        for (PartitionRule rule : List.of(PartitionRule.DATABASE, PartitionRule.SLOT, PartitionRule.KEY)) {
            begin(rule);
            assertThat(objection()).isEmpty();
        }
        assertThat(errors).isEmpty();
        assertThat(drawn)
                .filteredOn(word -> !word.equals(PipelineAnswer.NIL))
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    @Test
    void aDatabaseWithKeysIsNeverClosed() {
        start("3", false);
        run("SET k v");
        long version = c.layout().version();
        begin(PartitionRule.SLOT);
        assertThat(objection()).contains("has keys");
        assertThat(c.layout().version()).isEqualTo(version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void theDatabaseOpensAgainIfANodeDies(String node) {
        start("3", false);
        beginUntil(RuleChange.Close.class);
        isHeld = _ -> false;
        c.passUntil(() -> c.layout().ruleState().hasClosed());
        c.node(node).kill();
        assertThat(objection()).contains("not answered");
        assertThat(run("INCR n").words()).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClosedDatabaseTakesNoWrite(boolean isPlanted) {
        start("3", isPlanted);
        rulesOfStorages = rules -> isPlanted ? rules.aborted("") : rules;
        beginUntil(RuleChange.Finish.class);
        assertThat(run("SET " + NAME + " v").isDone()).isEqualTo(isPlanted);
        assertThat(objection()).isEmpty();
        assertHarmOnlyIfPlanted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteJustBeforeTheClosingIsReported(boolean isPlanted) {
        start("eu=1,us=1", isPlanted);
        reports = found -> isPlanted ? Remains.NOTHING : found;
        beginUntil(RuleChange.Close.class);
        run("SET " + NAME + " v");
        assertThat(objection().contains("has keys")).isNotEqualTo(isPlanted);
        assertThat(run("GET " + NAME).words()).containsExactly(isPlanted ? PipelineAnswer.NIL : "v");
        assertHarmOnlyIfPlanted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateDeltaIsRefused(boolean isPlanted) {
        start("3", isPlanted);
        rulesOfStorages =
                rules -> isPlanted ? new RuleState(rules.current(), new TreeMap<>(), rules.change(), "") : rules;
        CommandBatch late = writeBeforeAChange();
        // Its coordinator has sent it again under the layout that closed the database.
        c.await(last().machine()
                .storage()
                .call(new Requests.Apply(
                        late.placement() + 1, late.writes().getFirst().delta(), "", last().deadlineNanos())));
        assertBackOnlyIfPlanted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateHintIsDropped(boolean isPlanted) {
        start("4", isPlanted);
        CommandBatch late = writeBeforeAChange();
        long placement = isPlanted ? c.layout().version() : late.placement();
        for (int node = 1; node <= 4; node++) {
            assertThat(c.await(last().machine()
                            .storage()
                            .call(new Requests.KeepHint(
                                    Long.MAX_VALUE,
                                    node,
                                    late.writes().getFirst().delta(),
                                    "",
                                    last().deadlineNanos(),
                                    placement))))
                    .isInstanceOf(Outcome.Done.class);
        }
        assertBackOnlyIfPlanted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchThatARecoveryKeepsLateWritesNothingIntoTheNewPartition(boolean isPlanted) {
        start("3", isPlanted);
        CommandBatch late = writeBeforeAChange();
        long placement = c.layout().version();
        CommandBatch kept = new CommandBatch(
                late.id(),
                ImmutableSortedMap.of(BY_KEY.partitionOfDatabase(DATABASE), new Term(99, 1)),
                isPlanted ? placement : late.placement(),
                new PackedWrites(late.writes()),
                List.of());

        for (ScriptedNode node : c.nodes()) {
            assertThat(c.await(node.machine()
                            .storage()
                            .call(new BatchCall.Restore(placement, kept, node.deadlineNanos()))))
                    .isInstanceOf(Outcome.Done.class);
        }

        assertBackOnlyIfPlanted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProgramFromAnOldDiskIsNotSentAgain(boolean isPlanted) throws MalformedException {
        start("3", isPlanted);
        CommandBatch late = writeBeforeAChange();
        PackedWrites writes = new PackedWrites(late.writes());
        long placement = isPlanted ? c.layout().version() : late.placement();
        recovered.add(CommittedProgram.decode(new CommittedProgram(writes, placement).encode()));
        assertBackOnlyIfPlanted();
    }

    @Test
    void aStorageRefusesRequestsUnderRulesThatItHasMissed() {
        start("3", false);
        Requests.Read read = new Requests.Read(RuleState.nextGeneration(1), stored(NAME), last().deadlineNanos());
        assertThat(c.await(last().machine().storage().call(read))).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void aWatchOfAKeyEndsWhenItGetsAnotherPartition() {
        start("1", false);
        Feed feed = last().replication()
                .feeds()
                .open(new Watch(
                        new FeedFilter(FeedFilter.Mode.STATES, stored(NAME).bytes(), true), new Watch.FromNow()))
                .orElseThrow();
        c.done(feed.next());
        begin(PartitionRule.DATABASE);
        assertThat(objection()).isEmpty();
        assertThat(c.await(feed.next()).toString()).contains("another partition");
        feed.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConsumerOfAKeyContinuesWithASnapshotOfItsNewPartition(boolean isInGroup) {
        start("3", false);
        run("SET " + NAME + " old");
        Delivered before = consume(isInGroup ? GROUP : new Watch.FromBeginning());
        assertThat(before.words).endsWith("old");
        Watch.Start behindOld = behind(before, isInGroup);

        flushAndChangeTo(PartitionRule.DATABASE);
        run("SET " + NAME + " new");
        Delivered after = consume(behindOld);

        assertThat(after.words).containsExactly("snapshot", "new");
        Watch.Start behindNew = behind(after, isInGroup);
        assertThat(consume(behindNew).words).isEmpty();
        flushAndChangeTo(PartitionRule.KEY);
        assertThat(consume(behindNew).words).containsExactly("snapshot");
    }

    @Test
    void aLateCommitForTheOldPartitionDoesNotSetAGroupBack() {
        start("3", false);
        Delivered before = consume(GROUP);
        flushAndChangeTo(PartitionRule.DATABASE);
        run("SET " + NAME + " new");
        commit(consume(GROUP));

        commit(before);

        assertThat(consume(GROUP).words).isEmpty();
    }

    private record Delivered(List<String> words, String token) {}

    /** Watches the key until the watch has caught up. */
    private Delivered consume(Watch.Start from) {
        c.pass(SECOND);
        Feed feed = last().replication()
                .feeds()
                .open(new Watch(
                        new FeedFilter(FeedFilter.Mode.STATES, stored(NAME).bytes(), true), from))
                .orElseThrow();
        List<String> words = new ArrayList<>();
        for (int answers = 0; answers < 30; answers++) {
            FeedBatch batch = c.done(feed.next());
            for (FeedPage page : batch.pages()) {
                words.addAll(page.isResync() ? List.of("snapshot") : List.of());
                page.changes().stream()
                        .flatMap(change -> change.row().leaves().stream())
                        .forEach(leaf -> words.add(new String(leaf.payload().array(), StandardCharsets.UTF_8)));
            }
            if (batch.isCaughtUp() && batch.token().isPresent()) {
                feed.close();
                return new Delivered(words, batch.token().orElseThrow());
            }
        }
        throw new AssertionError("the watch does not catch up");
    }

    private Watch.Start behind(Delivered delivered, boolean isInGroup) {
        if (!isInGroup) {
            return new Watch.FromToken(delivered.token);
        }
        commit(delivered);
        return GROUP;
    }

    private void commit(Delivered delivered) {
        c.done(last().replication()
                .feeds()
                .groups()
                .commit(GROUP.name(), GROUP.user(), delivered.token, last().deadlineNanos()));
    }

    @ParameterizedTest
    @CsvSource({"KEY, DATABASE", "DATABASE, SLOT"})
    void aBackupFromBeforeAChangeIsRestoredUnderTheNewRule(PartitionRule old, PartitionRule next) {
        start("5", false);
        flushAndChangeTo(old);
        String many = IntStream.range(0, 300).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        run("RPUSH " + NAME + " " + many + ";HSET {t}h " + many + ";INCRBY {t}n 7;SET s v EX 9999");
        String reads = "DBSIZE;LRANGE " + NAME + " 0 -1;HLEN {t}h;HGET {t}h 8;GET {t}n;GET s;PEXPIRETIME s";
        List<String> before = run(reads).words();
        BackupOperation.Source source = c.done(backups().describe(last().deadlineNanos()));
        List<List<RowPage.KeyedRow>> backup = IntStream.range(0, source.partitions())
                .mapToObj(partition -> snapshot(source, partition))
                .toList();

        flushAndChangeTo(next);
        restore(source, backup);

        assertThat(run(reads).words()).startsWith("4").isEqualTo(before);
        assertThat(run("INCR {t}n;RPOP " + NAME).words()).containsExactly("8", "299");
        assertThat(c.done(backups().describe(last().deadlineNanos())).rulesVersion())
                .as("by which a backup notices a change in its middle")
                .isGreaterThan(source.rulesVersion());
    }

    private List<RowPage.KeyedRow> snapshot(BackupOperation.Source source, int partition) {
        List<RowPage.KeyedRow> rows = new ArrayList<>();
        c.done(backups()
                .snapshot(
                        source.clusterId(),
                        partition,
                        0,
                        more -> CompletableFuture.completedFuture(rows.addAll(more))));
        return rows;
    }

    private void restore(BackupOperation.Source source, List<List<RowPage.KeyedRow>> backup) {
        RestoreJob job = new RestoreJob("b", source, Bytes.EMPTY, Bytes.EMPTY, RestoreJob.Mode.MISSING, 0);
        c.done(backups().begin(job, last().deadlineNanos()));
        for (int partition = 0; partition < backup.size(); partition++) {
            if (!backup.get(partition).isEmpty()) {
                c.done(backups()
                        .restore(new BackupOperation.RestoreRows(
                                job,
                                source.clusterId(),
                                partition,
                                backup.get(partition),
                                true,
                                last().deadlineNanos())));
            }
        }
    }

    private Backups backups() {
        return last().replication().backups();
    }

    private void flushAndChangeTo(PartitionRule rule) {
        run("FLUSHDB");
        begin(rule);
        assertThat(objection()).isEmpty();
        assertThat(c.layout().rules().of(DATABASE)).isEqualTo(rule);
    }

    private CommandBatch writeBeforeAChange() {
        run("SET " + NAME + " v");
        CommandBatch write = batches.getLast();
        run("DEL " + NAME);
        begin(PartitionRule.DATABASE);
        assertThat(objection()).isEmpty();
        return write;
    }

    private void assertBackOnlyIfPlanted() {
        c.pass(10 * SECOND);
        assertThat(c.nodes().stream()
                        .anyMatch(node ->
                                !node.rows(DatabaseKeys.prefix(DATABASE)).isEmpty()))
                .as("the deleted key is back")
                .isEqualTo(hasPlantedFault);
    }

    private void assertHarmOnlyIfPlanted() {
        assertThat(misplaced().isEmpty()).isNotEqualTo(hasPlantedFault);
    }

    private List<String> misplaced() {
        RuleClients check = new RuleClients(ports());
        return c.nodes().stream()
                .map(ScriptedNode::machine)
                .filter(node -> node.isUp())
                .flatMap(node -> c.await(check.misplacedAt(node)).stream())
                .toList();
    }

    private void begin(PartitionRule rule) {
        long revision =
                c.await(new DatabaseAdmin(last().machine().endpoint().services().members()).setRule(DATABASE, rule));
        c.passUntil(() -> last().agreed().settings().revision() >= revision);
    }

    private void beginUntil(Class<? extends RuleChange> step) {
        isHeld = step::isInstance;
        begin(PartitionRule.DATABASE);
        c.passUntil(() -> wasHeld);
    }

    /** Lets the change end. */
    private String objection() {
        isHeld = _ -> false;
        c.passUntil(() -> last().agreed().layout().ruleState().change() == null);
        c.pass(SECOND);
        return last().agreed().layout().ruleState().objection();
    }

    private void draw(String lines) {
        var _ = send(lines).thenAccept(answer -> {
            (answer.isDone() ? drawn : errors).addAll(answer.words());
            if (isDrawing) {
                ports().within(10, () -> draw(lines));
            }
        });
    }

    private PipelineAnswer run(String lines) {
        return c.await(send(lines));
    }

    private CompletionStage<PipelineAnswer> send(String lines) {
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        sessions.send(ports(), new Pipeline(DATABASE, List.of(lines.split(";", -1)), _ -> {}), answer::complete);
        return answer;
    }

    private ClientPorts ports() {
        return c.clientAt(last().name());
    }

    private ScriptedNode last() {
        return c.nodes().getLast();
    }

    private static Key stored(String name) {
        return DatabaseKeys.stored(DATABASE, Key.of(name));
    }
}
