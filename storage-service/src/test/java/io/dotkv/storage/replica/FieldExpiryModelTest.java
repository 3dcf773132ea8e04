package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Hashes whose fields expire, on real replicas. */
class FieldExpiryModelTest {

    private static final int STEPS = 100;
    private static final String ALL_TIMES = "hpexpiretime fields 4 f0 f1 f2 f3";

    private static String anyChange(RandomSource random) {
        String field = "f" + random.nextInt(4);
        int millis = 1_000 * random.nextInt(12);
        return switch (random.nextInt(12)) {
            case 0 -> "hset " + field + " 5";
            case 1 -> "hincrby " + field + " 1";
            case 2 -> "hincrbyfloat " + field + " 2";
            case 3 -> "hdel " + field;
            case 4 -> "hpersist fields 1 " + field;
            case 5 -> "hsetex keepttl fields 1 " + field + " 7";
            case 6, 7 -> "hsetex px " + millis + " fields 1 " + field + " 9";
            case 8 -> random.nextInt(3) == 0 ? "persist" : "pexpire " + millis;
            case 9 -> "hgetex px " + millis + " fields 4 f0 f1 f2 f3";
            default -> "hpexpire " + millis + " fields 1 " + field;
        };
    }

    @Test
    void oneWritingReplicaRepliesAsAStrictKeyDoes() {
        Seeds.run(Soak.size(2, 1_000), random -> {
            CommandedReplicas replicas = new CommandedReplicas(random);
            MemoryValue strict = new MemoryValue();
            for (int step = 0; step < STEPS; step++) {
                replicas.wallMillis += 1_000L * random.nextInt(4);
                replicas.disturb(replicas.hosts.getFirst());
                for (String line : List.of(anyChange(random), "hlen", "pexpiretime", "hmget f0 f1 f2 f3", ALL_TIMES)) {
                    Executed expected = strict.run(
                            CommandedReplicas.commandOf(line), replicas.wallMillis, new CommandId(0, 0), 100);
                    assertThat(replicas.run(replicas.hosts.getFirst(), line))
                            .as("%s in step %d", line, step)
                            .isEqualTo(CommandedReplicas.wordsOf(expected.reply()));
                }
                Bytes stored = strict.encode();
                strict = stored == null
                        ? new MemoryValue()
                        : MemoryValue.decode(stored, strict.endMillis(), Bytes.EMPTY);
            }
        });
    }

    @Test
    void withConcurrentWritersTheSizeIsExactAndExpiredFieldsLeaveNothing() {
        Seeds.run(Soak.size(2, 1_000), random -> {
            CommandedReplicas replicas = new CommandedReplicas(random);
            for (int step = 0; step < STEPS; step++) {
                Host host = replicas.any(replicas.hosts);
                replicas.run(host, anyChange(random));
                replicas.wallMillis += 1_000L * random.nextInt(3);
                replicas.disturb(host);
                int size = replicas.run(host, "hkeys").size();
                assertThat(replicas.run(host, "hlen")).containsExactly("" + size);
                assertThat(replicas.run(host, "exists")).containsExactly(size == 0 ? "0" : "1");
            }
            replicas.rest();
            List.of("hgetall", ALL_TIMES).forEach(replicas::agreed);
            replicas.run(replicas.hosts.getFirst(), "hexpire 100 fields 4 f0 f1 f2 f3");
            replicas.assertNothingIsLeft(Kind.HASH);
        });
    }

    @Test
    void aNewExpiryBringsNoDeletedFieldBackAndHidesNoNewValue() {
        Seeds.run(8, random -> {
            CommandedReplicas replicas = new CommandedReplicas(random);
            replicas.run(replicas.hosts.getFirst(), "hsetex ex 50 fields 2 a old b old");
            replicas.pullAll();
            replicas.run(replicas.hosts.getFirst(), "hdel a");
            replicas.run(replicas.hosts.getFirst(), "hset b new");
            replicas.wallMillis += 1_000;
            replicas.run(replicas.hosts.getLast(), "hexpire 100 fields 2 a b");
            replicas.pullAll();

            assertThat(replicas.agreed("hgetall")).containsExactly("b", "new");
        });
    }

    @Test
    void anIndexOfFolderFormat4IsCountedAgainWhenAFieldGetsAnExpiry() {
        CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
        Host host = replicas.hosts.getFirst();
        replicas.run(host, "hsetex ex 5 fields 3 a 1 b 2 c 3");
        Key control = new ElementRows(CommandedReplicas.KEY, Kind.HASH).control();
        byte[] place = Host.STORE.keys().elementIndex(control);
        byte[] header = Objects.requireNonNull(host.peer.engine.get(place));
        ByteWriter withoutSubtotals = new ByteWriter(header.length);
        withoutSubtotals.writeRaw(Arrays.copyOf(header, header.length - 2 - Integer.BYTES));
        withoutSubtotals.writeChecksum();
        host.peer.tamper(batch -> {
            batch.put(place, withoutSubtotals.toByteArray());
            CollectionModel.keysWith(host.peer.engine, Host.STORE.keys().elementOrder(control))
                    .forEach(entry -> batch.delete(entry.array()));
        });
        replicas.restart(host);

        replicas.run(host, "hdel a");
        replicas.run(host, "hexpire 50 fields 1 b");
        replicas.wallMillis += 5_000;

        assertThat(replicas.run(host, "hlen")).containsExactly("1");
    }
}
