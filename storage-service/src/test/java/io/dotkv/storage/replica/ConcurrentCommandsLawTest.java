package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two regions run random commands on one key without hearing of each other, and then meet. They must show what the
 * {@link MergeModel} says, whether the key is small or large, and leave nothing behind.
 */
class ConcurrentCommandsLawTest {
    private static final List<String> ELEMENTS = List.of("a", "b");
    private static final long FAR_MILLIS = 10_000_000;

    private enum Type {
        STRING,
        HASH,
        SORTED_SET
    }

    /** What the replicas lose of each leaf when the regions have met. */
    enum PlantedFault {
        A_RESET_LEAVES_NO_CANCEL(leaf -> Stream.of(leaf).filter(each -> !CancelLeaves.isReset(each))),
        EACH_LEAF_HAS_ITS_OWN_EXPIRY(leaf -> Stream.of(leaf.path().isEmpty() ? leaf : leaf.as(ExpiryRole.OWN))),
        AN_EXPIRY_LEAVES_NO_MARK(leaf -> Stream.of(leaf).filter(each -> !Marks.isExpiry(each))),
        A_REMOVED_WINNER_LEAVES_NO_MARK(leaf -> Stream.of(leaf).filter(each -> !Marks.isRemoval(each)));

        @SuppressWarnings("ImmutableEnumChecker")
        final Function<Leaf, Stream<Leaf>> loss;

        PlantedFault(Function<Leaf, Stream<Leaf>> loss) {
            this.loss = loss;
        }
    }

    @Test
    void stringsFollowTheRules() {
        Seeds.run(150, random -> new Trial(Type.STRING, false, random).run(Stream::of));
    }

    @Test
    void smallAndLargeCollectionsFollowTheSameRules() {
        Seeds.run(100, random -> {
            Type type = random.nextInt(2) == 0 ? Type.HASH : Type.SORTED_SET;
            long seed = random.nextLong();
            new Trial(type, false, new SeededRandom(seed)).run(Stream::of);
            new Trial(type, true, new SeededRandom(seed)).run(Stream::of);
        });
    }

    @ParameterizedTest
    @EnumSource
    void everyPlantedFaultIsFound(PlantedFault fault) {
        assertThatThrownBy(() -> IntStream.range(0, 500)
                        .forEach(seed -> new Trial(Type.STRING, false, new SeededRandom(seed)).run(fault.loss)))
                .hasMessageContaining("after the regions have met");
    }

    private static final class Trial {
        private final TwoRegions regions = new TwoRegions();
        private final List<MergeModel> models = List.of(new MergeModel(), new MergeModel());
        private final StringBuilder story = new StringBuilder();
        private final Type type;
        private final RandomSource random;

        Trial(Type type, boolean isLarge, RandomSource random) {
            this.type = type;
            this.random = random;
            if (type != Type.STRING) {
                StringBuilder filling = new StringBuilder(type == Type.HASH ? "hset" : "zadd");
                IntStream.range(0, isLarge ? 70 : 1).forEach(number -> filling.append(" " + number + " " + number));
                regions.run(regions.eu, filling.toString());
                models.getFirst().put("filling", 0, regions.wallMillis);
                meet();
            }
        }

        void run(Function<Leaf, Stream<Leaf>> loss) {
            for (int cut = 0; cut < 3; cut++) {
                for (int left = 2 + random.nextInt(4); left > 0; left--) {
                    command(random.nextInt(2));
                }
                meet();
                regions.both.forEach(peer -> plant(peer, loss));
                assertAsModel("after the regions have met");
                if (random.nextInt(4) == 0) {
                    regions.rest();
                    assertAsModel("after a rest");
                }
            }
            end();
        }

        private static void plant(Peer peer, Function<Leaf, Stream<Leaf>> loss) {
            Row row = peer.stored(CommandedReplicas.KEY);
            Row less = new Row(row.leaves().stream().flatMap(loss).toList(), row.context());
            if (!less.equals(row)) {
                peer.tamper(batch -> {
                    if (less.isEmpty()) {
                        batch.delete(Peer.rowPlace("k"));
                    } else {
                        batch.put(Peer.rowPlace("k"), Encoding.encodeRow(less));
                    }
                });
            }
        }

