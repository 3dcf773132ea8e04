package io.dotkv.transfer.redis;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.base.Splitter;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** A Redis as the command line names it: by one of its servers, or by Sentinels and the name of their master. */
public final class RedisAddress {

    public static final String FORMS = SourceUrl.FORM + ", also of any node of a cluster, or "
            + "redis[s]+sentinel://[[USER]:PASSWORD@]HOST[:PORT][,HOST[:PORT]...]/MASTER[/DATABASE]";

    private static final int SENTINEL_PORT = 26_379;
    private static final Pattern OF_SENTINELS = Pattern.compile(
            "(?<scheme>\\w+)\\+sentinel://(?<login>.*@)?(?<hosts>[^/@]+)/(?<master>[^/@\\s]+)(?<database>/\\d*)?",
            Pattern.CASE_INSENSITIVE);

    private final String side;
    private final SourceUrl url;
    private final boolean namesDatabase;
    private final @Nullable Sentinels sentinels;
    private final @Nullable SSLSocketFactory sockets;
    private final Duration patience;

    private record Sentinels(List<SourceUrl> urls, String master) {}

    private RedisAddress(String text, @Nullable Sentinels sentinels, RedisTls tls, Console console, Duration patience) {
        this.side = tls.side();
        this.url = withLogin(SourceUrl.parse(text), side, console);
        this.namesDatabase = text.matches(".*/\\d+") && !text.matches(".*://\\d+");
        this.sentinels = sentinels;
        this.sockets = tls.socketsFor(url);
        this.patience = patience;
    }

    /** Connects to nothing yet. The login of a URL with Sentinels is that of their master. */
    public static RedisAddress of(String text, RedisTls tls, Console console, Duration patience) {
        Matcher found = OF_SENTINELS.matcher(text);
        if (!found.matches()) {
            refuse(text.matches("(?is)\\w+[+-]sentinel://.*"), "the URL must have the form " + FORMS);
            return new RedisAddress(text, null, tls, console, patience);
        }
        String scheme = found.group("scheme") + "://";
        List<SourceUrl> sentinels = Splitter.on(',')
                .splitToStream(found.group("hosts"))
                .map(host -> SourceUrl.parse(scheme + host + (host.matches(".*:\\d+") ? "" : ":" + SENTINEL_PORT)))
                .map(sentinel -> withLogin(sentinel, tls.side() + "_sentinel", console))
                .toList();
        String ofMaster = scheme + Objects.requireNonNullElse(found.group("login"), "") + "master"
                + Objects.requireNonNullElse(found.group("database"), "");
        return new RedisAddress(ofMaster, new Sentinels(sentinels, found.group("master")), tls, console, patience);
    }

    /** Variables such as DOTKV_SOURCE_USER give what the URL leaves out. */
    private static SourceUrl withLogin(SourceUrl url, String whose, Console console) {
        String prefix = "DOTKV_" + whose.toUpperCase(Locale.ROOT);
        SourceUrl full = url.orLogin(
                console.variable(prefix + "_USER").orElse(""),
                console.variable(prefix + "_PASSWORD").orElse(""));
        refuse(
                !full.user().isEmpty() && full.password().isEmpty(),
                "the user of the " + whose.replace("_", "'s ") + " needs a password");
        return full;
    }

    /** That of the URL, or 0. */
    public int database() {
        return url.database();
    }

    public boolean namesDatabase() {
        return namesDatabase;
    }

    /** Whether it has a password, or uses TLS. */
    public boolean hasLogin() {
        return !url.password().isEmpty() || url.isTls();
    }

    /** The name under which the Sentinels know the master, if the URL has Sentinels. */
    public Optional<String> masterName() {
        return Optional.ofNullable(sentinels).map(Sentinels::master);
    }

    /** @throws SourceException if no Sentinel names a master */
    SourceUrl server() {
        if (sentinels == null) {
            return url;
        }
        List<String> failures = new ArrayList<>();
        int exitCode = ExitCode.REFUSED;
        for (SourceUrl sentinel : sentinels.urls) {
            try {
                return masterAt(sentinel, sentinels.master);
            } catch (SourceException failure) {
                failures.add(String.valueOf(failure.getMessage()));
                exitCode = Math.min(exitCode, failure.exitCode());
            }
        }
        throw new SourceException(exitCode, "no Sentinel leads to the master: " + String.join("; ", failures));
    }

    private SourceUrl masterAt(SourceUrl sentinel, String name) {
        SourceUrl master;
        try (SourceConnection asked = connect(sentinel)) {
            Object reply = asked.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name);
            if (!(reply instanceof List<?> parts) || parts.size() != 2) {
                throw new SourceException(ExitCode.REFUSED, sentinel + " knows no master " + name);
            }
            master = url.at(
                    SourceConnection.text(parts.getFirst()), Integer.parseInt(SourceConnection.text(parts.getLast())));
        } catch (NotImported | NumberFormatException refused) {
            throw new SourceException(ExitCode.REFUSED, sentinel + " names no master, " + refused.getMessage());
        }
        // A Sentinel that has missed a failover names a server that is a replica by now.
        try (SourceConnection named = connect(master)) {
            if (named.info("replication").contains("role:slave")) {
                throw new SourceException(ExitCode.UNAVAILABLE, sentinel + " names the replica " + master);
            }
        }
        return master;
    }

    SourceConnection connect(SourceUrl server) {
        return new SourceConnection(side, server, sockets, patience);
    }

    /** Without the login. */
    @Override
    public String toString() {
        return sentinels == null ? url.toString() : "the master " + sentinels.master;
    }
}
