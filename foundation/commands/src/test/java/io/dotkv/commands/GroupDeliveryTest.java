package io.dotkv.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.stream.StreamIds;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecords;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two replicas of a stream, between which the test carries single records. */
class GroupDeliveryTest {

    private final Side here = new Side(1);
    private final Side there = new Side(2);

    @Test
    void anEntryThatArrivesBelowTheCursorIsDeliveredOnce() {
        here.run(".xgroup-create g $ mkstream");
        here.run("xadd 9 f here");
        assertThat(here.read()).isEqualTo("9-0 f here");

        there.run("xadd 5 f there");
        here.receive(there.written);

        assertThat(here.run(".xready g >")).isEqualTo("1");
        assertThat(here.read()).isEqualTo("5-0 f there");
        assertThat(here.read()).isEmpty();
        assertThat(here.run(".xready g >")).isEqualTo("0");
    }

    @Test
    void aLateEntryDoesNotCountAsAcknowledged() {
        here.run(".xgroup-create g $ mkstream");
        here.run("xadd 9 f here");
        assertThat(here.read()).isEqualTo("9-0 f here");
        there.run("xadd 5 f there");
        here.receive(there.written);

        assertThat(here.run("xdelex acked ids 1 5")).isEqualTo("2");
        assertThat(here.read()).isEqualTo("5-0 f there");
        assertThat(here.run("xackdel g acked ids 1 5")).isEqualTo("1");
    }

    @Test
    void anEntryThatLaterEntriesOfItsWriterHaveOvertakenIsAwaited() {
        here.run(".xgroup-create g 0 mkstream");
        here.hasAll = false;
        there.run("xadd 1 f v");
        here.receive(there.written);
        there.run("xadd 2 f v");
        List<Element> delayed = there.written.subList(0, 1);
        there.run("xadd 3 f v");
        here.receive(there.written);
        assertThat(here.read()).isEqualTo("1-0 f v 3-0 f v");
        assertThat(here.read()).isEmpty();

        here.receive(delayed);

        assertThat(here.read()).isEqualTo("2-0 f v");
    }

    @Test
    void aPendingEntryThatHasNotArrivedIsNotTakenForDeleted() {
        there.run(".xgroup-create g 0 mkstream");
        there.run("xadd 1 f v");
        List<Element> delayed = there.written;
        there.read();
        here.receive(there.written);

        assertThat(here.run(".xautoclaim g c 0 -")).doesNotContain("1-0");
        assertThat(here.run(".xreadgroup g c 0 10")).doesNotContain("1-0");
        here.receive(delayed);
        assertThat(here.run(".xautoclaim g c 0 -")).contains("1-0 f v");
    }

    @Test
    void oneReadPassesAnyNumberOfTrimmedAndDeletedEntries() {
        here.run(".xgroup-create g 0 mkstream");
        IntStream.rangeClosed(1, 1_500).forEach(id -> here.run("xadd maxlen 3 " + id + " f v"));
        here.run("xdel 1499");

        assertThat(here.read()).isEqualTo("1498-0 f v 1500-0 f v");
        assertThat(here.run(".xready g >")).isEqualTo("0");
    }

    @Test
    void aTrimByIdSparesALateEntryUntilItIsAcknowledged() {
        receiveLateEntry();
        assertThat(here.run(".xinfo-groups")).endsWith("entries-read 2 lag 1");

        assertThat(here.run(".xtrim 0 minid 9")).isEqualTo("1 0");
        assertThat(here.read()).isEqualTo("5-0 f there");
        assertThat(here.run(".xtrim 0 minid 9")).isEqualTo("0 0");
        here.run("xack g 5");

        assertThat(here.run(".xtrim 0 minid 9")).isEqualTo("1 0");
        assertThat(here.run(".xinfo-groups")).endsWith("entries-read 3 lag 0");
    }

    @Test
    void aForgottenPendingEntryDoesNotEndTrimming() {
        receiveLateEntry();
        here.read();
        here.nowMillis += 60_000;

        assertThat(here.run(".xtrim 0 minid 9")).isEqualTo("2 0");
    }

    @Test
    void aLimitByLengthRemovesALateEntryAndLeavesNoLag() {
        receiveLateEntry();

        assertThat(here.run(".xtrim 0 maxlen 1")).isEqualTo("2 0");
        assertThat(here.run(".xinfo-groups")).endsWith("entries-read 3 lag 0");
    }

    @Test
    void anAbandonedGroupKeepsOnlyTheEntriesUpToItsCursor() {
        receiveLateEntry();
        here.run("xadd 10 f v");
        here.run("xadd minid 11 11 f v");
        assertThat(here.run("xrange - +")).isEqualTo("5-0 f there 9-0 f here 11-0 f v");

        assertThat(here.run(".xtrim 0 minid 20")).isEqualTo("1 0");
        assertThat(here.run(".xinfo-stream")).contains("last-generated-id 11-0");
    }

    /** The group has delivered 2 and 9, which are acknowledged, when 5 arrives. */
    private void receiveLateEntry() {
        here.run(".xgroup-create g 0 mkstream");
        here.run("xadd 2 f here");
        here.run("xadd 9 f here");
        here.read();
        here.run("xack g 2 9");
        there.run("xadd 5 f there");
        here.receive(there.written);
    }

    @Test
    void anIdOfAnotherNodeDoesNotTrimOwnEntriesAboveTheCursorButATimeDoes() {
        here.run(".xgroup-create g 0 mkstream");
        here.run("xadd * f here");
        there.nowMillis++;
        String bound = there.run("xadd * f there");

        assertThat(here.run(".xtrim 0 minid " + bound)).isEqualTo("0 0");
        assertThat(here.run(".xtrim 0 minid " + there.nowMillis)).isEqualTo("1 0");
    }

