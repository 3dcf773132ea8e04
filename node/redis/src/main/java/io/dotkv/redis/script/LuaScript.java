package io.dotkv.redis.script;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The text of a script.
 *
 * @param sha its SHA-1, in lower case
 * @param mode what its first line declares
 * @param isLibrary whether it registers functions, of which a run calls one
 */
record LuaScript(Bytes source, String sha, ScriptMode mode, boolean isLibrary) {

    private static final Bytes SHEBANG = Bytes.utf8("#!");
    private static final String FLAGS = "flags=";

    /** All but the first two are about checks that a node does not make. */
    private static final List<String> KNOWN_FLAGS =
            List.of(ScriptMode.NO_WRITES, ScriptMode.ALLOW_OOM, "allow-stale", "no-cluster", "allow-cross-slot-keys");

    /** @throws CommandException if it is too long, or its first line asks for something unknown */
    static LuaScript of(Bytes source) {
        if (source.length() > ScriptLimits.MAX_SOURCE_BYTES) {
            throw new CommandException(
                    "ERR a script has at most " + ScriptLimits.MAX_SOURCE_BYTES + " bytes; pass its data as arguments");
        }
        ScriptMode mode = source.startsWith(SHEBANG) ? ScriptMode.of(flagsOf(source)) : ScriptMode.MAY_WRITE;
        return new LuaScript(source, shaOf(source), mode, false);
    }

    static LuaScript ofLibrary(Bytes source) {
        return new LuaScript(source, shaOf(source), ScriptMode.MAY_WRITE, true);
    }

    /* The protocol names scripts by it. */
    @SuppressWarnings("deprecation")
    static String shaOf(Bytes bytes) {
        return Hashing.sha1().hashBytes(bytes.array()).toString();
    }

    private static List<String> flagsOf(Bytes source) {
        String line = new String(source.array(), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElseThrow();
        List<String> words = Splitter.on(' ').omitEmptyStrings().splitToList(line);
        if (!words.getFirst().equalsIgnoreCase("#!lua")) {
            throw new CommandException(
                    "ERR Could not find scripting engine '" + words.getFirst().substring(2) + "'");
        }
        List<String> flags = new ArrayList<>();
        for (String option : words.subList(1, words.size())) {
            if (!option.startsWith(FLAGS)) {
                throw new CommandException("ERR Unknown lua shebang option: " + option);
            }
            Splitter.on(',')
                    .omitEmptyStrings()
                    .split(option.substring(FLAGS.length()))
                    .forEach(flags::add);
        }
        for (String flag : flags) {
            if (!KNOWN_FLAGS.contains(flag)) {
                throw new CommandException("ERR Unexpected flag in script shebang: " + flag);
            }
        }
        return flags;
    }
}
