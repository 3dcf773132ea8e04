package io.dotkv.client.admin.node;

import java.util.List;
import java.util.Optional;

/**
 * The settings of a process that can be changed while it runs.
 *
 * @param node the name of its node
 * @param settings in order of name
 */
public record NodeConfig(String node, List<Setting> settings) {
    /** The setting with this name. */
    public Optional<Setting> setting(String name) {
        return settings.stream().filter(setting -> setting.name().equals(name)).findFirst();
    }

    /**
     * One setting.
     *
     * @param name the name of the option of {@code dotkv node}, without the dashes before it
     * @param value its value now
     * @param initialValue its value at the start of the process
     * @param description its meaning, for people
     */
    public record Setting(String name, String value, String initialValue, String description) {}
}
