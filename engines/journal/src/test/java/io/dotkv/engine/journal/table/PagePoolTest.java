package io.dotkv.engine.journal.table;

import static io.dotkv.engine.journal.table.PagePool.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PagePoolTest {
    @Test
    void pagesBeyondTheUsualNeedGoBackToTheSystemAndNoneThatIsInUse() {
        PagePool pool = new PagePool(5L * PAGE_BYTES, 1);
        List<MemorySegment> pages = Stream.generate(pool::take).limit(100).toList();

        pool.giveBack(pages.subList(0, 99));
        assertThat(pages.getLast().scope().isAlive()).isTrue();
        pool.giveBack(pages.subList(99, 100));
        assertThat(pool.sizeBytes()).isEqualTo(8L * PAGE_BYTES);

        MemorySegment held = pool.take();
        pool.close();
        assertThat(held.scope().isAlive()).isTrue();
        pool.giveBack(List.of(held));
        assertThat(pool.sizeBytes()).isZero();
        assertThat(pages).noneMatch(page -> page.scope().isAlive());
    }
}
