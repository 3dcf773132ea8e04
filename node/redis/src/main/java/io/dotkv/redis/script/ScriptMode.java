package io.dotkv.redis.script;

import java.util.Collection;

/** What the flags of a script or function say about its writes. */
enum ScriptMode {
    READ_ONLY,
    /** It has the flag {@code allow-oom}, or no first line that could have flags. It begins in a full database too. */
    MAY_WRITE,
    /** It does not begin in a full database. */
    NEEDS_ROOM;

    static final String NO_WRITES = "no-writes";
    static final String ALLOW_OOM = "allow-oom";

    static ScriptMode of(Collection<String> flags) {
        if (flags.contains(NO_WRITES)) {
            return READ_ONLY;
        }
        return flags.contains(ALLOW_OOM) ? MAY_WRITE : NEEDS_ROOM;
    }
}
