package io.dotkv.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScriptCacheTest {

    private static final int PADDING = 128 << 10;

    private final ScriptCache cache = new ScriptCache();
    private final LuaScript script = LuaScript.of(Bytes.utf8("return 1"));

    private static LuaScript large(int number) {
        return new LuaScript(Bytes.wrap(new byte[PADDING]), "sha" + number, ScriptMode.MAY_WRITE, false);
    }

    @Test
    void usersNeitherSeeNorFlushTheScriptsOfOthers() {
        cache.loaded("ann", script);
        cache.flush("bob");

        assertThat(cache.find("bob", script.sha())).isNull();
        assertThat(cache.find("ann", script.sha())).isEqualTo(script);
    }

    @Test
    void evaluatedScriptsPushOutOnlyEachOther() {
        cache.loaded("ann", script);
        IntStream.rangeClosed(0, ScriptCache.LOADED_BYTES / PADDING).forEach(at -> cache.evaluated("ann", large(at)));

        assertThat(cache.find("ann", "sha0")).isNull();
        assertThat(cache.find("ann", script.sha())).isEqualTo(script);
    }

    @Test
    void loadedScriptsAreBoundedToo() {
        cache.loaded("ann", script);
        IntStream.rangeClosed(0, ScriptCache.LOADED_BYTES / PADDING).forEach(at -> cache.loaded("ann", large(at)));

        assertThat(cache.find("ann", script.sha())).isNull();
    }
}
