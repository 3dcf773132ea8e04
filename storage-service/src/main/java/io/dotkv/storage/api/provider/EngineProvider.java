package io.dotkv.storage.api.provider;

import io.dotkv.storage.api.engine.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * One kind of storage engine. An engine's jar names its provider in {@code META-INF/services}; nothing else knows of
 * it. Making a provider loads no native library and touches no file.
 *
 * <p>Each engine has one place in the storage's folder, under its name, and leaves something there when it is opened.
 * By that a folder is refused to other engines.
 */
public interface EngineProvider {
    /** The engine of a node that names none. */
    String DEFAULT = "rocksdb";

    /** What {@code --engine} and {@link Engine#name} call it, in lower case. */
    String name();

    /** What its engines answer to {@link Engine#isDurable}. */
    boolean isDurable();

    /**
     * Opens the engine, with the data that is in its place, or empty.
     *
     * @throws EngineException when another process has it open, or its files cannot be used; says what to do
     */
    Engine open(EngineSettings settings) throws IOException;

    /**
     * Opens the data that a stopped node left in its place, for recovery. Empty when there is none; nothing is made
     * then.
     *
     * @throws EngineException as {@link #open}
     */
    Optional<Engine> openExisting(Path place);

    /** Its place in the folder of a storage. */
    default Path placeIn(Path storage) {
        return storage.resolve(name());
    }

    /** Whether it was opened in this folder of a storage. */
    default boolean owns(Path storage) {
        return Files.exists(placeIn(storage));
    }

    /** Those on the class path: the default, then the others by name. */
    static List<EngineProvider> all() {
        return ServiceLoader.load(EngineProvider.class).stream()
                .map(ServiceLoader.Provider::get)
                .sorted(Comparator.comparing(provider -> provider.name().equals(DEFAULT) ? "" : provider.name()))
                .toList();
    }

    /** The one of this name, in any case. */
    static Optional<EngineProvider> named(String name) {
        return all().stream()
                .filter(provider -> provider.name().equalsIgnoreCase(name))
                .findFirst();
    }
}
