package io.dotkv.redis.port;

import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.CommandSpec;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a client has said of itself, and which replies it wants. Threading: the loop of its connection. */
public final class ClientProfile {

    /** What StackExchange.Redis sends to a sentinel. To a server, it also sends {@code CLIENT} and {@code CONFIG}. */
    private static final Set<String> OF_SENTINELS = Set.of(
            "auth",
            "hello",
            "ping",
            "info",
            "role",
            "sentinel",
            "subscribe",
            "psubscribe",
            "unsubscribe",
            "punsubscribe");

    private static final int MAX_SUBCOMMAND_BYTES = 32;

    private String name = "";
    private String library = "";
    private String libraryVersion = "";
    private String lastCommand = "NULL";
    private Bytes lastArgument = Bytes.EMPTY;
    private boolean takesRedirects;
    private long unwantedReplies;
    private boolean hasAskedSentinel;
    private boolean hasUsedServer;

    public String name() {
        return name;
    }

    public void setName(String name) {
        this.name = name;
    }

    public String library() {
        return library;
    }

    public void setLibrary(String library) {
        this.library = library;
    }

    public String libraryVersion() {
        return libraryVersion;
    }

    public void setLibraryVersion(String libraryVersion) {
        this.libraryVersion = libraryVersion;
    }

    /** Whether the library takes each range of slots for a primary of its own, as node-redis 4 does. */
    public boolean miscountsPrimaries() {
        // That library tells the version of its package @redis/client.
        return library.startsWith("node-redis") && libraryVersion.startsWith("1.");
    }

    /** The letters of what the client can handle: {@code r} for redirects. */
    public String capabilities() {
        return takesRedirects ? "r" : "";
    }

    public void takeRedirects() {
        takesRedirects = true;
    }

    /** The name of the command that runs, or else of the last one. */
    public String lastCommand() {
        return lastCommand;
    }

    /** The first argument of that command in lower case, if it is short enough for a subcommand. */
    public String lastArgument() {
        return Argument.option(lastArgument);
    }

    void began(@Nullable CommandSpec command, Request request) {
        List<Bytes> words = request.words();
        lastCommand = command == null ? "NULL" : command.name();
        lastArgument = words.size() > 1 && words.get(1).length() <= MAX_SUBCOMMAND_BYTES ? words.get(1) : Bytes.EMPTY;
    }

    /** Whether the client has sent {@code SENTINEL}, and nothing that shows that it takes the node for a server. */
    public boolean isOfSentinel() {
        return hasAskedSentinel && !hasUsedServer;
    }

    public long unwantedReplies() {
        return unwantedReplies;
    }

    /** Has so many replies dropped, beginning with that of the present command. */
    public void dropReplies(long count) {
        unwantedReplies = count;
    }

    /** Notes a reply; whether it is to be sent. */
    boolean takes(@Nullable CommandSpec command) {
        if (!hasUsedServer) {
            String answered = command == null ? "" : command.name();
            hasAskedSentinel |= answered.equals("sentinel");
            hasUsedServer = !OF_SENTINELS.contains(answered);
        }
        boolean isWanted = unwantedReplies == 0;
        unwantedReplies -= isWanted ? 0 : 1;
        return isWanted;
    }
}
