package io.dotkv.launcher.node;

import io.dotkv.cli.api.UsageException;
import io.dotkv.storage.api.provider.EngineProvider;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.ResourceBundle;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The engines on the class path as choices of {@code --engine}: their names, and as a bundle what its help says of
 * them.
 */
public final class EngineChoices extends ResourceBundle implements Iterable<String> {
    private static final String CAVEATS = "caveats";

    static EngineProvider named(String name) {
        return EngineProvider.named(name)
                .orElseThrow(() -> new UsageException(
                        "--engine is one of: " + String.join(", ", new EngineChoices()) + "; not '" + name + "'"));
    }

    @Override
    public Iterator<String> iterator() {
        return EngineProvider.all().stream().map(EngineProvider::name).iterator();
    }

    @Override
    public Enumeration<String> getKeys() {
        return Collections.enumeration(List.of(CAVEATS));
    }

    @Override
    protected @Nullable Object handleGetObject(String key) {
        return key.equals(CAVEATS)
                ? EngineProvider.all().stream()
                        .filter(engine -> !engine.isDurable())
                        .map(engine -> " " + engine.name() + " loses all data when the process is killed.")
                        .collect(Collectors.joining())
                : null;
    }
}
