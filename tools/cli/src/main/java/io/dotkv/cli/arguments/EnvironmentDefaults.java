package io.dotkv.cli.arguments;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Gives every long option that is not hidden a default from the environment: {@code --data} from {@code DOTKV_DATA}. A
 * flag needs {@code fallbackValue = "true"}, or picocli takes it for the opposite of its variable.
 */
public final class EnvironmentDefaults implements IDefaultValueProvider {
    private final Map<String, String> environment;

    public EnvironmentDefaults(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (argument instanceof OptionSpec option
                && !option.hidden()
                && option.longestName().startsWith("--")) {
            return environment.get(variableOf(option.longestName()));
        }
        return null;
    }

    /** A variable that stands for no option; empty if it is not set. */
    public String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    /** The variable of an option. */
    public static String variableOf(String option) {
        return "DOTKV_" + option.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
