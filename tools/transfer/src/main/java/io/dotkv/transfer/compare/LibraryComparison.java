package io.dotkv.transfer.compare;

import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.redis.Libraries;
import io.dotkv.transfer.redis.NotImported;
import io.dotkv.transfer.redis.Primaries;
import io.dotkv.transfer.redis.SourceConnection;
import java.util.Map;
import java.util.SortedMap;

/**
 * Checks that each primary of the target has the libraries of functions that the source has. Further libraries of the
 * target harm no program that moves there, so they are no difference.
 */
record LibraryComparison(Primaries source, Primaries target, CompareTally tally) {

    void run(boolean repairs) {
        try {
            SortedMap<String, Bytes> wanted = Libraries.of(source);
            for (int primary = 0; primary < target.count() && !wanted.isEmpty(); primary++) {
                try (SourceConnection server = target.connect(primary, 0)) {
                    compare(wanted, server, repairs);
                }
            }
        } catch (NotImported refused) {
            tally.say("the functions were not compared, " + refused.getMessage());
        }
    }

    private void compare(Map<String, Bytes> wanted, SourceConnection server, boolean repairs) {
        Map<String, Bytes> present = Libraries.of(server);
        wanted.forEach((name, code) -> {
            if (!code.equals(present.get(name))) {
                String sentence = present.containsKey(name) ? "the target has other code" : "only the source has it";
                if (repairs) {
                    repair(name, code, server, sentence);
                } else {
                    tally.libraryDiffers(name, sentence);
                }
            }
        });
    }

    private void repair(String name, Bytes code, SourceConnection server, String sentence) {
        try {
            var _ = server.call("FUNCTION", "LOAD", "REPLACE", code);
            tally.libraryRepaired(name);
        } catch (NotImported refused) {
            tally.libraryDiffers(name, sentence + ". It cannot be repaired, " + refused.getMessage());
        }
    }
}
