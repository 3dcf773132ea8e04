package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.grpc.codec.PullCodec;
import io.dotkv.wire.AlgebraCodec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The law: whatever a replica stores, its peers accept. */
class ExtremeArgumentsTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final Requests.Execute.Mode FIRST = new Requests.Execute.Mode(
                    Requests.Execute.Retries.ANYWHERE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);
    private static final Dot DOT = new Dot(new Actor(1, 1), 1);
    private static final String LARGE = "v".repeat(20_000);
    private static final List<String> EXTREMES = List.of(
            "0",
            "1",
            "-1",
            "2147483648",
            "9999999999999",
            "281474976710655",
            "281474976710656",
            "9007199254740993",
            "9223372036854775",
            "9223372036854775807",
            "-9223372036854775808",
            "1e308",
            "4.9e-324",
            "inf",
            "-inf",
            "");
    private static final List<String> OPTIONS = List.of("ex", "px", "exat", "pxat", "gt", "incr", "before", LARGE);
    private static final List<List<String>> BEGINNINGS = List.of(
            List.of("del"),
            List.of("set", "1"),
            List.of("hset", "1", "1"),
            List.of("hset", "1", "1", "2", LARGE),
            List.of("sadd", "1", LARGE),
            List.of("zadd", "1", "1"),
            List.of("zadd", "1", "1", "2", LARGE),
            List.of("rpush", "1"),
            List.of("rpush", "1", LARGE));

    private final Peer ann = new Peer(1);
    private final Peer ben = new Peer(2);
    private int commands;

    @BeforeEach
    void meet() {
        ann.replica.maintenance().peers().announced(Feature.CURRENT_FORMAT);
        ann.replica.maintenance().agreed(Retirements.NONE, ann.actor());
        ann.replica.maintenance().peers().others(List.of(ben.node()));
        ann.replica.maintenance().peers().reported(ben.node(), ben.asking(), 0);
    }

    static Stream<String> writingVerbs() {
        return Verbs.all().stream().filter(Verb::writes).map(Verb::name);
    }

    @ParameterizedTest
    @MethodSource("writingVerbs")
    void whatACommandStoresReachesAPeerByPushAndByPull(String verb) throws MalformedException {
        Random random = new Random(verb.hashCode());
        ann.syncing(false);
        for (int round = 0; round < 36; round++) {
            Key key = Key.of("k" + round);
            run(key, BEGINNINGS.get(round % BEGINNINGS.size()));
            for (int attempt = 0; attempt < 8; attempt++) {
                List<String> words = new ArrayList<>(List.of(verb));
                for (int count = random.nextInt(4); count > 0; count--) {
                    List<String> from = count == 2 && random.nextInt(3) == 0 ? OPTIONS : EXTREMES;
                    words.add(from.get(random.nextInt(from.size())));
                }
                Delta delta = run(key, words).delta();
                if (delta != null) {
                    assertThat(AlgebraCodec.decode(AlgebraCodec.encode(delta))).isEqualTo(delta);
                    // An expiry has 48 bits in a row.
                    assertThat(delta.leaves()).allMatch(leaf -> leaf.expiresMillis() >>> 48 == 0);
                }
            }
        }
        ann.write();

        for (PullMessage message : ann.answer(ben.asking())) {
            ben.absorb(PullCodec.decode(PullCodec.encode(message, true)));
        }

        assertThat(ben.clock()).isEqualTo(ann.clock());
    }

    @Test
    void anExpiryBeyondTheLastOneIsSetAsTheLastOne() {
        Key key = Key.of("k");
        run(key, List.of("set", "v"));

        assertThat(run(key, List.of("expire", "9999999999999")).reply()).isEqualTo(Reply.of(1));
        assertThat(run(key, List.of("pexpiretime")).reply()).isEqualTo(Reply.of(Leaf.LAST_MILLIS));
    }

    @Test
    void aStoredRowWithSuchAnExpiryIsReadWithTheLastOne() throws MalformedException {
        ByteWriter stored = new ByteWriter(64);
        stored.writeByte(2);
        stored.writeVarint(1);
        Encoding.writeDot(stored, DOT);
        stored.writeBytes(Bytes.EMPTY);
        stored.writeLong(0);
        stored.writeBytes(Bytes.utf8("v"));
        stored.writeVarint(Long.MAX_VALUE);
        Encoding.writeDotSet(stored, DotSet.EMPTY);
        stored.writeChecksum();

        assertThat(Encoding.decodeRow(stored.toByteArray()).leaves()).containsExactly(lastLeaf());
    }

    @Test
    void aPeersLeafWithSuchAnExpiryIsTakenWithTheLastOne() throws MalformedException {
        var sent = io.dotkv.proto.storage.v1.Leaf.newBuilder()
                .setDot(AlgebraCodec.encode(DOT))
                .setPayload(ByteString.copyFromUtf8("v"))
                .setExpiresMillis(Long.MAX_VALUE);

        assertThat(AlgebraCodec.decodeLeaves(List.of(sent.build()))).containsExactly(lastLeaf());
    }

    @Test
    void clientsSeeTheLastExpiryAsATimestampThatTheirLibrariesTake() {
        assertThat(Instant.ofEpochSecond(
                        AlgebraCodec.timestamp(Leaf.LAST_MILLIS).getSeconds()))
                .hasToString("9999-12-31T23:59:59Z");
    }

    private static Leaf lastLeaf() {
        return new Leaf(DOT, Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("v"), Leaf.LAST_MILLIS);
    }

    private Execution run(Key key, List<String> words) {
        return ann.replica
                .commands()
                .run(
                        Command.of(
                                Verbs.named(words.getFirst()),
                                key,
                                words.stream().skip(1).map(Bytes::utf8).toArray(Bytes[]::new)),
                        new CommandRunner.Attempt(
                                new CommandId(0, ++commands),
                                FIRST,
                                ann.actor(),
                                () -> HybridTime.ofMillis(NOW),
                                NOW,
                                NOW,
                                true));
    }
}
