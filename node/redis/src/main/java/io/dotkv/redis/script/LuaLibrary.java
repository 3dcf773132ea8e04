package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The native library of LuaJIT. It is unpacked into the temporary folder for the first script, and deleted at once. */
final class LuaLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(LuaLibrary.class);

    private static volatile @Nullable SymbolLookup loaded;

    private LuaLibrary() {}

    /** @throws CommandException if it cannot be loaded; a later call tries again */
    static SymbolLookup load() {
        SymbolLookup symbols = loaded;
        return symbols != null ? symbols : loadOnce();
    }

    static MemorySegment symbol(String name) {
        return load().findOrThrow(name);
    }

    private static synchronized SymbolLookup loadOnce() {
        SymbolLookup symbols = loaded;
        if (symbols == null) {
            try {
                symbols = unpack(fileName(System.getProperty("os.name"), System.getProperty("os.arch")));
            } catch (IOException | IllegalArgumentException e) {
                LOG.warn("cannot load the native library of LuaJIT: {}", e.toString());
                throw new CommandException("ERR this node cannot load LuaJIT. It needs macOS or glibc 2.29, and a"
                        + " temporary folder that allows execution: DOTKV_JAVA_OPTS=-Djava.io.tmpdir=FOLDER");
            }
            loaded = symbols;
        }
        return symbols;
    }

    static String fileName(String system, String processor) {
        String build = switch (processor) {
            case "amd64", "x86_64" -> "64";
            case "aarch64" -> "arm64";
            default -> processor;
        };
        return "libluajit" + build + (system.startsWith("Mac") ? ".dylib" : ".so");
    }

    @SuppressWarnings("restricted")
    private static SymbolLookup unpack(String name) throws IOException {
        Path folder = Files.createTempDirectory("dotkv-");
        try (InputStream content = LuaLibrary.class.getResourceAsStream("/" + name)) {
            if (content == null) {
                throw new IOException("there is no " + name);
            }
            Files.copy(content, folder.resolve(name));
            return SymbolLookup.libraryLookup(folder.resolve(name), Arena.global());
        } finally {
            Files.deleteIfExists(folder.resolve(name));
            Files.delete(folder);
        }
    }
}
