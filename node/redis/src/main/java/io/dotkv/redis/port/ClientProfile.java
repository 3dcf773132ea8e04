package io.dotkv.redis.port;

import io.dotkv.redis.session.CommandSpec;
import org.jspecify.annotations.Nullable;

/** What a client has said of itself, and which replies it wants. Threading: the loop of its connection. */
public final class ClientProfile {

    private String name = "";
    private String library = "";
    private String libraryVersion = "";
    private String lastCommand = "NULL";
    private boolean takesRedirects;
    private long unwantedReplies;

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

    /** The letters of what the client can handle: {@code r} for redirects. */
    public String capabilities() {
        return takesRedirects ? "r" : "";
    }

    public void takeRedirects() {
        takesRedirects = true;
    }

    /** The last one that was answered. */
    public String lastCommand() {
        return lastCommand;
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
        lastCommand = command == null ? "NULL" : command.name();
        boolean isWanted = unwantedReplies == 0;
        unwantedReplies -= isWanted ? 0 : 1;
        return isWanted;
    }
}
