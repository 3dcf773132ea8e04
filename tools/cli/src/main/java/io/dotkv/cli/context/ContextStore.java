package io.dotkv.cli.context;

import static io.dotkv.cli.api.UsageException.refuse;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.kernel.system.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The contexts of a user: {@code contexts/NAME.properties} for each, and the name of the current one in {@code
 * context}. Each file is private and replaced atomically. What cannot be read is a {@link UsageException}, so that no
 * command goes elsewhere instead.
 */
public final class ContextStore {
    /** The name for no context. */
    public static final String NONE = "none";

    static final String VARIABLE = "DOTKV_CONTEXT";

    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";
    private static final String SUFFIX = ".properties";
    private static final String ENDPOINT = "endpoint";
    private static final String CERTS = "certs";
    private static final String TOKEN_FILE = "token-file";
    private static final String PASSWORD_FILE = "password-file";
    private static final int MAX_BYTES = 1 << 16;

    private final Console console;
    private final Optional<Path> folder;

    public ContextStore(Console console) {
        this.console = console;
        this.folder = console.userFolder("XDG_CONFIG_HOME", ".config");
    }

    /** The name of the context for commands that name none: that of the variable, or else the current one. */
    public Optional<String> selected() {
        return console.variable(VARIABLE).or(this::current).filter(name -> !name.equals(NONE));
    }

    /** The name that {@link #use} has stored. */
    Optional<String> current() {
        return folder.map(ContextStore::currentFile)
                .filter(Files::exists)
                .map(file -> text(file).strip())
                .filter(name -> !name.isEmpty());
    }

    void use(String name) throws IOException {
        if (name.equals(NONE)) {
            Files.deleteIfExists(currentFile(folder()));
        } else {
            store(currentFile(folder()), read(name).name() + "\n", true);
        }
    }

    /** In alphabetical order. */
    public List<String> names() throws IOException {
        if (folder.isEmpty() || !Files.isDirectory(contexts())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(contexts())) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(file -> file.endsWith(SUFFIX))
                    .map(file -> file.substring(0, file.length() - SUFFIX.length()))
                    .filter(name -> name.matches(NAME))
                    .sorted()
                    .toList();
        }
    }

    public boolean has(String name) {
        return folder.isPresent() && name.matches(NAME) && Files.exists(file(name));
    }

    /** The endpoints and credentials of a context. */
    public CommandTarget target(String name) {
        return read(name).target();
    }

    NamedContext read(String name) {
        requireKnown(name);
        Path file = file(name);
        try {
            Properties settings = new Properties();
            settings.load(new StringReader(text(file)));
            if (!List.of(ENDPOINT, CERTS, TOKEN_FILE, PASSWORD_FILE).containsAll(settings.stringPropertyNames())) {
                throw new IllegalArgumentException(
                        "it may only set " + ENDPOINT + ", " + CERTS + ", " + TOKEN_FILE + " and " + PASSWORD_FILE);
            }
            return new NamedContext(
                    name,
                    Endpoint.parseAll(settings.getProperty(ENDPOINT, "").strip()),
                    Optional.ofNullable(settings.getProperty(CERTS)).map(file::resolveSibling),
                    Optional.ofNullable(settings.getProperty(TOKEN_FILE)).map(file::resolveSibling),
                    Optional.ofNullable(settings.getProperty(PASSWORD_FILE)).map(file::resolveSibling));
        } catch (IOException | IllegalArgumentException invalid) {
            throw new UsageException("the context " + name + " in " + file + " is invalid: " + invalid.getMessage());
        }
    }

    void write(NamedContext context, boolean replaces) throws IOException {
        refuse(
                !context.name().matches(NAME) || context.name().equals(NONE),
                "the name of a context has up to 64 letters, digits, dots, dashes and underscores, begins with a"
                        + " letter or digit, and is not " + NONE);
        Properties settings = new Properties();
        settings.setProperty(ENDPOINT, context.endpointList());
        context.certs().ifPresent(path -> settings.setProperty(CERTS, path.toString()));
        context.tokenFile().ifPresent(path -> settings.setProperty(TOKEN_FILE, path.toString()));
        context.passwordFile().ifPresent(path -> settings.setProperty(PASSWORD_FILE, path.toString()));
        StringWriter text = new StringWriter();
        settings.store(text, null);
        try {
            store(file(context.name()), text.toString(), replaces);
        } catch (FileAlreadyExistsException taken) {
            refuse(has(context.name()), "there is a context " + context.name() + " already; add --replace");
            throw taken;
        }
    }

    /** The current context is given up first, so that a crash leaves no name without its context. */
    void remove(String name) throws IOException {
        requireKnown(name);
        if (current().equals(Optional.of(name))) {
            use(NONE);
        }
        Files.delete(file(name));
    }

    private void requireKnown(String name) {
        refuse(
                !has(name),
                "there is no context '" + name + "'. \"dotkv context list\" shows the contexts, and the name " + NONE
                        + " selects none");
    }

    private Path folder() {
        return folder.orElseThrow(() -> new UsageException("contexts need the variable HOME or XDG_CONFIG_HOME"));
    }

    private Path contexts() {
        return folder().resolve("contexts");
    }

    private Path file(String name) {
        return contexts().resolve(name + SUFFIX);
    }

    private static Path currentFile(Path folder) {
        return folder.resolve("context");
    }

    private static String text(Path file) {
        FileErrors.reading(file).ifPresent(why -> refuse(true, why));
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            refuse(bytes.length > MAX_BYTES, file + " has more than " + MAX_BYTES + " bytes");
            return new String(bytes, UTF_8).replaceFirst("^\uFEFF", "");
        } catch (IOException unreadable) {
            throw new UsageException(file + " cannot be read: " + unreadable.getMessage());
        }
    }

    /** A temporary file is private from its beginning. */
    private void store(Path file, String text, boolean replaces) throws IOException {
        PrivateFiles.createFolders(contexts());
        Path fresh = Files.createTempFile(contexts(), ".", ".new");
        try {
            Files.writeString(fresh, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            if (replaces) {
                Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.move(fresh, file);
            }
        } finally {
            Files.deleteIfExists(fresh);
        }
    }
}