    @Test
    void anAutomaticIdTrimsEntriesAboveTheCursorOnlyUntilTheGroupIsContended() {
        here.run(".xgroup-create calm 0 mkstream");
        here.run("xadd 1 f v");
        assertThat(here.run(".xtrim 0 minid " + here.run("xadd * f v"))).isEqualTo("1 0");

        here.run("del");
        receiveLateEntry();
        here.read();
        here.run("xack g 5");
        here.run("xadd * f v");
        assertThat(here.run(".xtrim 0 minid " + here.run("xadd * f v"))).isEqualTo("3 0");
        assertThat(here.run("xlen")).isEqualTo("2");
    }

    @Test
    void anOvertakenEntryThatIsTrimmedBeforeItsDeliveryLeavesNoLag() {
        here.run(".xgroup-create g 0 mkstream");
        List<Element> delayed = receiveAllButTheSecondOfThree();
        here.read();
        here.receive(delayed);
        here.hasAll = true;

        here.run(".xtrim 0 maxlen 1");

        assertThat(here.run(".xinfo-groups")).endsWith("lag 0");
    }

    @Test
    void aReaderWaitsForAnOvertakenEntryUnlessAnotherWriterHasAddedAHigherOne() {
        receiveAllButTheSecondOfThree();
        assertThat(here.run(".xread 0 10")).isEqualTo("1-0 f v 0");
        assertThat(here.run(".xnews 1")).isEqualTo("0");

        here.run("xadd 4 f v");

        assertThat(here.run(".xread 1 10")).isEqualTo("3-0 f v 4-0 f v 1");
    }

    private List<Element> receiveAllButTheSecondOfThree() {
        here.hasAll = false;
        there.run("xadd 1 f v");
        here.receive(there.written);
        there.run("xadd 2 f v");
        List<Element> delayed = there.written.subList(0, 1);
        there.run("xadd 3 f v");
        here.receive(there.written);
        return delayed;
    }

    @Test
    void lateEntriesWhoseWritersRecordWasDeletedAreDelivered() {
        here.run(".xgroup-create g 0 mkstream");
        here.run("xadd 9 f here");
        here.read();
        for (int id = 1; id <= 2; id++) {
            there.run("xadd " + id + " f there");
            here.receive(there.written.subList(0, 1));

            assertThat(here.read()).isEqualTo(id + "-0 f there");
        }
    }

    @Test
    void anOlderCopyOfAWritersRecordDoesNotLetItOverwriteItsEntries() {
        here.run("xadd 1 f v");
        List<Element> copied = here.written;
        IntStream.rangeClosed(2, 7).forEach(id -> here.run("xadd " + id + " f v"));

        here.receive(copied);
        here.run("xadd 8 f v");

        assertThat(here.run("xlen")).isEqualTo("8");
        assertThat(here.run(".xinfo-stream")).contains("entries-added 8");
    }

    @Test
    void theCountOfAddedEntriesStopsAtTheLargestNumber() {
        here.run("xadd 1 f v");
        here.run("xsetid 1 entriesadded " + Long.MAX_VALUE);
        here.run("xadd 2 f v");

        assertThat(here.run(".xinfo-stream")).contains("entries-added " + Long.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1-1", "5000-16777217", "5000-9007199254740991", "5000-18446744073709551615"})
    void twoWritersThatContinueFromOneIdChooseDifferentIds(String last) {
        List<StreamId> all = new ArrayList<>();
        for (Side side : List.of(here, there)) {
            List<StreamId> ids = Stream.of(last, "*", "*", "*")
                    .map(id -> StreamIds.exact(Bytes.utf8(side.run("xadd " + id + " f v"))))
                    .toList();
            assertThat(ids).isSorted().doesNotHaveDuplicates();
            all.addAll(ids.subList(1, ids.size()));
        }

        assertThat(all).doesNotHaveDuplicates().allMatch(id -> id.sequence() >>> 53 == 0);
    }

    private static final class Side {
        final MemoryValue value = new MemoryValue();
        final int node;
        boolean hasAll = true;
        long nowMillis = 1_000;
        /** By the last command. */
        List<Element> written = List.of();

        Side(int node) {
            this.node = node;
        }

        String run(String line) {
            return TestedKey.textOf(reply(line));
        }

        String read() {
            return TestedKey.textOf(
                    TestedKey.itemsOf(reply(".xreadgroup g c > 10")).getFirst());
        }

        private Reply reply(String line) {
            KeyState state = (KeyState) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {KeyState.class},
                    (_, method, arguments) -> method.getName().equals("hasAllBefore")
                            ? (Object) hasAll
                            : method.invoke(value, arguments));
            Edit edit = new Edit();
            List<String> words = List.of(line.split(" ", -1));
            Reply reply = TestedKey.command(words.getFirst(), words.subList(1, words.size()))
                    .run(new Slot(
                            state,
                            edit,
                            nowMillis,
                            new CommandId(node, 0),
                            TestedKey.MAX_VALUE_BYTES,
                            (long) node << 24 | 1));
            value.apply(edit);
            written = edit.elements().values().stream()
                    .flatMap(change -> change instanceof Edit.Put(Element record) ? Stream.of(record) : Stream.empty())
                    .toList();
            assertThat(written).allMatch(StreamRecords::isValid);
            return reply;
        }

        void receive(List<Element> records) {
            Edit edit = new Edit();
            records.forEach(record -> edit.put(Kind.STREAM, record));
            value.apply(edit);
        }
    }
}
