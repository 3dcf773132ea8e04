package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a replica answers from the index of consumer groups agrees with a walk through the records. */
class GroupIndexTest {

    private static final Key CONTROL = new ElementRows(CommandedReplicas.KEY, Kind.STREAM).control();
    private static final List<String> GROUPS = List.of("g", "h");
    private static final List<String> CONSUMERS = List.of("ada", "bob", "eve");

    @Test
    void theIndexFollowsConcurrentChangesRestartsAndUpgrades() {
        Seeds.run(Soak.size(2, 1_000), random -> {
            CommandedReplicas replicas = new CommandedReplicas(random);
            for (int step = 0; step < 150; step++) {
                Host host = replicas.any(replicas.hosts);
                change(replicas, host, random);
                if (random.nextInt(3) == 0) {
                    assertAgrees(replicas, host);
                }
            }
            replicas.rest();
            replicas.hosts.forEach(host -> assertAgrees(replicas, host));
            replicas.run(replicas.hosts.getFirst(), "del");
            replicas.assertNothingIsLeft(Kind.STREAM);
            replicas.hosts.forEach(host -> assertThat(indexKeys(host)).isEmpty());
        });
    }

    @Test
    void aLargeBacklogOfFolderFormat5IsIndexedInStepsWhileItChanges() {
        CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
        Host host = replicas.hosts.getFirst();
        // The last 100 are left for a second step.
        load(replicas, host, "ada", IntStream.rangeClosed(1, 10_100));
        replicas.run(host, ".xgroup-create g 0");
        goBackToFormat5(replicas, host);

        assertThat(replicas.run(host, ".xpending g")).containsExactly("10100", "1-0", "10100-0", "ada", "10100");
        load(replicas, host, "bob", IntStream.of(1, 10_099));
        replicas.restart(host);
        replicas.run(host, "xack g 2 10100");
        int afterOneStep = indexKeys(host).size();

        assertThat(replicas.run(host, ".xpending g"))
                .containsExactly("10098", "1-0", "10099-0", "ada", "10096", "bob", "2");
        assertThat(replicas.run(host, ".xpending g - + 9 bob")).hasSize(8).contains("1-0", "10099-0");
        host.write();
        assertThat(afterOneStep).isPositive().isLessThan(indexKeys(host).size());
    }

    /** Makes ids pending in the group {@code g}. */
    private static void load(CommandedReplicas replicas, Host host, String consumer, IntStream ids) {
        Bytes group = Element.digestOf(Bytes.utf8("g"));
        Stream<Bytes> records = ids.mapToObj(
                        id -> new Pending(group, new StreamId(id, 0), Origin.UNKNOWN, Bytes.utf8(consumer), 1, 1))
                .map(StreamRecords::encode)
                .flatMap(record -> Stream.of(record.name(), record.rank(), record.value()));
        Stream<Bytes> options = Stream.of("STREAM", "0", "-1").map(Bytes::utf8);
        replicas.run(
                host,
                new Command(
                        Verbs.LOAD,
                        CommandedReplicas.KEY,
                        Stream.concat(options, records).toList()));
    }

    private static void change(CommandedReplicas replicas, Host host, RandomSource random) {
        String group = replicas.any(GROUPS);
        String both = group + " " + replicas.any(CONSUMERS);
        if (!groupsAt(replicas, host).contains(group)) {
            replicas.run(host, ".xgroup-create " + group + " 0 mkstream");
        }
        String somePending = pending(replicas, host, group, "").stream()
                .filter(_ -> random.nextInt(3) == 0)
                .map(row -> " " + row.getFirst())
                .collect(Collectors.joining("", " 0-1", ""));
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5 -> replicas.run(host, "xadd * f v");
            case 6, 7, 8, 9 -> replicas.run(host, ".xreadgroup " + both + " > 3");
            case 10 -> replicas.run(host, ".xreadgroup " + both + " 0 3");
            case 11, 12 -> replicas.run(host, ".xclaim " + both + " 0" + somePending);
            case 13 -> replicas.run(host, "xack " + group + somePending);
            case 14 -> replicas.run(host, ".xgroup-delconsumer 0 " + both);
            case 15 -> replicas.run(host, random.nextInt(2) == 0 ? "del" : ".xgroup-destroy 0 " + group);
            case 16 -> goBackToFormat5(replicas, host);
            default -> replicas.disturb(host);
        }
    }

    /** The header of that format ends before the byte which says that the index is complete. */
    private static void goBackToFormat5(CommandedReplicas replicas, Host host) {
        var _ = groupsAt(replicas, host);
        host.write();
        replicas.restart(host);
        byte[] place = Host.STORE.keys().elementIndex(CONTROL);
        byte[] header = host.peer.engine.get(place);
        if (!indexKeys(host).isEmpty()) {
            ByteWriter older = new ByteWriter(64);
            older.writeRaw(Arrays.copyOf(Objects.requireNonNull(header), header.length - 1 - Integer.BYTES));
            older.writeChecksum();
            host.peer.tamper(batch -> {
                batch.put(place, older.toByteArray());
                indexKeys(host).forEach(key -> batch.delete(key.array()));
            });
            replicas.restart(host);
        }
    }

    private static List<Bytes> indexKeys(Host host) {
        return List.copyOf(
                CollectionModel.keysWith(host.peer.engine, Host.STORE.keys().streamGroups(CONTROL)));
    }

    private static void assertAgrees(CommandedReplicas replicas, Host host) {
        List<String> groups = groupsAt(replicas, host);
        for (String group : groups) {
            List<List<String>> all = pending(replicas, host, group, "");
            List<String> counts = new ArrayList<>();
            for (String consumer : CONSUMERS) {
                List<List<String>> own =
                        all.stream().filter(row -> row.get(1).equals(consumer)).toList();
                assertThat(pending(replicas, host, group, " " + consumer)).isEqualTo(own);
                counts.addAll(own.isEmpty() ? List.of() : List.of(consumer, "" + own.size()));
            }
            assertThat(replicas.run(host, ".xpending " + group).stream().skip(3))
                    .isEqualTo(counts);
            int consumers = after("name", replicas.run(host, ".xinfo-consumers " + group))
                    .size();
            assertThat(replicas.run(host, ".xinfo-groups"))
                    .containsSequence(group, "consumers", "" + consumers, "pending", "" + all.size());
            assertThat(after("groups", replicas.run(host, ".xinfo-stream"))).containsExactly("" + groups.size());
        }
    }

    private static List<String> groupsAt(CommandedReplicas replicas, Host host) {
        return replicas.run(host, "exists").equals(List.of("0"))
                ? List.of()
                : after("name", replicas.run(host, ".xinfo-groups"));
    }

    private static List<List<String>> pending(CommandedReplicas replicas, Host host, String group, String consumer) {
        return Lists.partition(replicas.run(host, ".xpending " + group + " - + 1000" + consumer), 4);
    }

    private static List<String> after(String label, List<String> words) {
        return IntStream.range(1, words.size())
                .filter(at -> words.get(at - 1).equals(label))
                .mapToObj(words::get)
                .toList();
    }
}
