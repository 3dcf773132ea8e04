package io.dotkv.redis.monitor;

import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.CommandSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The words of a request as an administrator sees them: shortened, and without credentials. */
record ShownWords(int maxWords, int maxWordBytes) {

    private static final Bytes REDACTED = Bytes.utf8("(redacted)");

    List<Bytes> of(CommandSpec command, Request request) {
        List<Bytes> words = request.words();
        int whole = words.size() > maxWords ? maxWords - 1 : words.size();
        List<Bytes> shown = new ArrayList<>(whole + 1);
        for (int at = 0; at < whole; at++) {
            // A mistyped HELLO can have its password at any place.
            boolean isSecret = at > 0
                    && command.has(CommandSpec.Flag.NO_AUTH)
                    && !(command.name().equals("hello")
                            && at == 1
                            && words.get(1).length() == 1);
            shown.add(isSecret ? REDACTED : shortened(words.get(at)));
        }
        if (whole < words.size()) {
            shown.add(Bytes.utf8("... (" + (words.size() - whole) + " more arguments)"));
        }
        return shown;
    }

    private Bytes shortened(Bytes word) {
        return word.length() <= maxWordBytes
                ? word
                : Bytes.wrap(Arrays.copyOf(word.array(), maxWordBytes))
                        .concat(Bytes.utf8("... (" + (word.length() - maxWordBytes) + " more bytes)"));
    }
}
