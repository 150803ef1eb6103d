package dev.coordinator.command;

import com.google.common.base.Throwables;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.client.internal.ErrorDetails.ViolatedRule;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.ClusterClient.OutcomeUnknownException;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.text.DurationText;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Printer for errors: what went wrong and what to do next. Prints a stack trace only with {@code --debug}. */
public record ErrorReporter(CommandContext context) {

    /** Prints the error and returns the exit status of the process. */
    public ExitStatus report(Exception failure) {
        if (context.debug()) {
            context.printDiagnostic(Throwables.getStackTraceAsString(failure));
        }
        // No pattern switch: linking the first one of a process is slow, and scripts often run into an error.
        if (failure instanceof UsageException || failure instanceof UnsupportedSystemException) {
            context.printError(String.valueOf(failure.getMessage()));
            return failure instanceof UsageException ? ExitStatus.USAGE : ExitStatus.FAILED;
        } else if (failure instanceof ClusterUnavailableException unavailable) {
            return reportUnavailable(unavailable);
        } else if (failure instanceof OutcomeUnknownException unknown) {
            return reportOutcomeUnknown(unknown);
        } else if (failure instanceof StatusRuntimeException rejection) {
            return reportRejection(rejection);
        }
        context.printError("Internal error: " + failure
                + ". This is a bug in coordctl: run the command again with --debug, and report the output.");
        return ExitStatus.FAILED;
    }

    private ExitStatus reportUnavailable(ClusterUnavailableException failure) {
        if (failure.hasNoLeader()) {
            context.printError("The cluster has no leader.");
            printAttempts(failure.attempts());
            context.printDiagnostic(
                    "A majority of its nodes must be running and reach each other. Check with 'coordctl status'.");
        } else if (failure.leaderNotReached()) {
            context.printError(
                    "Nothing was changed: only the leader of the cluster can do this, and it could not be reached.");
            printAttempts(failure.attempts());
            context.printDiagnostic("'coordctl status' shows which node is the leader. Then try again.");
        } else {
            boolean isTls =
                    !failure.attempts().isEmpty() && failure.attempts().stream().allMatch(FailedAttempt::isTlsFailure);
            context.printError("No node responded (endpoints from " + context.endpointsSource() + ").");
            printAttempts(failure.attempts());
            context.printDiagnostic(
                    isTls
                            ? "Check --ca, --cert and --key, and the endpoints; see docs/operate/tls.md."
                            : "Check that the nodes are running, and that --endpoints HOST:PORT,... or COORDCTL_ENDPOINTS"
                                    + " names them.");
            ConnectionAdvice.print(context);
        }
        return ExitStatus.UNAVAILABLE;
    }

    private ExitStatus reportOutcomeUnknown(OutcomeUnknownException unknown) {
        context.printError("Not confirmed: the change may have been made, or may still be made.");
        printAttempts(List.of(unknown.attempt()));
        context.printDiagnostic(
                unknown.isRepeatable()
                        ? "It is safe to run the same command again. A longer --timeout gives the cluster more time."
                        : "Check with 'coordctl pool POOL' before you run the command again. A check-in or leave"
                                + " with a higher --seq is safe.");
        return ExitStatus.UNAVAILABLE;
    }

    private ExitStatus reportRejection(StatusRuntimeException rejection) {
        Status status = rejection.getStatus();
        ErrorDetails details = ErrorDetails.of(rejection);
        List<String> rules =
                details.violations().stream().map(ViolationFormatter::format).toList();
        String description = status.getDescription() == null ? "" : status.getDescription();
        String message = rules.isEmpty() ? description : rules.size() == 1 ? rules.getFirst() : "";
        context.printError("Request failed (" + Formats.fromEnum(status.getCode()) + ")"
                + (message.isEmpty() ? "" : ": " + message));
        if (rules.size() > 1) {
            rules.forEach(this::printItem);
        }
        if (!details.reason().isEmpty() && (context.debug() || context.json())) {
            printItem(reason(details));
        }
        details.retryAfter()
                .ifPresent(
                        delay -> context.printDiagnostic("Try again in " + DurationText.rough(delay.toMillis()) + "."));
        String hint = hint(details.reason());
        if (!hint.isEmpty()) {
            context.printDiagnostic(hint);
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            context.printDiagnostic("The node doesn't support this request: it is older than this coordctl, or not a"
                    + " Coordinator node. Upgrade a node before release " + OldNode.OLDEST_RELEASE
                    + " to that release first.");
        }
        return ExitStatus.of(rejection);
    }

