package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.api.UsageException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class KubernetesOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "--kubernetes-zones=a, need --kubernetes",
        "--kubernetes --name=n1, the name of a pod",
        "--kubernetes --name=db-0 --services=storage, needs all layers",
        "--kubernetes --name=db-0 --kubernetes-zone-label=zone --kubernetes-node=../pods, needs --kubernetes-node",
        "--kubernetes --name=db-0 --kubernetes-zones=a --kubernetes-zone-label=zone --kubernetes-node=m, only one of"
    })
    void optionsThatDoNotFitAreRefused(String options, String words, @TempDir Path data) {
        NodeCommand node = new NodeCommand();
        CommandLine command = new CommandLine(node).setCaseInsensitiveEnumValuesAllowed(true);
        command.parseArgs(options.split(" ", -1));
        command.getCommandSpec().findOption("--data").setValue(data);
        assertThatThrownBy(node::settings).isInstanceOf(UsageException.class).hasMessageContaining(words);
    }
}
