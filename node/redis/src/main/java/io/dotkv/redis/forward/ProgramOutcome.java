package io.dotkv.redis.forward;

import io.dotkv.commands.Reply;
import io.dotkv.redis.database.Footprint;
import java.util.List;

/** What has become of a program that was to be forwarded to the home. */
public sealed interface ProgramOutcome {

    /**
     * @param compiled the SHA-1 of each script of an {@code EVAL} in the program that the home has compiled without an
     *     error. The client's node caches these scripts for {@code EVALSHA}
     */
    record Done(Reply reply, Footprint footprint, List<String> compiled) implements ProgramOutcome {}

    /** The program has changed nothing, and never will. */
    enum NotBegun implements ProgramOutcome {
        /** The program was not sent, or the home cannot run it, or has undone it. */
        UNABLE,
        /** The program has arrived after the latest time at which it may begin. */
        LATE,
        /** The home needs the texts of the program's scripts. */
        LACKS_SCRIPT
    }

    /** The program was sent, and no answer has come. */
    record Lost() implements ProgramOutcome {}
}