        /** A key ends as a whole at the time that it has shown, however long the sweeps have worked before. */
        private void end() {
            long expiry = models.getFirst().expiry();
            if (expiry == 0) {
                regions.run(regions.both.get(random.nextInt(2)), "del");
            } else {
                regions.wallMillis = expiry - 200_000;
                regions.rest();
                assertAsModel("shortly before its end");
                regions.wallMillis = expiry - 1;
                assertThat(regions.agreed("exists")).as("%s at its end", story).containsExactly("0");
            }
            regions.rest();
            assertThat(regions.rows(regions.eu)).as("%s in the end", story).doesNotContainKey(CommandedReplicas.KEY);
            // The deadline of a large collection stays until its time, if a concurrent delete has not seen it.
            regions.wallMillis += 2 * FAR_MILLIS;
            regions.assertNothingIsLeft();
        }

        private void meet() {
            regions.meet();
            models.getFirst().learn(models.getLast());
            models.getLast().learn(models.getFirst());
            story.append("meet; ");
        }

        private void command(int region) {
            MergeModel model = models.get(region);
            String line = commandOn(model, regions.wallMillis + 1);
            story.append(region == 0 ? "eu " : "us ").append(line).append("; ");
            regions.run(regions.both.get(region), line);
        }

        /** Changes the model, and returns the command that does the same. */
        private String commandOn(MergeModel model, long millis) {
            String element = type == Type.STRING ? "" : ELEMENTS.get(random.nextInt(2));
            long number = 1L + random.nextInt(999);
            long expiry = FAR_MILLIS + 1_000_000L * random.nextInt(9);
            return switch (random.nextInt(11)) {
                case 0, 1, 2 -> {
                    model.add(element, number, millis);
                    yield switch (type) {
                        case STRING -> (random.nextInt(2) == 0 ? "incrby " : "incrbyfloat ") + number;
                        case HASH -> (random.nextInt(2) == 0 ? "hincrby " : "hincrbyfloat ") + element + " " + number;
                        case SORTED_SET -> "zincrby " + number + " " + element;
                    };
                }
                case 3, 4 -> {
                    if (type == Type.STRING && !model.exists()) {
                        model.set(number, 0, millis);
                    } else {
                        model.put(element, number, millis);
                    }
                    yield switch (type) {
                        case STRING -> "set " + number + " keepttl";
                        case HASH -> "hset " + element + " " + number;
                        case SORTED_SET -> "zadd " + number + " " + element;
                    };
                }
                case 5, 6 -> {
                    if (type != Type.STRING) {
                        model.remove(element);
                        yield (type == Type.HASH ? "hdel " : "zrem ") + element;
                    }
                    model.set(number, number % 2 == 0 ? 0 : expiry, millis);
                    yield "set " + number + (number % 2 == 0 ? "" : " pxat " + expiry);
                }
                case 7 -> {
                    if (model.exists()) {
                        model.delete();
                    }
                    yield "del";
                }
                case 8 -> {
                    model.expire(0, millis);
                    yield "persist";
                }
                default -> {
                    model.expire(expiry, millis);
                    yield "pexpireat " + expiry;
                }
            };
        }

        private void assertAsModel(String when) {
            MergeModel model = models.getFirst();
            long expiry = !model.exists() ? -2 : model.expiry() == 0 ? -1 : model.expiry();
            assertThat(regions.agreed("pexpiretime")).as("%s %s", story, when).containsExactly(Long.toString(expiry));
            for (String element : type == Type.STRING ? List.of("") : ELEMENTS) {
                String read = type == Type.STRING ? "get" : (type == Type.HASH ? "hget " : "zscore ") + element;
                assertThat(regions.agreed(read))
                        .as("%s %s %s", story, read, when)
                        .isEqualTo(model.valueOf(element).stream()
                                .mapToObj(Long::toString)
                                .toList());
            }
        }
    }
}
