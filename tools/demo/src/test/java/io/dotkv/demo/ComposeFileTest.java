package io.dotkv.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import io.dotkv.client.call.Endpoint;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * The containers of {@code docker-compose.yaml} are the nodes of {@code dotkv demo}, but for what has to differ in a
 * container.
 */
class ComposeFileTest {
    private static final Path FILE = Path.of("../..", "docker-compose.yaml");
    private static final List<DemoNode> DEMO = IntStream.rangeClosed(1, 3)
            .mapToObj(number -> new DemoNode(
                            "n" + number, new Endpoint("127.0.0.1", 3000 + number), Path.of("data", "n" + number))
                    .with("--redis", 6380 + number))
            .toList();

    /** These follow from where the node runs; each has an assertion of its own. */
    private static final List<String> OF_THE_PLACE = List.of(
            "LISTEN", "REDIS", "REDIS_ADVERTISE", "INSECURE", "ADVERTISE", "DATA", "SEEDS", "PARENT_PID", "PASSWORD");

    @Test
    void thereIsAContainerForEachNodeOfTheDemo() throws IOException {
        assertThat(file().getAsJsonObject("services").keySet())
                .containsExactlyElementsOf(DEMO.stream().map(DemoNode::name).toList());
    }

    @Test
    void everySettingIsThatOfTheDemo() throws IOException {
        for (DemoNode node : DEMO) {
            assertThat(service(node).get("command")).hasToString("[\"node\"]");
            assertThat(withoutThePlace(environment(node)))
                    .as(node.name())
                    .isEqualTo(withoutThePlace(settingsInTheDemo(node)));
        }
    }

    @Test
    void thereIsAPasswordOnlyIfTheUserSetsOne() throws IOException {
        for (DemoNode node : DEMO) {
            assertThat(environment(node)).containsEntry("PASSWORD", "${DOTKV_PASSWORD:-}");
        }
    }

    @Test
    void everyNodeIsReachedOnTheSamePortOfThisMachineAsInTheDemo() throws IOException {
        for (DemoNode node : DEMO) {
            assertThat(environment(node))
                    .containsEntry("REDIS_ADVERTISE", settingsInTheDemo(node).get("REDIS"));
            String redis = settingsInTheDemo(node).get("REDIS")
                    + environment(node).getOrDefault("REDIS", "").replace("0.0.0.0", "");
            assertThat(service(node).get("ports"))
                    .hasToString("[\"" + node.listen() + ":" + portInside(node) + "\",\"" + redis + "\"]");
        }
    }

    @Test
    void theSeedsAreAllNodesUnderTheNamesThatTheyAdvertise() throws IOException {
        List<String> advertised = new ArrayList<>();
        for (DemoNode node : DEMO) {
            assertThat(environment(node)).containsEntry("ADVERTISE", node.name() + ":" + portInside(node));
            advertised.add(node.name() + ":" + portInside(node));
        }
        for (DemoNode node : DEMO) {
            assertThat(environment(node)).containsEntry("SEEDS", String.join(",", advertised));
        }
    }

    @Test
    void everyNodeHasAVolumeOfItsOwn() throws IOException {
        for (DemoNode node : DEMO) {
            assertThat(service(node).get("volumes")).hasToString("[\"" + node.name() + "-data:/var/lib/dotkv\"]");
        }
        assertThat(file().getAsJsonObject("volumes").keySet())
                .containsExactlyElementsOf(
                        DEMO.stream().map(node -> node.name() + "-data").toList());
    }

    private static Map<String, String> withoutThePlace(Map<String, String> settings) {
        Map<String, String> rest = new TreeMap<>(settings);
        OF_THE_PLACE.forEach(rest::remove);
        return rest;
    }

    /** The options of the demo's command line under the names that they have in the environment, without the prefix. */
    private static Map<String, String> settingsInTheDemo(DemoNode node) {
        Map<String, String> settings = new TreeMap<>();
        Iterator<String> words = node.arguments(DEMO, 1).iterator();
        assertThat(words.next()).isEqualTo("node");
        while (words.hasNext()) {
            String option = words.next();
            settings.put(option.substring(2).replace('-', '_').toUpperCase(Locale.ROOT), words.next());
        }
        return settings;
    }

    private static Map<String, String> environment(DemoNode node) throws IOException {
        Map<String, String> settings = new TreeMap<>();
        service(node).getAsJsonObject("environment").asMap().forEach((name, value) -> {
            assertThat(name).startsWith("DOTKV_");
            settings.put(name.substring("DOTKV_".length()), value.getAsString());
        });
        return settings;
    }

    private static String portInside(DemoNode node) throws IOException {
        return environment(node).getOrDefault("LISTEN", "").replaceFirst(".*:", "");
    }

    private static JsonObject service(DemoNode node) throws IOException {
        return file().getAsJsonObject("services").getAsJsonObject(node.name());
    }

    private static JsonObject file() throws IOException {
        try (Reader reader = Files.newBufferedReader(FILE)) {
            Object whole = new Yaml(new SafeConstructor(new LoaderOptions())).load(reader);
            return new GsonBuilder().serializeNulls().create().toJsonTree(whole).getAsJsonObject();
        }
    }
}
