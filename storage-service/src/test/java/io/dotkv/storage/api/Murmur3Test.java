package io.dotkv.storage.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Partitions and names are stored and sent, so they must be those that Guava's hasher gives. */
class Murmur3Test {
    private static final HashFunction GUAVA = Hashing.murmur3_128();

    @Test
    void aKeyOfAnyLengthIsInThePartitionOfItsHash() {
        Seeds.run(5, random -> {
            for (int length = 1; length <= 100; length++) {
                Bytes key = bytes(random, length);
                long hash = GUAVA.hashBytes(key.array()).asLong();
                assertThat(Murmur3.of(key.array()).first()).isEqualTo(hash);
                assertThat(new Partitioning(65_536).partitionOf(new Key(key)).number())
                        .isEqualTo(hash >>> 48);
            }
        });
    }

    @Test
    void aNameIsTheHashOfRequestIdAndKey() {
        Seeds.run(300, random -> {
            Key key = new Key(bytes(random, 1 + random.nextInt(50)));
            StringBuilder id = new StringBuilder();
            for (int left = 1 + random.nextInt(50); left > 0; left--) {
                id.append((char) random.nextInt(1 << 16));
            }
            assertThat(Objects.requireNonNull(WriteId.of(id.toString(), key)).encode())
                    .isEqualTo(hash(GUAVA.newHasher().putInt(id.length()).putUnencodedChars(id), key));
        });
    }

    private static byte[] hash(Hasher begun, Key key) {
        return begun.putBytes(key.bytes().array()).hash().asBytes();
    }

    private static Bytes bytes(RandomSource random, int length) {
        byte[] bytes = new byte[length];
        for (int at = 0; at < length; at++) {
            bytes[at] = (byte) random.nextInt(256);
        }
        return Bytes.wrap(bytes);
    }
}
