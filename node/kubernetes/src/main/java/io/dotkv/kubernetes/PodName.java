package io.dotkv.kubernetes;

import io.dotkv.kernel.NodeId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of a pod of a StatefulSet, which is also the name of its node. */
public record PodName(String set, int ordinal) {
    private static final Pattern FORM = Pattern.compile("([a-z0-9][a-z0-9.-]*)-(0|[1-9][0-9]{0,5})");

    /** Empty if no pod of a StatefulSet has this name. */
    public static Optional<PodName> of(NodeId node) {
        Matcher parts = FORM.matcher(node.name());
        return parts.matches()
                ? Optional.of(new PodName(parts.group(1), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }
}
