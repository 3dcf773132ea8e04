package io.dotkv.cli.cluster;

import com.google.common.base.Strings;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.cluster.MoveStatus.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Shows how far nodes have copied the partitions that move to them. The rate and the time left are estimates. Pure. */
final class MoveProgress {
    private static final int BAR_WIDTH = 20;
    private static final long SECOND = 1000;

    private MoveProgress() {}

    /** A bar with the numbers for each node, and one for all if there are several. Paused moves have no rate. */
    static List<String> lines(List<Progress> nodes, boolean isPaused) {
        List<Progress> bars = new ArrayList<>(nodes);
        if (nodes.size() > 1) {
            bars.add(nodes.stream().reduce(MoveProgress::both).orElseThrow());
        }
        int width = bars.stream().mapToInt(bar -> bar.node().length()).max().orElse(0);
        return bars.stream()
                .map(bar -> line(bar, width, isPaused ? 0 : bar.elapsed().toMillis()))
                .toList();
    }

    private static Progress both(Progress one, Progress other) {
        return new Progress(
                "all",
                one.partitions() + other.partitions(),
                one.copiedBytes() + other.copiedBytes(),
                one.totalBytes() + other.totalBytes(),
                one.elapsed());
    }

    private static int percent(Progress bar) {
        if (bar.partitions() == 0) {
            return 100;
        }
        return bar.totalBytes() == 0 ? 0 : (int) Math.min(99, 100 * bar.copiedBytes() / bar.totalBytes());
    }

    private static String line(Progress bar, int nameWidth, long millis) {
        long bytesPerSecond = millis == 0 ? 0 : bar.copiedBytes() * SECOND / millis;
        String left = bytesPerSecond < 1 || bar.partitions() == 0
                ? ""
                : ", about " + DisplayText.span((bar.totalBytes() - bar.copiedBytes()) * SECOND / bytesPerSecond)
                        + " left";
        return String.format(
                Locale.ROOT,
                "%s  %s%3d %%  %s of %s, %s joining, %s/s%s",
                Strings.padEnd(bar.node(), nameWidth, ' '),
                DisplayText.bar(BAR_WIDTH, percent(bar), 100),
                percent(bar),
                DisplayText.size(bar.copiedBytes()),
                DisplayText.size(bar.totalBytes()),
                DisplayText.count(bar.partitions(), "partition", "partitions"),
                DisplayText.size(bytesPerSecond),
                left);
    }

    /** The same for programs. */
    static Fields json(Progress bar) {
        return new Fields()
                .with("node", bar.node())
                .with("partitions", bar.partitions())
                .with("copiedBytes", bar.copiedBytes())
                .with("totalBytes", bar.totalBytes())
                .with("millis", bar.elapsed().toMillis());
    }
}
