package io.dotkv.telemetry.live;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.common.util.concurrent.Uninterruptibles;
import io.dotkv.kernel.testkit.Until;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class LogQueueTest {
    private final List<String> lines = Collections.synchronizedList(new ArrayList<>());
    private final CountDownLatch isRead = new CountDownLatch(1);
    private final Logger log = LogLevels.context().getLogger("stalled");

    private LogQueue beforeAStalledReader() {
        AppenderBase<ILoggingEvent> stderr = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
                Uninterruptibles.awaitUninterruptibly(isRead);
            }
        };
        stderr.setName("stderr");
        stderr.start();
        log.setAdditive(false);
        log.setLevel(Level.INFO);
        log.addAppender(stderr);
        return LogQueue.install(log);
    }

    @Test
    void aStalledReaderLosesLinesButNoErrorAndIsToldHowMany() {
        LogQueue queue = beforeAStalledReader();
        log.info("first");
        Until.isTrue("the writer waits", () -> !lines.isEmpty());

        for (int line = 0; line < LogQueue.LINES; line++) {
            log.info("line {}", line);
        }
        StringBuilder argument = new StringBuilder("last");
        log.error("{}", argument);
        argument.append(", changed later");
        isRead.countDown();
        queue.stop();

        assertThat(queue.dropped()).isEqualTo(1024);
        assertThat(lines)
                .hasSize(3075)
                .startsWith("first", "line 0")
                .endsWith("line 3071", "The log lacks 1024 lines: standard error was read too slowly.", "last");
    }
}
