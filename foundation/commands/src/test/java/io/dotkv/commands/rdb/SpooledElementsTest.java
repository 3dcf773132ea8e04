package io.dotkv.commands.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpooledElementsTest {
    private static final class FileInMemory extends ByteArrayOutputStream implements ScratchFile {
        @Override
        public long append(byte[] bytes) {
            writeBytes(bytes);
            return (long) count - bytes.length;
        }

        @Override
        public byte[] read(long offset, int length) {
            return Arrays.copyOfRange(buf, (int) offset, (int) offset + length);
        }

        @Override
        public void close() {
            reset();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void severalRunsAreWalkedTwiceInTheirOrder(boolean sorts) {
        SplittableRandom random = new SplittableRandom(1);
        FileInMemory file = new FileInMemory();
        List<Element> expected = new ArrayList<>();
        try (SpooledElements elements = new SpooledElements(() -> file, sorts)) {
            for (int at = 0; at < 70_000; at++) {
                byte[] value = new byte[random.nextInt(at % 50 == 0 ? 5_000 : 20)];
                random.nextBytes(value);
                expected.add(new Element(
                        Bytes.utf8("" + at),
                        Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                                .putLong(random.nextLong())
                                .array()),
                        Bytes.wrap(value)));
                elements.add(expected.getLast());
            }
            if (sorts) {
                expected.sort(Comparator.comparing(Element::order));
            }
            assertThat(file.size()).isGreaterThan(3 << 20);
            for (int walk = 0; walk < 2; walk++) {
                List<Element> walked = new ArrayList<>();
                elements.forEach(walked::add);
                assertThat(walked.equals(expected)).as("walk %d", walk).isTrue();
            }
        }
        assertThat(file.size()).isZero();
    }
}
