package io.dotkv.engine.memory;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.engine.journal.table.HugePages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class PagesTest {
    private static final long LAST_WORD = Pages.BYTES - Long.BYTES;

    @Test
    void pagesOfSmallAndOfHugeBlocksKeepTheirContentUntilTheyAreClosed() {
        Pages pages = new Pages();
        List<Long> addresses = Stream.generate(pages::allocate).limit(640).toList();
        addresses.forEach(address -> pages.at(address).set(JAVA_LONG, LAST_WORD, address));
        assertThat(addresses).allMatch(address -> pages.at(address).get(JAVA_LONG, LAST_WORD) == address);

        pages.close();
        assertThatThrownBy(() -> pages.at(addresses.getLast()).get(JAVA_LONG, 0))
                .isInstanceOf(IllegalStateException.class);
    }

    /** No page is touched, so they take addresses and no memory. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void hugeBlocksLieSideBySideInAFewMappings() throws IOException {
        Pages pages = new Pages();
        try {
            NavigableSet<Long> blocks = Stream.generate(pages::allocate)
                    .limit((512 << 20) / Pages.BYTES)
                    .skip((64 << 20) / Pages.BYTES)
                    .map(address -> pages.at(address).address() / HugePages.BYTES * HugePages.BYTES)
                    .collect(Collectors.toCollection(TreeSet::new));

            assertThat(blocks).hasSizeBetween(224, 225);
            assertThat(blocks)
                    .filteredOn(block -> !blocks.contains(block + HugePages.BYTES))
                    .hasSizeLessThanOrEqualTo(4);
            assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                    .filteredOn(mapping -> holdsAny(mapping, blocks))
                    .hasSizeBetween(1, 4);
        } finally {
            pages.close();
        }
    }

    private static boolean holdsAny(String mapping, NavigableSet<Long> addresses) {
        String[] bounds = mapping.split("[- ]", 3);
        return !addresses
                .subSet(Long.parseUnsignedLong(bounds[0], 16), Long.parseUnsignedLong(bounds[1], 16))
                .isEmpty();
    }
}
