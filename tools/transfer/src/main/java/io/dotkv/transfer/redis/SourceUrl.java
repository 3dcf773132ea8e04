package io.dotkv.transfer.redis;

import com.google.common.base.Splitter;
import io.dotkv.cli.api.UsageException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a Redis is, and who logs in there. No message and no {@link #toString} shows the user or the password.
 *
 * @param user empty for the default user
 * @param password empty for none
 */
record SourceUrl(boolean isTls, String host, int port, int database, String user, String password) {

    static final String FORM = "redis[s]://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE]";

    private static final int USUAL_PORT = 6379;
    private static final Pattern URL = Pattern.compile(
            "(?:redis|valkey)(?<tls>s)?://(?:(?<login>.*)@)?(?:\\[(?<ip>[\\p{XDigit}:.]+)]|(?<host>[\\w.-]+))"
                    + "(?::(?<port>\\d{1,5}))?(?:/(?<database>\\d{1,9})?)?",
            Pattern.CASE_INSENSITIVE);

    /** A login without a colon is a password, as for redis-cli. */
    static SourceUrl parse(String text) {
        Matcher url = URL.matcher(text);
        UsageException.refuse(!url.matches(), "the URL must have the form " + FORM);
        int port = url.group("port") == null ? USUAL_PORT : Integer.parseInt(url.group("port"));
        UsageException.refuse(port < 1 || port > 65_535, "the port of the URL is 1 to 65535");
        List<String> login = Splitter.on(':').limit(2).splitToList(Objects.requireNonNullElse(url.group("login"), ""));
        return new SourceUrl(
                url.group("tls") != null,
                Objects.requireNonNullElseGet(url.group("host"), () -> url.group("ip")),
                port,
                url.group("database") == null ? 0 : Integer.parseInt(url.group("database")),
                login.size() == 2 ? decoded(login.getFirst()) : "",
                decoded(login.getLast()));
    }

    private static String decoded(String part) {
        try {
            return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw new UsageException("a % in the user or password of the URL must be written as %25");
        }
    }

    /** With these where the URL has none. */
    SourceUrl orLogin(String otherUser, String otherPassword) {
        return new SourceUrl(
                isTls,
                host,
                port,
                database,
                user.isEmpty() ? otherUser : user,
                password.isEmpty() ? otherPassword : password);
    }

    SourceUrl withDatabase(int other) {
        return new SourceUrl(isTls, host, port, other, user, password);
    }

    /** Another server with the same login. */
    SourceUrl at(String otherHost, int otherPort) {
        return new SourceUrl(isTls, otherHost, otherPort, database, user, password);
    }

    @Override
    public String toString() {
        return (isTls ? "rediss://" : "redis://") + (host.contains(":") ? "[" + host + "]" : host) + ":" + port + "/"
                + database;
    }
}
