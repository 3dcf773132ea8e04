package io.dotkv.redis.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryTest {
    private static final Duration A_MOMENT = Duration.ofMillis(20);

    @Nested
    class ByDefault {
        private static final Duration SOME_SWEEPS = Duration.ofSeconds(6);

        @AutoClose
        private final SimulatedRedis redis = new SimulatedRedis();

        private final SessionClient other = redis.client(1, 2);
        private final SessionClient worker = redis.client(0, 2);

        private void stallIn(String pop) {
            worker.stall();
            worker.send(pop);
            redis.pass(A_MOMENT);
        }

        private void letTheNodeDie() {
            redis.takeForDead(0, true);
            redis.pass(SOME_SWEEPS);
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                RPUSH {q} a b       | BRPOP none {q} 0            | LRANGE {q} 0 -1
                RPUSH {q} a b       | BLPOP {q}none {q} 0         | LRANGE {q} 0 -1
                RPUSH {q} a b       | BLMPOP 0 1 {q} LEFT COUNT 5 | LRANGE {q} 0 -1
                ZADD {q} -inf a 2 b | BZPOPMIN {q} 0              | ZRANGE {q} 0 -1 WITHSCORES
                ZADD {q} 0.1 a 2 b  | BZMPOP 0 1 {q} MAX COUNT 2  | ZRANGE {q} 0 -1 WITHSCORES
                """)
        void aPopWhoseNodeDiesBeforeItsReplyHasLeftIsUndoneOnce(String fill, String pop, String read) {
            other.call(fill);
            String before = other.call(read);
            stallIn(pop);
            assertThat(other.call(read)).isNotEqualTo(before);
            letTheNodeDie();
            assertThat(other.call(read)).isEqualTo(before);
        }

        @Test
        void aRestartedNodeUndoesThePopsOfItsEarlierProcessInTheirOrder() {
            other.call("RPUSH q a b" + " c".repeat(100));
            stallIn("BLPOP q 0");
            SessionClient second = redis.client(0, 2);
            second.stall();
            second.send("BLPOP q 0");
            redis.pass(A_MOMENT);
            redis.restartSweeps(0);
            redis.pass(SOME_SWEEPS);
            other.expect("LRANGE q 0 2 > [a, b, c]\nLLEN q > 102");
        }

        @Test
        void theJobOfAConnectionThatEndsBeforeItsReplyHasLeftGoesToAWaitingWorker() {
            other.call("ZADD q 1 a");
            stallIn("BZPOPMIN q 0");
            other.send("BZPOPMIN q 0");
            redis.pass(Duration.ofMillis(500));
            worker.disconnect();
            redis.pass(A_MOMENT);
            assertThat(other.hasReply()).isTrue();
            assertThat(other.read()).isEqualTo("[q, a, 1]");
        }

        @Test
        void aJobStaysWithItsWorkerHoweverLongItsNodeFailsToEndThePop() {
            other.call("RPUSH q a");
            redis.loseCommands(command -> command.verb().name().equals(".popdone"));
            worker.expect("BLPOP q 0 > [q, a]");
            redis.pass(Duration.ofSeconds(70));
            other.expect("EXISTS q > 0");

            redis.loseCommands(_ -> false);
            letTheNodeDie();
            other.expect("EXISTS q > 0");
        }

        @Test
        void aPopOfANodeThatCountsAsGoneAlreadyIsUndoneAsSoon() {
            letTheNodeDie();
            other.call("RPUSH q a");
            stallIn("BLPOP q 0");
            other.expect("EXISTS q > 0");

            redis.pass(Duration.ofSeconds(15));

            other.expect("LRANGE q 0 -1 > [a]");
        }

        @Test
        void aNodeThatSeemsDeadForMomentsKeepsItsPops() {
            other.call("RPUSH q a");
            stallIn("BLPOP q 0");
            for (int turn = 0; turn < 6; turn++) {
                redis.takeForDead(0, turn % 2 == 0);
                redis.pass(Duration.ofSeconds(2));
            }
            other.expect("EXISTS q > 0");
        }

        @Test
        void aNodeThatWakesUpSendsNoJobThatHasReturnedMeanwhile() {
            other.call("RPUSH q a b");
            redis.delayNextAnswerOfCommands(SOME_SWEEPS.plusSeconds(1));
            worker.send("BLPOP q 0");
            letTheNodeDie();
            other.expect("BLPOP q 0 > [q, a]");
            assertThat(worker.read()).isEqualTo("[q, b]");
        }

        @Test
        void aLostAnswerGivesNoErrorAndTakesNoSecondJob() {
            other.call("RPUSH q a b");
            redis.loseNextAnswerOfCommands();
            worker.expect("BLPOP q 0 > [q, a]");
            letTheNodeDie();
            other.expect("LRANGE q 0 -1 > [b]");
        }

        @Test
        void aPopWhoseOutcomeStaysUnknownIsUndone() {
            other.call("RPUSH q a b");
            redis.loseNextAnswerOfCommands();
            redis.loseCommands(PendingPop::isTakenBy);
            assertThat(worker.call("BLPOP q 0")).contains("UNKNOWN");
            redis.pass(SOME_SWEEPS);
            other.expect("LRANGE q 0 -1 > [a, b]");
        }

        @ParameterizedTest
        @CsvSource({"1, 0", "100, 1"})
        void theLastElementOfAKeyKeepsItsExpiry(int seconds, int exists) {
            other.expect("RPUSH q a > 1\nEXPIRE q " + seconds + " > 1");
            stallIn("BLPOP q 0");
            letTheNodeDie();
            other.expect("EXISTS q > " + exists + "\nPERSIST q > " + exists);
        }

        /** Two pops are pending, and have left so many elements in the key. */
        private void stallTwoPops(int left) {
            other.call("RPUSH q a b" + " c".repeat(left));
            stallIn("BLPOP q 0");
            SessionClient second = redis.client(0, 2);
            second.stall();
            second.send("BLPOP q 0");
            redis.pass(A_MOMENT);
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                0   | DEL q                             | []
                1   | UNLINK q;RPUSH q new              | [new]
                100 | DEL q other                       | []
                0   | MULTI;UNLINK q;RPUSH q new;EXEC   | [new]
                0   | FLUSHDB                           | []
                1   | FLUSHALL                          | []
                0   | MULTI;LLEN q;FLUSHDB;EXEC         | []
                0   | MSET MANY;FLUSHALL                | []
                0   | MSET MANY;MULTI;LLEN q;FLUSHDB;EXEC | []
                0   | SET q text PX 1                   | []
                0   | RPUSH r new;RENAME r q            | [new]
                1   | RPUSH r 1;SORT r STORE q          | [1]
                1   | EXPIRE q 0                        | []
                1   | EXPIRE q 1                        | []
                100 | EXPIRE q 1                        | []
                1   | EXPIRE q 1;PERSIST q;LPOP q       | [a, b]
                1   | LTRIM q 1 -1                      | [a, b]
                1   | RENAME q r                        | [a, b]
                0   | SELECT 3;DEL q;FLUSHDB;SELECT 2   | [a, b]
                0   | SELECT 3;MSET MANY;FLUSHDB;SELECT 2 | [a, b]
                """)
        void pendingElementsAreDeletedWithTheirKey(int left, String commands, String rest) {
            stallTwoPops(left);
            String many = IntStream.range(0, 40)
                    .mapToObj(number -> number + "k".repeat(2_000) + " v")
                    .collect(Collectors.joining(" "));
            for (String command : commands.replace("MANY", many).split(";", -1)) {
                assertThat(other.call(command)).doesNotContain("ERR", "UNKNOWN", "TRYAGAIN");
            }
            letTheNodeDie();
            other.expect("LRANGE q 0 -1 > " + rest);
        }

        @Test
        void aDeleteOfOnlyPendingElementsFindsNoKeyAndLeavesTheReplyAlone() {
            stallTwoPops(0);
            other.expect("WATCH q > OK\nDEL q > 0\nMULTI > OK\nLLEN q > QUEUED\nEXEC > [0]");
            worker.resume();
            assertThat(worker.read()).isEqualTo("[q, a]");
        }

        @Test
        void anElementOfAnExpiredKeyDoesNotReturnToItsSuccessor() {
            other.expect("RPUSH q a b > 2\nPEXPIRE q 500 > 1");
            stallIn("BLPOP q 0");
            redis.pass(Duration.ofSeconds(1));
            other.expect("RPUSH q new > 1");
            worker.disconnect();
            redis.pass(A_MOMENT);
            other.expect("LRANGE q 0 -1 > [new]");
        }

        @Test
        void aFullStorageTakesAndUndoesPops() {
            other.call("RPUSH q a" + " b".repeat(100));
            redis.fillStorages();
            stallIn("BLPOP q 0");
            other.expect("LLEN q > 100");
            letTheNodeDie();
            other.expect("LINDEX q 0 > a");
        }

        @Test
        void aPendingPopIsInvisibleAndItsEndEndsNoWatch() {
            other.call("RPUSH q a");
            stallIn("BLPOP q 0");
            other.expect("KEYS * > []\nDBSIZE > 0\nWATCH q > OK");
            worker.resume();
            redis.pass(A_MOMENT);
            other.expect("MULTI > OK\nLLEN q > QUEUED\nEXEC > [0]");
        }

        @Test
        void manyWorkersOnABacklogTakeEachJobOnceAndReadNoJobsOfOthers() {
            IntStream.range(0, 100).forEach(job -> other.call("RPUSH q " + job));
            List<SessionClient> workers =
                    IntStream.range(0, 100).mapToObj(_ -> redis.client(0, 2)).toList();
            var before = redis.cost();
            int operations = redis.operations(0);
            workers.forEach(each -> each.send("BRPOP q 0"));
            assertThat(workers.stream().map(SessionClient::read))
                    .doesNotHaveDuplicates()
                    .allMatch(reply -> reply.startsWith("[q, "));
            redis.pass(A_MOMENT);
            assertThat(redis.operations(0) - operations).isEqualTo(2 * workers.size());
            assertThat(redis.cost().since(before, workers.size()).reads()).isLessThan(12);
        }

        @Test
        void aPopThatIsTooLargeForARecordStillTakesAllItsElements() {
            other.call("RPUSH q" + " x".repeat(1_500));
            assertThat(other.call("BLMPOP 0 1 q LEFT COUNT 1400")).hasSize("[q, []]".length() + 3 * 1_400 - 2);
            other.expect("LLEN q > 100");
        }

        @ParameterizedTest
        @CsvSource({"0, 20", "0, 1000", "1, 20"})
        void aPopWhoseConnectionEndsBeforeItsReplyHasLeftTakesNothing(int database, int millis) {
            SessionClient reader = redis.client(1, database);
            reader.expect("RPUSH q a b > 2");
            SessionClient client = redis.client(0, database);
            client.stall();
            client.send("BLPOP q 0");
            redis.pass(Duration.ofMillis(millis));
            client.disconnect();
            redis.pass(A_MOMENT);
            reader.expect("LRANGE q 0 -1 > [a, b]");
        }

        @Test
        void pushesSizesAndFurtherPopsDoNotSeeAPendingElement() {
            other.expect("RPUSH q a b > 2");
            stallIn("BLPOP q 0");
            for (String line : List.of("LLEN q > 1", "RPUSH q c > 2", "BLPOP q 0 > [q, b]", "LLEN q > 1")) {
                other.send(line.split(" > ", 2)[0]);
                redis.pass(A_MOMENT);
                assertThat(other.hasReply()).as(line).isTrue();
                assertThat(other.read()).isEqualTo(line.split(" > ", 2)[1]);
            }
            worker.resume();
            assertThat(worker.read()).isEqualTo("[q, a]");
            other.expect("LRANGE q 0 -1 > [c]");
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                RPUSH q a > 1  | BLPOP q 0    | EXISTS q     | 0
                RPUSH q a > 1  | BLPOP q 0    | LPOP q       | null
                RPUSH q a > 1  | BLPOP q 0    | SADD q a     | 1
                RPUSH q a > 1  | BLPOP q 0    | RPUSHX q b   | 0
                ZADD q 1 a > 1 | BZPOPMAX q 0 | ZINCRBY q 5 a | 5
                """)
        void aKeyWhoseLastElementIsPendingIsAbsent(String fill, String pop, String command, String reply) {
            other.expect(fill);
            stallIn(pop);
            assertThat(other.call(command)).isEqualTo(reply);
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                BRPOP q 0.5    | LPUSH q a  | [q, a]
                BZPOPMIN q 0.5 | ZADD q 1 a | [q, a,
                """)
        void aTimeThatEndsDuringTheDeliveryGivesNoSecondReply(String pop, String push, String reply) {
            worker.send(pop);
            redis.pass(Duration.ofMillis(300));
            redis.delayCommands(command -> !command.verb().writes(), Duration.ofMillis(400));

            redis.client(0, 2).send(push);
            redis.pass(Duration.ofSeconds(2));

            assertThat(worker.read()).startsWith(reply);
            assertThat(worker.hasReply()).isFalse();
            worker.expect("EXISTS q > 0");
        }

        @ParameterizedTest
        @CsvSource({"DBSIZE, 0", "MULTI|DBSIZE|RANDOMKEY|EXEC, 'OK|QUEUED|QUEUED|[0, null]'"})
        void aPushAndAListingDoNotWaitForTheEndOfAPop(String listing, String replies) {
            SessionClient producer = redis.client(0, 2);
            worker.send("BRPOP q 0");
            redis.pass(A_MOMENT);
            redis.delayCommands(PendingPop::isEndedBy, Duration.ofSeconds(1));

            producer.send("LPUSH q a");
            List.of(listing.split("[|]")).forEach(producer::send);
            redis.pass(A_MOMENT);

            assertThat(producer.hasReply()).isTrue();
            assertThat(producer.read()).isEqualTo("1");
            assertThat(worker.read()).isEqualTo("[q, a]");
            List.of(replies.split("[|]"))
                    .forEach(reply -> assertThat(producer.read()).isEqualTo(reply));
        }

        @Test
        void aTransactionDoesNotSeeAPendingElement() {
            other.expect("RPUSH q a b > 2");
            stallIn("BLPOP q 0");
            other.expect("MULTI > OK\nLLEN q > QUEUED\nLRANGE q 0 -1 > QUEUED");
            other.send("EXEC");
            redis.pass(A_MOMENT);
            worker.resume();
            redis.pass(A_MOMENT);
            assertThat(other.hasReply()).isTrue();
            assertThat(other.read()).isEqualTo("[1, [b]]");
        }

        @Test
        void aMemberThatWasAddedAgainSurvivesTheLateEndOfItsPop() {
            other.expect("ZADD q 1 a > 1");
            redis.delayCommands(PendingPop::isEndedBy, Duration.ofSeconds(4));
            redis.client(0, 2).expect("BZPOPMIN q 0 > [q, a, 1]");
            other.call("ZADD q 2 a");
            redis.pass(Duration.ofSeconds(4));
            other.expect("ZSCORE q a > 2");
        }

        @Test
        void workersOnSeveralStrictKeysTakeEachElementOnce() {
            SessionClient first = redis.client(0, 1);
            SessionClient second = redis.client(0, 1);
            first.expect("RPUSH a x y > 2");
            first.send("BLPOP a b 0");
            second.send("BLPOP a b 0");
            assertThat(List.of(first.read(), second.read())).containsExactlyInAnyOrder("[a, x]", "[a, y]");
        }

        @Test
        void manyWorkersOnALongListTakeEachElementOnce() {
            IntStream.range(0, 300).forEach(job -> other.call("RPUSH q " + job));
            List<SessionClient> workers = IntStream.range(0, 100)
                    .mapToObj(node -> redis.client(node, 2))
                    .toList();
            workers.forEach(worker -> IntStream.range(0, 3).forEach(_ -> worker.send("BLPOP q 0")));
            other.call("LINDEX q 0");
            assertThat(workers.stream().flatMap(each -> List.of(each.read(), each.read(), each.read()).stream()))
                    .doesNotHaveDuplicates()
                    .allMatch(reply -> reply.startsWith("[q, "));
            other.expect("EXISTS q > 0");
        }
    }

    @Nested
    class WithRedelivery {
        private static final Duration LONGER_THAN_A_LEASE = Duration.ofSeconds(15);

        @AutoClose
        private final SimulatedRedis redis = new SimulatedRedis(Set.of(0, 1, 2));

        private SessionClient workerWithAJob(int database) {
            SessionClient worker = redis.client(0, database);
            worker.expect("RPUSH q a b > 2\nBLPOP q 0 > [q, a]");
            redis.pass(A_MOMENT);
            return worker;
        }

        @ParameterizedTest
        @ValueSource(ints = {0, 1, 2})
        void anElementReturnsOnceIfTheConnectionEndsBeforeTheNextCommand(int database) {
            SessionClient worker = workerWithAJob(database);
            redis.pass(LONGER_THAN_A_LEASE);
            redis.client(1, database).expect("LRANGE q 0 -1 > [b]");
            worker.disconnect();
            redis.pass(A_MOMENT);
            redis.client(1, database).expect("LRANGE q 0 -1 > [a, b]");
            redis.endLease(0);
            redis.pass(LONGER_THAN_A_LEASE);
            redis.client(1, database).expect("LRANGE q 0 -1 > [a, b]");
        }

        /** Pops on a connection of its own, which ends so long after the reply. */
        private String popOnce(int node, int database, String pop, int millis) {
            SessionClient worker = redis.client(node, database);
            String reply = worker.call(pop);
            if (millis > 0) {
                redis.pass(Duration.ofMillis(millis));
            }
            worker.disconnect();
            redis.pass(Duration.ofMillis(100));
            return reply;
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                0 | 0   | LPUSH q a b    | BRPOP q 1    | aaaabbbb
                0 | 500 | LPUSH q a b    | BRPOP q 1    | aaaabbbb
                1 | 20  | RPUSH q a b    | BLPOP q 1    | aaaabbbb
                2 | 20  | ZADD q 1 a 2 b | BZPOPMIN q 1 | aaaabbbb
                0 | 20  | LPUSH q a a    | BRPOP q 1    | aaaaaaaa
                """)
        void aQueueEndsForWorkersThatOpenAConnectionToAnotherNodeForEachJob(
                int database, int millis, String fill, String pop, String jobs) {
            redis.client(0, database).call(fill);
            for (int turn = 0; turn < jobs.length(); turn++) {
                assertThat(popOnce(turn, database, pop, millis)).startsWith("[q, " + jobs.charAt(turn));
            }
            redis.pass(LONGER_THAN_A_LEASE);
            redis.client(1, database).expect("EXISTS q > 0");
        }

        @Test
        void eachElementOfAPopHasItsOwnCount() {
            redis.client().expect("ZADD q 2 old > 1");
            IntStream.range(0, 3).forEach(node -> popOnce(node, 0, "BZPOPMIN q 1", 20));
            redis.client().expect("ZADD q 1 first 3 last > 2");
            popOnce(0, 0, "BZMPOP 1 1 q MIN COUNT 3", 20);
            redis.client().expect("ZRANGE q 0 -1 > [first, last]");
        }

        @Test
        void elementsThatAreTooLargeForARecordAreCountedToo() {
            String large = "x".repeat(600_000);
            redis.client().expect("RPUSH q a" + large + " > 1\nRPUSH q b" + large + " > 2");
            for (int left : List.of(2, 2, 2, 0)) {
                popOnce(0, 0, "BLMPOP 1 1 q LEFT COUNT 2", 20);
                redis.client().expect("LLEN q > " + left);
            }
        }

        @Test
        void aJobDoesNotInheritTheReturnsOfAnEqualOneThatWasConfirmed() {
            redis.client().expect("RPUSH q a > 1");
            IntStream.range(0, 3).forEach(node -> popOnce(node, 0, "BLPOP q 1", 20));
            redis.client(1, 0).expect("BLPOP q 1 > [q, a]\nRPUSH q a > 1");
            popOnce(2, 0, "BLPOP q 1", 20);
            redis.client().expect("LLEN q > 1");
        }

        @Test
        void equalJobsOfManyKilledWorkersAllReturn() {
            redis.client().expect("RPUSH q" + " a".repeat(6) + " > 6");
            List<SessionClient> workers = IntStream.range(0, 6)
                    .mapToObj(node -> redis.client(node, 0))
                    .toList();
            workers.forEach(worker -> worker.expect("BLPOP q 1 > [q, a]"));
            redis.pass(A_MOMENT);
            for (SessionClient worker : workers) {
                worker.disconnect();
                redis.pass(A_MOMENT);
            }
            redis.client().expect("LLEN q > 6");
        }

        @Test
        void nothingReturnsInADatabaseThatTheOptionDoesNotName() {
            workerWithAJob(3).disconnect();
            redis.pass(LONGER_THAN_A_LEASE);
            redis.client(1, 3).expect("LRANGE q 0 -1 > [b]");
        }

        @Test
        void theOtherNodesReturnTheElementsOfADeadNodeOnce() {
            workerWithAJob(0);
            redis.client().expect("BLPOP q 0 > [q, b]");
            redis.endLease(0);
            redis.pass(LONGER_THAN_A_LEASE);
            redis.client(1, 0).expect("LRANGE q 0 -1 > [a, b]\nKEYS * > [q]");
        }

        @Test
        void aQueueDrainsInAFullStorage() {
            SessionClient worker = redis.client();
            worker.expect("RPUSH q a b > 2");
            redis.fillStorages();
            worker.expect("BLPOP q 0 > [q, a]");
            redis.pass(A_MOMENT);
            worker.expect("BLPOP q 0 > [q, b]");
        }

        @Test
        void aRecordStaysUntilTheReturnOfItsElementIsCommitted() {
            SessionClient worker = redis.client();
            worker.call("RPUSH q" + " x".repeat(1_500));
            worker.call("BLMPOP 0 1 q LEFT COUNT 1400");
            redis.pass(A_MOMENT);
            redis.loseNextCommit();

            worker.disconnect();
            redis.pass(A_MOMENT);
            redis.client(1, 0).expect("LLEN q > 100");

            redis.pass(LONGER_THAN_A_LEASE);
            redis.client(1, 0).expect("LLEN q > 1500");
        }

        @Test
        void anElementReturnsToADeletedKey() {
            SessionClient worker = workerWithAJob(0);
            redis.client(1, 0).expect("DEL q > 1");
            worker.disconnect();
            redis.pass(A_MOMENT);
            redis.client(1, 0).expect("LRANGE q 0 -1 > [a]");
        }

        @Test
        void anElementLeavesAKeyOfAnotherTypeAlone() {
            SessionClient worker = workerWithAJob(0);
            redis.client(1, 0).expect("SET q text > OK");
            worker.disconnect();
            redis.pass(LONGER_THAN_A_LEASE);
            redis.client(1, 0).expect("GET q > text");
        }

        @Test
        void theNextCommandConfirmsAPop() {
            SessionClient worker = workerWithAJob(0);
            worker.expect("PING > PONG");
            worker.disconnect();
            redis.endLease(0);
            redis.pass(LONGER_THAN_A_LEASE);
            redis.client(1, 0).expect("LRANGE q 0 -1 > [b]");
        }

        @Test
        void aCommandThatWasSentBeforeTheReplyConfirmsNothing() {
            SessionClient worker = redis.client();
            worker.expect("ZADD q 1.5 a > 1");
            worker.send("BZPOPMIN q 0");
            worker.send("PING");
            redis.pass(A_MOMENT);
            worker.disconnect();
            redis.pass(A_MOMENT);
            redis.client(1, 0).expect("ZSCORE q a > 1.5");
        }
    }
}
