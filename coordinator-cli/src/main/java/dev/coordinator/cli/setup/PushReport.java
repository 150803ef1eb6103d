package dev.coordinator.cli.setup;

import com.google.protobuf.Struct;
import dev.coordinator.cli.setup.NodeResult.PushVerdict;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The results of a push for all nodes of the cluster and of the folder.
 *
 * @param isCheck whether the nodes were only asked whether they would accept the revision
 */
record PushReport(int revision, boolean isCheck, List<NodeResult> results) {

    /** Whether every node of the cluster has confirmed the revision, or would after a check. */
    boolean isComplete() {
        PushVerdict wanted = isCheck ? PushVerdict.UNCHANGED : PushVerdict.CONFIRMED;
        return has(wanted)
                && results.stream()
                        .allMatch(result -> result.verdict() == wanted || result.verdict() == PushVerdict.NO_MEMBER);
    }

    /** Whether the nodes that only the folder has have confirmed it too. */
    boolean isConfirmedByAll() {
        return results.stream().allMatch(result -> result.verdict() == PushVerdict.CONFIRMED);
    }

    boolean hasReachedAny() {
        return has(PushVerdict.CONFIRMED);
    }

    /** Whether a node has changed, or after a check would change. */
    boolean hasNews() {
        return results.stream()
                .anyMatch(result -> result.hasNews(revision) && (isCheck || result.verdict() == PushVerdict.CONFIRMED));
    }

    /** Whether a node that responds has an older certificate than the folder. */
    boolean hasNodeWithOldCertificate() {
        return results.stream().anyMatch(NodeResult::lacksCertificate);
    }

    /**
     * Whether a check shows a change that an operator has only prepared: even the nodes with the newest revision lack it.
     *
     * @param present the revision of the folder without a renewal
     */
    boolean hasUnpushedChange(int present) {
        int newest = results.stream()
                .mapToInt(result -> result.response().getPreviousRevision())
                .max()
                .orElse(0);
        return isCheck
                && newest < present
                && results.stream()
                        .anyMatch(result ->
                                result.response().getPreviousRevision() == newest && result.changesMoreThanDates());
    }

    boolean isRefused() {
        return has(PushVerdict.REFUSED);
    }

    ExitStatus status() {
        if (has(PushVerdict.REFUSED) || has(PushVerdict.UNABLE)) {
            return ExitStatus.PRECONDITION;
        }
        return isComplete() ? ExitStatus.OK : ExitStatus.UNAVAILABLE;
    }

    private boolean has(PushVerdict verdict) {
        return results.stream().anyMatch(result -> result.verdict() == verdict);
    }

    private String names(PushVerdict verdict) {
        return results.stream()
                .filter(result -> result.verdict() == verdict)
                .map(result -> SanitizedText.of(result.node().name()))
                .collect(Collectors.joining(", "));
    }

    void print(CommandContext context) {
        context.print(List.of("", "Revision " + revision + ":"));
        results.forEach(result -> context.print(context.layout()
                .hanging(
                        "  " + SanitizedText.of(result.node().name()) + "  ",
                        SanitizedText.of(result.text(isCheck)),
                        Style.PLAIN)));
    }

    /**
     * Empty if the push is complete.
     *
     * @param command that repeats the push
     */
    Optional<String> error(String command) {
        if (isComplete()) {
            return Optional.empty();
        }
        String changed =
                hasReachedAny() ? "Only " + names(PushVerdict.CONFIRMED) + " installed it." : "No node was changed.";
        if (has(PushVerdict.REFUSED)) {
            return Optional.of(names(PushVerdict.REFUSED) + " refused revision " + revision + ". " + changed
                    + adviceIfOthersAccept(command));
        }
        if (has(PushVerdict.BUSY)) {
            return Optional.of(names(PushVerdict.BUSY) + " is busy with another push than that of revision " + revision
                    + ". " + changed + " If its disk hangs, stop that node. To try again: " + command);
        }
        if (isCheck) {
            return Optional.of("A push of revision " + revision + " would not reach all nodes.");
        }
        if (!hasReachedAny()) {
            boolean needsAll =
                    results.stream().anyMatch(result -> result.response().getNeedsAllNodes());
            return Optional.of((needsAll
                            ? "No node was changed, because this step of replacing the CA needs all of them."
                                    + " If a change can't wait for that, install the node files on the running nodes."
                            : "No node has confirmed revision " + revision + ".")
                    + " To try again: " + command);
        }
        return Optional.of("Not all nodes have confirmed revision " + revision + "." + adviceForMissing()
                + " To check: " + command);
    }

    private String adviceForMissing() {
        if (!has(PushVerdict.MISSING)) {
            return "";
        }
        return " The other nodes pass it on to " + names(PushVerdict.MISSING) + " as soon as they can."
                + (hasNodeWithOldCertificate()
                        ? " A node that is down until its old certificate has expired can't start: install its file there."
                        : "");
    }

    /** Only the operator knows which of two copies of the folder is right. */
    private String adviceIfOthersAccept(String command) {
        String unknown = results.stream()
                .filter(result -> result.verdict() == PushVerdict.REFUSED
                        && !result.node().isInFolder())
                .map(result -> SanitizedText.of(result.node().name()))
                .collect(Collectors.joining(", "));
        if (!unknown.isEmpty()) {
            return " The cluster has " + unknown
                    + " at an address that this copy of the folder lacks. Repeat your change"
                    + " in the copy that has added or moved it. If that one is lost, use `coordctl cluster remove`, and add"
                    + " the node again from this copy.";
        }
        String accepting = names(PushVerdict.UNCHANGED);
        return accepting.isEmpty() && !hasReachedAny()
                ? ""
                : (accepting.isEmpty() ? "" : " " + accepting + " would accept it.")
                        + " If this copy of the folder is the right one, and another copy has changed "
                        + names(PushVerdict.REFUSED)
                        + ", keep this copy. Run there: sudo coordinator-server install"
                        + " NODE.node --overwrite. Then: " + command;
    }

    List<Struct> json() {
        return results.stream()
                .map(result -> new JsonObjectBuilder()
                        .with("node", result.node().name())
                        .with("confirmed", result.verdict() == PushVerdict.CONFIRMED)
                        .withTexts("changes", result.response().getChangesList())
                        .with("error", result.error())
                        .build())
                .toList();
    }
}
