package io.dotkv.server.http;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The query of {@code /health?max_lag=5s}: how old the writes may be that a node's region still lacks. */
record LagLimit(long nanos) {

    static final String HELP =
            "The only parameter of /health is max_lag, with a positive duration such as 2500ms, 5s, 2m or 1h.\n";

    private static final Pattern FORM = Pattern.compile("max_lag=(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h|d|)");

    /** Empty if the query has another form. A number without a unit is seconds, as in the rest of the API. */
    static Optional<LagLimit> parse(String query) {
        Matcher parts = FORM.matcher(query);
        if (!parts.matches()) {
            return Optional.empty();
        }
        TimeUnit unit = switch (parts.group(2)) {
            case "ms" -> TimeUnit.MILLISECONDS;
            case "m" -> TimeUnit.MINUTES;
            case "h" -> TimeUnit.HOURS;
            case "d" -> TimeUnit.DAYS;
            default -> TimeUnit.SECONDS;
        };
        long nanos = (long) (Double.parseDouble(parts.group(1)) * unit.toNanos(1));
        return nanos > 0 ? Optional.of(new LagLimit(nanos)) : Optional.empty();
    }

    /** Why a lag does not meet the limit, as a line; empty if it does. */
    Optional<String> objection(OptionalLong lagNanos) {
        if (lagNanos.isEmpty()) {
            return Optional.of("The lag of this region is not known.\n");
        }
        return lagNanos.getAsLong() <= nanos
                ? Optional.empty()
                : Optional.of("This region may lack writes of the last "
                        + TimeUnit.NANOSECONDS.toMillis(lagNanos.getAsLong()) + " ms.\n");
    }
}