    private static String reason(ErrorDetails details) {
        String involved = details.metadata().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(", "));
        return details.reason() + (involved.isEmpty() ? "" : ": " + involved);
    }

    private void printAttempts(List<FailedAttempt> attempts) {
        attempts.forEach(attempt -> printItem(attempt.endpoint() + ": " + attempt.description()));
    }

    private void printItem(String text) {
        context.printDiagnostic("  " + SanitizedText.of(text));
    }

    /** Formatter for violated rules: turns the field names and milliseconds of the API into options and durations. */
    public static final class ViolationFormatter {

        private static final String SETTINGS = "settings.";
        private static final String MILLIS = "_ms";

        private static final Pattern MULTIPLE = Pattern.compile("\\b(\\d{1,3}) (?=[a-z_]+_ms\\b)");
        private static final Pattern NAME = Pattern.compile("\\b([a-z]+(?:_[a-z]+)*)_ms\\b");
        private static final Pattern NUMBER = Pattern.compile("\\b\\d{1,18}\\b(?! times)");

        private ViolationFormatter() {}

        /** Returns a text such as "--lease-ttl: at least 3 times --check-in-interval = 1m 30s, not 1s". */
        static String format(ViolatedRule violated) {
            return format(violated, ViolationFormatter::option);
        }

        /** As above, with other names than options for settings such as {@code lease_ttl}. */
        public static String format(ViolatedRule violated, UnaryOperator<String> naming) {
            if (!violated.field().startsWith(SETTINGS)) {
                return violated.field() + ": " + violated.rule();
            }
            String name = violated.field().substring(SETTINGS.length());
            String rule = violated.rule();
            if (name.endsWith(MILLIS)) {
                rule = MULTIPLE.matcher(rule).replaceAll("$1 times ");
                rule = NUMBER.matcher(rule).replaceAll(number -> DurationText.exact(Long.parseLong(number.group())));
                rule = NAME.matcher(rule).replaceAll(other -> naming.apply(other.group(1)));
                name = name.substring(0, name.length() - MILLIS.length());
            }
            return naming.apply(name) + ": " + rule;
        }

        private static String option(String name) {
            return "--" + name.replace('_', '-');
        }
    }

    /** What to do about a rejected request, by its stable error reason; empty if there is no advice. */
    private static String hint(String reason) {
        return switch (reason) {
            case "NO_PRIMARY" ->
                "'coordctl explain POOL' shows why there is no primary; 'coordctl failover POOL' chooses one.";
            case "NO_SUCCESSOR", "UNFIT_TARGET" ->
                "'coordctl instances POOL' shows the state of each instance; 'coordctl uncordon' ends a cordon.";
            case "POOL_QUIET" ->
                "'coordctl pool POOL' shows how long this lasts. Only 'coordctl failover POOL"
                        + " --unsafe-now' skips the wait.";
            case "POOL_DELETED" -> "'coordctl pool POOL' shows how long this lasts.";
            case "NO_HANDOVER" ->
                "The instance is cordoned (see 'coordctl uncordon'), was evicted, or reports that it must"
                        + " not be primary. Check with 'coordctl instances POOL'.";
            case "INCARNATION_REQUIRED" ->
                "'coordctl instances POOL -o wide' shows the registered incarnation; 'coordctl evict' removes it.";
            case "WRONG_INCARNATION" -> "'coordctl instances POOL -o wide' shows the registered incarnation.";
            case "WRONG_EPOCH", "OPERATOR_HAS_ACTED", "WRONG_SUCCESSOR" ->
                "Nothing was changed. Run the command again to see what it would do now.";
            case "UNKNOWN_POOL" -> "'coordctl pools' lists the pools.";
            case "UNKNOWN_INSTANCE" -> "'coordctl instances POOL' lists the instances.";
            case "CHANGE_UNDER_WAY", "QUORUM_AT_RISK", "NOT_NOW" ->
                "'coordctl cluster status' shows the state of each node.";
            case "UNKNOWN_NODE" -> "'coordctl status' lists the nodes.";
            case "NO_CREDENTIAL" ->
                "Authenticate with a connection file (--connection FILE), with --token-file FILE,"
                        + " COORDCTL_TOKEN_FILE or token-file in a profile, or with --cert and --key.";
            case "BAD_CREDENTIAL", "CREDENTIAL_EXPIRED" ->
                "Create another token with 'coordctl token', and add its hash to the nodes' access file"
                        + " (api.access).";
            case "NOT_PERMITTED" -> "The nodes' access file (api.access) defines the permissions.";
            default -> "";
        };
    }
}
