package io.dotkv.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("integration")
class JwtKeysTest {
    @Test
    void aKeySetWhoseKeysAreAllPassedOverIsWarnedOf(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("jwks"), "\ufeff{\"keys\": [{\"kty\": \"rsa\"}]}\r\n");
        Logger log = (Logger) LoggerFactory.getLogger(JwtVerifier.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        log.setLevel(Level.WARN);
        try {
            var _ = new JwtVerifier(file, "idp", "shop");
        } finally {
            log.detachAppender(lines);
        }
        assertThat(lines.list).anyMatch(line -> line.getFormattedMessage().contains("has no public key"));
    }
}
