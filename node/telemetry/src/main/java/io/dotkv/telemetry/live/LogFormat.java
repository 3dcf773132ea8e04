package io.dotkv.telemetry.live;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;

/** The forms of a node's log. Both have the time, the level, the node, the logger, the message and its fields. */
public enum LogFormat {
    TEXT,
    JSON;

    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Uses this format for the appender {@code stderr}. A Logback configuration without one is left alone. */
    public void install(String node) {
        Installation.install(this, node);
    }

    /** A class of its own, so that the option can be read where there is no Logback. */
    private static final class Installation {
        static void install(LogFormat format, String node) {
            if (LogLevels.context().getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr")
                    instanceof OutputStreamAppender<ILoggingEvent> appender) {
                LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
                encoder.setCharset(StandardCharsets.UTF_8);
                encoder.setLayout(new LayoutBase<>() {
                    @Override
                    public String doLayout(ILoggingEvent event) {
                        return format.line(node, event);
                    }
                });
                appender.setEncoder(encoder);
            }
        }
    }

    String line(String node, ILoggingEvent event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (event.getKeyValuePairs() != null) {
            event.getKeyValuePairs().stream()
                    .filter(pair -> pair.value != null && !"".equals(pair.value))
                    .forEach(pair -> fields.put(
                            pair.key,
                            pair.value instanceof Number || pair.value instanceof Boolean
                                    ? pair.value
                                    : pair.value.toString()));
        }
        return switch (this) {
            case TEXT -> text(node, event, fields);
            case JSON -> json(node, event, fields);
        };
    }

    private static String text(String node, ILoggingEvent event, Map<String, Object> fields) {
        String logger = event.getLoggerName();
        StringBuilder line = new StringBuilder(String.format(
                Locale.ROOT,
                "%s %s %-5s %s %s",
                TIME.format(event.getInstant()),
                node,
                event.getLevel(),
                logger.substring(logger.lastIndexOf('.') + 1),
                event.getFormattedMessage()));
        fields.forEach((name, value) -> line.append(' ')
                .append(name)
                .append('=')
                .append(value.toString().matches("[\\w./:-]+") ? value : GSON.toJson(value)));
        return line + "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy());
    }

    private static String json(String node, ILoggingEvent event, Map<String, Object> fields) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("time", TIME.format(event.getInstant()));
        line.put("node", node);
        line.put("level", event.getLevel().toString());
        line.put("logger", event.getLoggerName());
        line.put("message", String.valueOf(event.getFormattedMessage()));
        fields.forEach(line::putIfAbsent);
        if (event.getThrowableProxy() != null) {
            line.put("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        return GSON.toJson(line) + "\n";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
