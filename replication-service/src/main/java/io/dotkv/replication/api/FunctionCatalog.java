package io.dotkv.replication.api;

import com.google.common.base.Splitter;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * All libraries of Lua functions in a cluster. They are one value of one strict group, so a change by compare-and-set
 * keeps the names of functions unique.
 *
 * @param libraries in the order of their names
 */
public record FunctionCatalog(List<Library> libraries) {

    public static final FunctionCatalog EMPTY = new FunctionCatalog(List.of());

    /** The group, which has the catalog under the empty key. */
    public static final Key ROW = KeySpace.FUNCTIONS.row(Bytes.utf8("libraries"));

    public static final int MAX_LIBRARIES = 1024;
    public static final int MAX_BYTES = Group.MAX_BYTES;
    private static final int MAX_FUNCTIONS = 10_000;
    public static final String TOO_LARGE = "A cluster holds at most " + MAX_LIBRARIES + " libraries with "
            + MAX_FUNCTIONS + " functions and " + MAX_BYTES + " bytes in all";

    private static final int FORMAT = 1;

    /** @param functions what the source registers, so that a node finds a function without running any library */
    public record Library(String name, Bytes source, List<Declaration> functions) {}

    /** @param description empty if the function has none */
    public record Declaration(String name, Bytes description, List<String> flags) {}

    public FunctionCatalog {
        libraries =
                libraries.stream().sorted(Comparator.comparing(Library::name)).toList();
    }

    public boolean has(String library) {
        return libraries.stream().anyMatch(each -> each.name().equals(library));
    }

    /** With the libraries of another catalog, which replace those of the same names. */
    public FunctionCatalog with(FunctionCatalog added) {
        Map<String, Library> byName = new TreeMap<>();
        Stream.concat(libraries.stream(), added.libraries.stream()).forEach(each -> byName.put(each.name(), each));
        return new FunctionCatalog(List.copyOf(byName.values()));
    }

    public FunctionCatalog without(String library) {
        return new FunctionCatalog(
                libraries.stream().filter(each -> !each.name().equals(library)).toList());
    }

    public List<Declaration> functions() {
        return libraries.stream().flatMap(each -> each.functions().stream()).toList();
    }

    /** Why a cluster cannot hold this catalog; empty if it can. */
    public Optional<String> problem() {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        for (Declaration function : functions()) {
            if (!names.add(function.name())) {
                return Optional.of("Function " + function.name() + " already exists");
            }
        }
        boolean fits =
                libraries.size() <= MAX_LIBRARIES && names.size() <= MAX_FUNCTIONS && encode().length() <= MAX_BYTES;
        return fits ? Optional.empty() : Optional.of(TOO_LARGE);
    }

    /** The byte of the format, and then the libraries. Each count and length has four bytes. */
    public Bytes encode() {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.write(FORMAT);
        for (Library library : libraries) {
            write(out, Bytes.utf8(library.name()), library.source());
            out.writeInt(library.functions().size());
            for (Declaration each : library.functions()) {
                write(out, Bytes.utf8(each.name()), each.description(), Bytes.utf8(String.join(",", each.flags())));
            }
        }
        return Bytes.wrap(out.toByteArray());
    }

    private static void write(ByteArrayDataOutput out, Bytes... strings) {
        for (Bytes string : strings) {
            out.writeInt(string.length());
            out.write(string.array());
        }
    }

    /** The catalog in the entry of its group. */
    public static FunctionCatalog decode(Optional<Group.Entry> stored) throws MalformedException {
        if (stored.isEmpty()) {
            return EMPTY;
        }
        ByteBuffer in = ByteBuffer.wrap(stored.get().value().array());
        if (!in.hasRemaining() || in.get() != FORMAT) {
            throw new MalformedException("the libraries of functions have an unknown format");
        }
        List<Library> libraries = new ArrayList<>();
        while (in.hasRemaining()) {
            libraries.add(new Library(text(in), string(in), declarations(in)));
        }
        return new FunctionCatalog(libraries);
    }

    private static List<Declaration> declarations(ByteBuffer in) throws MalformedException {
        List<Declaration> functions = new ArrayList<>();
        for (int left = count(in); left > 0; left--) {
            functions.add(new Declaration(
                    text(in), string(in), Splitter.on(',').omitEmptyStrings().splitToList(text(in))));
        }
        return functions;
    }

    private static String text(ByteBuffer in) throws MalformedException {
        return new String(string(in).array(), StandardCharsets.UTF_8);
    }

    private static Bytes string(ByteBuffer in) throws MalformedException {
        byte[] string = new byte[count(in)];
        in.get(string);
        return Bytes.wrap(string);
    }

    private static int count(ByteBuffer in) throws MalformedException {
        int count = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        if (count < 0 || count > in.remaining()) {
            throw new MalformedException("the libraries of functions end too early");
        }
        return count;
    }
}
