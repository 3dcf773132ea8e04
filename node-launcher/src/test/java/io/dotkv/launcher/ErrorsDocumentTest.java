package io.dotkv.launcher;

import static io.dotkv.launcher.Repository.all;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.PeerRefusedException;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.replication.api.Failure;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/reference/errors.md} with the code. An error is a status and a reason, with a space between. */
class ErrorsDocumentTest {
    private static final Pattern NAME = Pattern.compile("`([A-Z_]+)`");

    /** A reason that is written as text, after its status in the same statement. */
    private static final Pattern LITERAL =
            Pattern.compile("\\bCode\\.([A-Z_]+?)(?:_VALUE)?(?:,\\s*|\\)[^;]*?\\.setReason\\()\"([A-Z_]+)\"");

    private static final Pattern OF_AUTHENTICATOR = Pattern.compile("\\brefused\\(\\s*\"([A-Z_]+)\"");

    /** A limit of a user, whose status depends on the call. */
    private static final Pattern OF_QUOTA = Pattern.compile("DeniedException\\(\\s*\\w+,\\s*\"([A-Z_]+)\"");

    @Test
    void thePageHasExactlyTheReasonsWithTheirStatus() {
        Set<String> errors = new TreeSet<>();
        for (Failure.Reason reason : EnumSet.complementOf(EnumSet.of(Failure.Reason.DENIED))) {
            errors.add(new Failure(reason, "").code() + " " + reason);
        }
        Stream.of(PeerRefusedException.Reason.values()).forEach(reason -> errors.add("FAILED_PRECONDITION " + reason));
        Stream.of(StateChange.Refusal.values()).forEach(reason -> errors.add("FAILED_PRECONDITION " + reason));
        String code = Repository.mainCode();
        LITERAL.matcher(code).results().forEach(match -> errors.add(match.group(1) + " " + match.group(2)));
        all(OF_AUTHENTICATOR, code).forEach(reason -> errors.add("UNAUTHENTICATED " + reason));
        all(OF_QUOTA, code).forEach(reason -> errors.add("RESOURCE_EXHAUSTED " + reason));
        // These two limits can also end a call whose writes have begun.
        errors.addAll(List.of("ABORTED OVERLOADED", "ABORTED TOO_MANY_BYTES"));

        assertThat(listed()).containsExactlyInAnyOrderElementsOf(errors);
    }

    /** A row without a status has that of the row above. */
    private static List<String> listed() {
        List<String> errors = new ArrayList<>();
        String status = "";
        for (List<String> row : Repository.rows("errors.md", "status")) {
            status = row.getFirst().isEmpty() ? status : row.getFirst().replace("`", "");
            for (String reason : all(NAME, row.get(1))) {
                errors.add(status + " " + reason);
            }
        }
        return errors;
    }
}
