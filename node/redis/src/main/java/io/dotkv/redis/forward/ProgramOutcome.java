package io.dotkv.redis.forward;

import io.dotkv.commands.Reply;
import io.dotkv.redis.database.Footprint;
import java.util.List;

/** What has become of a program that was given to a stream. */
public sealed interface ProgramOutcome {

    /** @param compiled the SHA-1 of each text of {@code EVAL} that has compiled */
    record Done(Reply reply, Footprint footprint, List<String> compiled) implements ProgramOutcome {}

    /** It has not begun, and never will. */
    enum NotBegun implements ProgramOutcome {
        /** It was not sent, or the home cannot run it. */
        UNABLE,
        /** It has arrived after its latest time. */
        LATE,
        /** The home needs the texts of its scripts. */
        LACKS_SCRIPT
    }

    /** It was sent, and no answer has come. */
    record Lost() implements ProgramOutcome {}
}
