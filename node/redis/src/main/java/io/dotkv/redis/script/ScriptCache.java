package io.dotkv.redis.script;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that a node knows, for each user apart. Those of {@code SCRIPT LOAD} have room of their own, so that
 * clients that send ever new scripts with {@code EVAL} do not push one out before the {@code EVALSHA} of a pipeline.
 * The least recently used go first. Any thread.
 */
final class ScriptCache {

    static final int LOADED_BYTES = 6 << 20;
    static final int EVALUATED_BYTES = 2 << 20;
    private static final int ENTRY_BYTES = 256;

    private final Cache<ScriptName, LuaScript> loaded = cacheOf(LOADED_BYTES);
    private final Cache<ScriptName, LuaScript> evaluated = cacheOf(EVALUATED_BYTES);

    private static Cache<ScriptName, LuaScript> cacheOf(int bytes) {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(bytes)
                .<ScriptName, LuaScript>weigher(
                        (_, script) -> ENTRY_BYTES + script.source().length())
                .build();
    }

    void loaded(String user, LuaScript script) {
        loaded.put(new ScriptName(user, script.sha()), script);
    }

    void evaluated(String user, LuaScript script) {
        if (find(user, script.sha()) == null) {
            evaluated.put(new ScriptName(user, script.sha()), script);
        }
    }

    @Nullable
    LuaScript find(String user, String sha) {
        ScriptName name = new ScriptName(user, sha);
        LuaScript script = loaded.getIfPresent(name);
        return script != null ? script : evaluated.getIfPresent(name);
    }

    long size() {
        return loaded.size() + evaluated.size();
    }

    void flush(String user) {
        loaded.asMap().keySet().removeIf(name -> name.user().equals(user));
        evaluated.asMap().keySet().removeIf(name -> name.user().equals(user));
    }
}
