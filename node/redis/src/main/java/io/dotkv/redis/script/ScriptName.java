package io.dotkv.redis.script;

/** A script of one user. Users share nothing, even if their scripts have the same text. */
record ScriptName(String user, String sha, boolean isLibrary) {

    ScriptName(String user, String sha) {
        this(user, sha, false);
    }
}
