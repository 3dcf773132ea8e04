package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Run;
import io.dotkv.launcher.ShellWords;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Runs commands in this process. */
@Tag("integration")
public abstract class CommandTest {
    /** The value of {@code --endpoint} that names all nodes. */
    public abstract String endpoints();

    /** Runs a line, at all nodes unless it names others; further words are taken as they are. */
    public Run run(String line, String... more) {
        List<String> words = new ArrayList<>(ShellWords.of(line));
        words.addAll(List.of(more));
        if (words.stream().noneMatch(word -> word.startsWith("--endpoint"))) {
            int end = words.indexOf("--");
            words.add(end < 0 ? words.size() : end, "--endpoint=" + endpoints());
        }
        return Run.of(words.toArray(String[]::new));
    }

    /** The same, which must end with this exit code. */
    public Run expect(int exitCode, String line, String... more) {
        Run run = run(line, more);
        assertThat(run.exitCode()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        return run;
    }
}
