package io.dotkv.engine.memory;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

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
}
