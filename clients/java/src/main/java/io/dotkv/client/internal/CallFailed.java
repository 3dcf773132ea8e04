package io.dotkv.client.internal;

import com.google.common.base.Throwables;
import com.google.rpc.ErrorInfo;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * A failed call with its endpoint, status, reason and, for a write, its outcome. Immutable.
 *
 * <p>The verdict of a write is what the node says in {@link WriteOutcome}; when the answer has none (the connection
 * broke, the node stood still), a write that never left this process was not applied and the outcome of any other is
 * unknown.
 */
public final class CallFailed extends Exception {
    /** What a call does to the cluster. */
    public enum Kind {
        READ,
        WRITE
    }

    /**
     * An older node takes a kind of change that it does not know for an empty one, and shows that only by this text.
     */
    private static final String UNKNOWN_POLICY_CHANGE = "a change is empty.";

    /** How Netty tells the first byte of another protocol. That of a Redis error is 2d, a minus sign. */
    private static final Pattern NOT_HTTP_2 = Pattern.compile("not SETTINGS\\. Hex dump for first 5 bytes: (..)");

    /** Follows a sentence that says that an attempt was not applied. */
    static final String ANOTHER_ATTEMPT = " Another attempt of this write may have been applied.";

    private final transient Endpoint endpoint;
    private final Kind kind;
    private final Status.Code code;
    private final boolean sent;
    private final RetryDecision verdict;
    private final transient FailureDetails details;

    private CallFailed(
            Endpoint endpoint,
            Kind kind,
            Status status,
            boolean sent,
            RetryDecision verdict,
            FailureDetails details,
            String sentence) {
        super(sentence, status.getCause(), false, false);
        this.endpoint = endpoint;
        this.kind = kind;
        this.code = status.getCode();
        this.sent = sent;
        this.verdict = verdict;
        this.details = details;
    }

    /** The failure of a unary call or of a whole stream; {@code sent} tells whether it left this process. */
    public static CallFailed ofCall(Endpoint endpoint, Kind kind, boolean sent, Throwable thrown) {
        return of(endpoint, kind, sent, Status.fromThrowable(thrown), FailureDetails.of(thrown));
    }

    /** A call that got no answer in the time it had. */
    public static CallFailed ofSilence(Endpoint endpoint, Kind kind, boolean sent) {
        return of(endpoint, kind, sent, Status.DEADLINE_EXCEEDED, FailureDetails.NONE);
    }

    /** The failure of one operation of a pipeline, as its node told it. */
    public static CallFailed ofOperation(Endpoint endpoint, Kind kind, Failure failure) {
        Status status = Status.fromCodeValue(failure.getCode()).withDescription(failure.getMessage());
        return of(endpoint, kind, true, status, FailureDetails.of(failure.getDetailsList()));
    }

    private static CallFailed of(Endpoint endpoint, Kind kind, boolean sent, Status status, FailureDetails details) {
        Throwable cause = status.getCause();
        Matcher foreign = NOT_HTTP_2.matcher(cause == null ? "" : rootMessage(cause));
        if (foreign.find()) {
            String sentence = endpoint + (foreign.group(1).equals("2d") ? " is a Redis port" : " does not speak gRPC")
                    + ". Give the main port of a node, which its option --listen sets.";
            Status unavailable = Status.UNAVAILABLE.withCause(cause);
            return new CallFailed(endpoint, kind, unavailable, false, RetryDecision.NOT_APPLIED, details, sentence);
        }
        RetryDecision verdict = verdict(kind, sent, status, details);
        String sentence = details.explained() ? said(endpoint, status) : guess(endpoint, sent, status);
        return new CallFailed(endpoint, kind, status, sent, verdict, details, sentence);
    }

