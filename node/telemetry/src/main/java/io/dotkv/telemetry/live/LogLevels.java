package io.dotkv.telemetry.live;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import com.google.common.base.Splitter;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The levels of the log: one for all of DotKV, and others for packages or classes below {@code io.dotkv}, as in
 * {@code info,gossip=debug}.
 *
 * <p>Libraries never log below INFO: at DEBUG, the HTTP/2 transport prints headers and data, which contain credentials
 * and values.
 */
public record LogLevels(String text) {
    private static final String OWN = LoggerNames.OWN;
    private static final String LEVEL = "(?i:off|error|warn|info|debug|trace)";
    private static final Pattern FORM = Pattern.compile(LEVEL + "(,[\\w.]{1,100}=" + LEVEL + "){0,20}");

    public LogLevels {
        if (!FORM.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "takes off, error, warn, info, debug or trace, and then levels of packages: info,gossip=debug");
        }
        for (String name : exceptions(text).keySet()) {
            if (LoggerNames.of(name).isEmpty()) {
                throw new IllegalArgumentException("names " + name + ", which is no package or class below " + OWN);
            }
        }
    }

    /** The level that {@code logback.xml} has set. */
    public static LogLevels configured() {
        return new LogLevels(
                context().getLogger(OWN).getEffectiveLevel().toString().toLowerCase(Locale.ROOT));
    }

    private static Map<String, String> exceptions(String text) {
        int comma = text.indexOf(',');
        return comma < 0
                ? Map.of()
                : Splitter.on(',').withKeyValueSeparator('=').split(text.substring(comma + 1));
    }

    static LoggerContext context() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }

    /** Replaces all earlier levels. */
    public void apply() {
        LoggerContext context = context();
        Level level = Level.toLevel(text.split(",", 2)[0]);
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(level.isGreaterOrEqual(Level.INFO) ? level : Level.INFO);
        context.getLogger(OWN).setLevel(level);
        context.getLoggerList().stream()
                .filter(logger -> logger.getName().startsWith(OWN + "."))
                .forEach(logger -> logger.setLevel(null));
        // An alias of several packages comes first, so that the level of one of them wins.
        exceptions(text).entrySet().stream()
                .map(each -> Map.entry(LoggerNames.of(each.getKey()), Level.toLevel(each.getValue())))
                .sorted(Comparator.comparingInt(each -> -each.getKey().size()))
                .forEach(each ->
                        each.getKey().forEach(name -> context.getLogger(name).setLevel(each.getValue())));
    }

    @Override
    public String toString() {
        return text;
    }
}
