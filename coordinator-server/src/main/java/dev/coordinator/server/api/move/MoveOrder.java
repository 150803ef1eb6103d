package dev.coordinator.server.api.move;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.move.MovePlanner.JobCare;
import dev.coordinator.server.api.query.LabelFilter;
import dev.coordinator.v1.MovePrimariesRequest;
import java.time.Duration;

/**
 * Valid request for a move.
 *
 * @param requester of each step. Its comment begins with the goal, so a move recognizes the steps that the same caller
 *     has taken towards the same goal, also in an earlier call
 */
record MoveOrder(MovePrimariesRequest request, Requester requester) {

    private static final int DEFAULT_PARALLEL = 250;
    private static final int MAX_PARALLEL = 1_000;
    private static final Duration DEFAULT_WAIT_FOR_JOBS = Duration.ofMinutes(10);

    /** @throws ApiException if the request is invalid */
    static MoveOrder parse(MovePrimariesRequest request) {
        FieldViolations violations = new FieldViolations();
        String goal = parseGoal(request, violations);
        violations.requirePrefix(request.getPrefix());
        violations.requireUnsigned("wait_for_jobs_ms", request.getWaitForJobsMs());
        long parallel = Integer.toUnsignedLong(request.getParallel());
        violations.require(parallel <= MAX_PARALLEL, "parallel", "at most " + MAX_PARALLEL, parallel);
        request.getConfirmed().getPoolsList().forEach(move -> violations.requirePool(move.getPool()));
        RequestedBy stated = RequestedBy.parse(request, violations);
        violations.throwIfAny();

        String comment = stated.comment().isEmpty() ? goal : goal + ": " + stated.comment();
        int length = comment.codePointCount(0, comment.length());
        violations.require(
                length <= Requester.MAX_CHARACTERS,
                "comment",
                "at most " + Requester.MAX_CHARACTERS + " characters together with the label",
                length);
        violations.throwIfAny();
        return new MoveOrder(request, new RequestedBy(stated.requestedBy(), comment).toRequester());
    }

    /** Returns the goal in words. That of a site is also the comment with which the rules record its preference. */
    private static String parseGoal(MovePrimariesRequest request, FieldViolations violations) {
        return switch (request.getGoalCase()) {
            case DRAIN -> LabelFilter.drainComment(parseLabel("drain", request.getDrain(), violations));
            case UNDO_DRAIN ->
                "undo " + LabelFilter.drainComment(parseLabel("undo_drain", request.getUndoDrain(), violations));
            case TO_SITE -> {
                violations.require(
                        SiteName.isValid(request.getToSite()), "to_site", SiteName.RULE, request.getToSite());
                yield "prefer site " + request.getToSite();
            }
            case EVEN_BY -> {
                String key = request.getEvenBy();
                violations.requireText("even_by", key, LabelFilter.MAX_CHARACTERS);
                violations.require(!key.isEmpty() && !key.contains("="), "even_by", "the key of a label", key);
                yield "rebalance by " + key;
            }
            case GOAL_NOT_SET -> {
                violations.add("goal", "one of drain, undo_drain, to_site and even_by must be set");
                yield "";
            }
        };
    }

    private static String parseLabel(String field, String label, FieldViolations violations) {
        violations.requireText(field, label, LabelFilter.MAX_CHARACTERS);
        int equals = label.indexOf('=');
        violations.require(equals > 0 && equals < label.length() - 1, field, "KEY=VALUE", label);
        return label;
    }

    /** The label that is drained or put back, as {@code KEY=VALUE}; empty for another goal. */
    String drain() {
        return request.hasUndoDrain() ? request.getUndoDrain() : request.getDrain();
    }

    /** Key of the label whose values are the hosts. */
    String key() {
        if (request.hasToSite()) {
            return SiteName.LABEL;
        }
        return request.hasEvenBy()
                ? request.getEvenBy()
                : LabelFilter.parse(drain()).key();
    }

    JobCare jobs() {
        return request.getInterruptJobs() ? JobCare.INTERRUPT : JobCare.HOLD;
    }

    Duration waitForJobs() {
        return request.hasWaitForJobsMs() ? Duration.ofMillis(request.getWaitForJobsMs()) : DEFAULT_WAIT_FOR_JOBS;
    }

    int parallel() {
        return request.getParallel() == 0 ? DEFAULT_PARALLEL : request.getParallel();
    }
}