    private static RetryDecision verdict(Kind kind, boolean sent, Status status, FailureDetails details) {
        Outcome told = details.outcome().map(WriteOutcome::getOutcome).orElse(Outcome.OUTCOME_UNSPECIFIED);
        if (told == Outcome.UNKNOWN) {
            return RetryDecision.UNKNOWN_OUTCOME;
        }
        boolean harmless = kind == Kind.READ || !sent || told == Outcome.NOT_APPLIED;
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                && String.valueOf(status.getDescription()).startsWith("gRPC message exceeds maximum size")) {
            return RetryDecision.REFUSED;
        }
        return switch (status.getCode()) {
            case INVALID_ARGUMENT,
                    FAILED_PRECONDITION,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    OUT_OF_RANGE,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    UNIMPLEMENTED -> RetryDecision.REFUSED;
            // Nodes say this before they begin. HTTP/2 says it when it ends a connection with all its calls.
            case RESOURCE_EXHAUSTED ->
                harmless || !String.valueOf(status.getDescription()).contains("ENHANCE_YOUR_CALM")
                        ? RetryDecision.NOT_APPLIED
                        : RetryDecision.UNKNOWN_OUTCOME;
            case UNAVAILABLE, DEADLINE_EXCEEDED, ABORTED, CANCELLED ->
                harmless ? RetryDecision.NOT_APPLIED : RetryDecision.UNKNOWN_OUTCOME;
            case INTERNAL, UNKNOWN, DATA_LOSS, OK -> harmless ? RetryDecision.INTERNAL : RetryDecision.UNKNOWN_OUTCOME;
        };
    }

    private static String said(Endpoint endpoint, Status status) {
        String description = status.getDescription();
        if (description != null && description.endsWith(UNKNOWN_POLICY_CHANGE)) {
            return description + " " + endpoint + " does not know this kind of change. Send it to an upgraded node.";
        }
        return description == null || description.isBlank() ? endpoint + " answered " + status.getCode() : description;
    }

    /** What the transport says is for programmers; this is for the person in front of it. */
    private static String guess(Endpoint endpoint, boolean sent, Status status) {
        Throwable cause = status.getCause();
        return switch (status.getCode()) {
            case UNAVAILABLE -> {
                if (sent) {
                    yield "the connection to " + endpoint + " broke before it answered.";
                }
                if (cause != null && Throwables.getCausalChain(cause).stream().anyMatch(CallFailed::isOfTls)) {
                    yield "the TLS handshake with " + endpoint + " failed: " + rootMessage(cause)
                            + ". Does the node run with --certs, from the same CA, for this host name?";
                }
                String why = cause == null ? "no connection" : rootMessage(cause);
                yield why.contains("refused")
                        ? "nothing listens at " + endpoint + "; is the node running?"
                        : endpoint + " cannot be reached: " + why;
            }
            case DEADLINE_EXCEEDED, CANCELLED ->
                endpoint + (sent ? " did not answer in time." : " did not take the call in time.");
            case UNIMPLEMENTED -> endpoint + " does not serve this rpc; is it a DotKV node with all layers?";
            default -> endpoint + " answered " + status.getCode() + ": " + said(endpoint, status);
        };
    }

    private static boolean isOfTls(Throwable cause) {
        return cause instanceof SSLException
                || Stream.of(cause.getSuppressed()).anyMatch(SSLException.class::isInstance);
    }

    private static String rootMessage(Throwable thrown) {
        Throwable root = thrown;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    }

    /** The same failure of a write that had an unknown outcome at an earlier try: nothing later makes it known. */
    CallFailed withUnknownOutcome() {
        return verdict == RetryDecision.UNKNOWN_OUTCOME
                ? this
                : with(RetryDecision.UNKNOWN_OUTCOME, sentence() + ANOTHER_ATTEMPT);
    }

    /** The same failure of a stream that has done some work: it does not tell what became of one write in it. */
    CallFailed ofWholeStream() {
        return kind == Kind.WRITE && sent ? with(RetryDecision.UNKNOWN_OUTCOME, sentence()) : this;
    }

    /** What the user is told. */
    public DotKvException toException(String requestId) {
        ErrorCode told = code == Status.Code.OK ? ErrorCode.UNKNOWN : ErrorCode.valueOf(code.name());
        DotKvException exception = switch (verdict) {
            case NOT_APPLIED, INTERNAL -> new NotAppliedException(sentence(), told, reason(), endpoint);
            case REFUSED -> new RefusedException(sentence(), told, reason(), endpoint);
            case UNKNOWN_OUTCOME -> new UnknownOutcomeException(sentence(), told, reason(), endpoint, requestId);
        };
        exception.initCause(getCause());
        return exception;
    }

    /** Whether the node could not be reached, or could not reach others. */
    boolean isOutage() {
        return code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED;
    }

    /** Whether the node itself told the failure. */
    boolean isExplained() {
        return details.explained();
    }

    /** The same failure of a write of which a node told only that it coordinates it. */
    CallFailed takenBy(String node) {
        return details.explained() ? this : with(verdict, sentence() + " Node " + node + " had taken the write.");
    }

    /** The same failure, met at all of these endpoints. */
    CallFailed atAll(List<Endpoint> endpoints) {
        String names = endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(", "));
        return with(verdict, "none of " + names + " took the call: " + sentence());
    }

    private CallFailed with(RetryDecision decision, String sentence) {
        return new CallFailed(
                endpoint, kind, Status.fromCode(code).withCause(getCause()), sent, decision, details, sentence);
    }

    /** Whether the machine answered that nothing listens at this address: the surest sign that the node is down. */
    public boolean nobodyListens() {
        Throwable cause = getCause();
        return !sent && cause != null && rootMessage(cause).contains("refused");
    }

    /** Whether the node does not know the call: surely not applied, and another node may know it. */
    boolean isNotOffered() {
        return code == Status.Code.UNIMPLEMENTED;
    }

    /** Whether another node may succeed, and asking it cannot apply a write a second time. */
    boolean mayGoElsewhere() {
        return verdict == RetryDecision.NOT_APPLIED
                || isNotOffered()
                || (kind == Kind.READ && verdict == RetryDecision.INTERNAL);
    }

    boolean sent() {
        return sent;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    public Status.Code code() {
        return code;
    }

    /** The stable reason of the error; the status code's name when the node gave none. */
    public String reason() {
        return details.info().map(ErrorInfo::getReason).orElse(code.name());
    }

    /** What it means for the caller. */
    public RetryDecision verdict() {
        return verdict;
    }

    /** How long the node asks to wait before a retry. */
    public Optional<Duration> retryAfter() {
        return details.retryAfter();
    }

    public String sentence() {
        return String.valueOf(getMessage());
    }
}
