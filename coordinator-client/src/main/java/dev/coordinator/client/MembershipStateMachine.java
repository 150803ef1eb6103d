package dev.coordinator.client;

import com.google.common.collect.Comparators;
import dev.coordinator.client.CheckpointQueue.PendingWrite;
import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.LocalLease.HeldLease;
import dev.coordinator.client.LocalLease.Intent;
import dev.coordinator.client.LocalLease.NotHeld;
import dev.coordinator.client.LocalLease.Stopped;
import dev.coordinator.client.LocalLease.Stopping;
import dev.coordinator.client.MembershipRequest.LeaseReport;
import dev.coordinator.client.MembershipSnapshot.EpochCheckpoints;
import dev.coordinator.client.MembershipSnapshot.SignedToken;
import dev.coordinator.client.MembershipStateMachine.InFlightRequests.SentRequest;
import dev.coordinator.client.RequestFailure.PermanentRejection;
import dev.coordinator.client.RequestFailure.RetryLater;
import dev.coordinator.client.RequestFailure.UnknownHandle;
import dev.coordinator.client.RequestFailure.Unreachable;
import dev.coordinator.client.internal.LeaseTerms;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.WorkFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * State machine of one membership, without clock, threads or network.
 *
 * <p>Each input method takes the current time and returns the actions that follow, in order. Publish {@link #snapshot()}
 * before performing them, so that no thread relies on a lease that is being released. If there is no other input, call
 * {@link #tick} at {@link #nextWake()}. Used by one thread at a time.
 *
 * <p>Invariants:
 * <ul>
 * <li>Only a response that counts (see {@link InFlightRequests}) grants or extends a lease, and the lease counts from the
 * moment when its request was created (S3).
 * <li>The end of a lease only moves later.
 * <li>An epoch that has ended never returns.
 * <li>No request is sent between the end of a lease and the moment when the application has stopped, except the writes of
 * a replaced incarnation, and none after the membership has ended.
 * <li>Checkpoints are written only in the epoch that is held, and before the lease is released.
 * </ul>
 */
final class MembershipStateMachine {

    private static final Duration REJECTED_RETRY_DELAY = Duration.ofSeconds(30);
    private static final Duration MIN_REST = Duration.ofSeconds(1);
    private static final Duration MAX_REST = Duration.ofSeconds(15);
    /** Their pauses add up to some seconds, in which the nodes can elect a leader. */
    private static final int MAX_SUPERSEDED_LEAVES = 7;

    private final BackoffPolicy backoffPolicy;
    private final InFlightRequests inFlightRequests = new InFlightRequests();
    private final CheckInSchedule checkInSchedule = new CheckInSchedule();
    private final List<Effect> effects = new ArrayList<>();
    private final CheckpointQueue writes = new CheckpointQueue(effects::add);
    private final IncarnationProof proof;
    private final ProgressDeadline progressDeadline = new ProgressDeadline();

    /** What the application has declared. */
    private ReportedState declaredState;
    /** The same, but unelectable during a rest. */
    private ReportedState reportedState;

    private Optional<Rest> rest = Optional.empty();
    private Duration nextRest = MIN_REST;
    private long version;
    private long handle;
    private long handleVersion;
    private String clusterId = "";
    private SignedToken signedToken = SignedToken.NONE;
    private LocalLease localLease = new NotHeld();
    private LeaseTerms terms = LeaseTerms.UNKNOWN;
    private long highestEpoch;
    private long stopCount;
    private MemberStatus status = MemberStatus.UNKNOWN;
    private EpochCheckpoints checkpoints = EpochCheckpoints.NONE;
    /** The application has stopped, and the lease is kept until its writes have their results. */
    private boolean stopsAfterWrites;
    /** The application may still work, so its lease must expire. */
    private boolean hasStopFailed;
    /** The cluster can never accept the reported state. Nothing is sent until it changes. */
    private boolean invalid;

    /**
     * Lease that has ended here because another incarnation has replaced this one. The cluster still accepts its
     * writes.
     */
    private Optional<HeldLease> replacedLease = Optional.empty();

    private BooleanSupplier mayStepDown = () -> true;
    private boolean isAskedToStepDown;
    private boolean superseded;
    private boolean leaving;
    private boolean ended;

    /** @param supersedes earlier incarnations of the instance that are certainly dead */
    MembershipStateMachine(ReportedState reportedState, List<Long> supersedes, BackoffPolicy backoffPolicy) {
        this.declaredState = reportedState;
        this.reportedState = reportedState;
        this.proof = new IncarnationProof(supersedes);
        this.backoffPolicy = backoffPolicy;
    }

    /** Lets the application continue after the cluster has asked it to stop, until the first input at which this is true. */
    void stepDownOnlyIf(BooleanSupplier condition) {
        mayStepDown = condition;
    }

    /** Whether the latest response asks for the lease that is held. */
    boolean isAskedToStepDown() {
        return isAskedToStepDown && localLease instanceof HeldLease;
    }

    List<Effect> start(LeaseTime now) {
        sendRequest(now);
        return takeEffects(now);
    }

    List<Effect> tick(LeaseTime now) {
        expireLease(now);
        if (now.isPast(workDeadline())) {
            // Either the rest has ended, or the work has stalled.
            rest = rest.isPresent()
                    ? Optional.empty()
                    : Optional.of(new Rest(progressDeadline.describeMiss(), MIN_REST, ClockDeadline.NEVER));
            reportChanges(now);
        }
        if (!ended && checkInSchedule.isTimedOut(now)) {
            status = status.withFailure("no response in time");
            retryLater(now, Duration.ZERO);
            effects.add(new Effect.SwitchEndpoint(true));
        }
        if (!ended && checkInSchedule.isDue(now)) {
            sendRequest(now);
        }
        return takeEffects(now);
    }

    List<Effect> handleResponse(LeaseTime now, long seq, CheckInResponse response) {
        expireLease(now);
        Optional<SentRequest> attempt = inFlightRequests.complete(seq);
        if (!ended && attempt.isPresent()) {
            if (response.getSeq() == seq) {
                applyResponse(now, attempt.get(), response);
            } else if (inFlightRequests.isLatest(seq)) {
                status = status.withFailure("the response belongs to another check-in");
                retryLater(now, Duration.ZERO);
            }
        }
        return takeEffects(now);
    }

    List<Effect> handleFailure(LeaseTime now, long seq, RequestFailure requestFailure) {
        expireLease(now);
        Optional<SentRequest> attempt = inFlightRequests.remove(seq);
        if (!ended && attempt.isPresent() && inFlightRequests.isLatest(seq) && checkInSchedule.isWaiting()) {
            if (requestFailure instanceof PermanentRejection rejection && writes.isCarriedBy(seq)) {
                writes.checkInRejected(rejection);
                sendRequest(now);
            } else {
                status = status.withFailure(requestFailure.message());
                applyFailure(now, attempt.get(), requestFailure);
            }
        }
        return takeEffects(now);
    }

    /** The cluster requests a check-in now. That grants nothing (S3). */
    List<Effect> handleNudge(LeaseTime now) {
        expireLease(now);
        sendRequestSoon(now);
        return takeEffects(now);
    }

    /** The connection was replaced. The new node knows no handle, and doesn't know yet that it serves this instance. */
    List<Effect> handleReconnect(LeaseTime now) {
        expireLease(now);
        handle = 0;
        checkInSchedule.noLaterThan(
                now.after(spread(now).orElseGet(() -> backoffPolicy.jitter(checkInSchedule.interval()))));
        return takeEffects(now);
    }

    List<Effect> updateReportedState(LeaseTime now, ReportedState newReportedState) {
        expireLease(now);
        declaredState = newReportedState;
        reportChanges(now);
        return takeEffects(now);
    }

    List<Effect> write(LeaseTime now, PendingWrite write) {
        expireLease(now);
        if (writableLease().filter(held -> held.epoch().equals(write.epoch())).isPresent() && !stopsAfterWrites) {
            writes.add(write);
        } else {
            writes.fail(write, CheckpointException.notPrimary(write.epoch()));
        }
        return takeEffects(now);
    }

    private Optional<HeldLease> writableLease() {
        return localLease instanceof HeldLease held ? Optional.of(held) : replacedLease;
    }

    boolean carriesWrite(long seq) {
        return writes.isCarriedBy(seq);
    }

    /** A task that holds the lease only while it runs has ended. */
    List<Effect> workEnded(LeaseTime now, WorkEnd end) {
        expireLease(now);
        if (end.resetsRests()) {
            nextRest = MIN_REST;
        }
        if (!end.asked() && localLease instanceof HeldLease held && held.epoch().equals(end.epoch())) {
            requestStop(Intent.RELEASE, StandbyReason.RELEASED);
            if (end.needsRest() && rest.isEmpty()) {
                rest = Optional.of(new Rest(end.describe(), nextRest, ClockDeadline.NEVER));
                nextRest = Comparators.min(MAX_REST, nextRest.multipliedBy(2));
                reportChanges(now);
            }
        }
        return takeEffects(now);
    }

    /** The instance is unelectable until its lease has expired, so the cluster doesn't renew it. */
    List<Effect> stopFailed(LeaseTime now, Epoch epoch, String failure) {
        expireLease(now);
        if (writableLease().filter(held -> held.epoch().equals(epoch)).isPresent()) {
            hasStopFailed = true;
            String reason = "the stop of the work of epoch " + epoch + " has failed: " + failure;
            rest = rest.or(() -> Optional.of(new Rest(reason, MIN_REST, ClockDeadline.NEVER)));
            reportChanges(now);
        }
        return takeEffects(now);
    }

    boolean hasStopFailed() {
        return hasStopFailed;
    }

    /** Returns the deadline for the progress of the work. Any thread may use it. */
    ProgressDeadline progressDeadline() {
        return progressDeadline;
    }

    /** Returns why this client itself reports the instance as unelectable. */
    Optional<String> restReason() {
        return rest.map(Rest::reason);
    }

    private ClockDeadline workDeadline() {
        if (localLease instanceof Stopped stopped && stopped.release()) {
            return ClockDeadline
                    .NEVER; // A rest lasts until the cluster has received the release, and with it the error.
        }
        return rest.map(Rest::end)
                .orElseGet(() -> localLease instanceof HeldLease ? progressDeadline.deadline() : ClockDeadline.NEVER);
    }

    private void reportChanges(LeaseTime now) {
        ReportedState newReportedState = declaredState.withUnelectableReason(
                declaredState.unelectableReason().or(this::restReason));
        if (!newReportedState.equals(reportedState)) {
            reportedState = newReportedState;
            invalid = false;
            version++;
            signedToken = signedToken.forAudience(reportedState.audience(), version);
            if (reportedState.isUnelectable() && localLease instanceof HeldLease) {
                requestStop(Intent.STOP, StandbyReason.UNELECTABLE);
                // If the application stops sooner, one request reports both.
                checkInSchedule.expedite(now.after(BackoffPolicy.MIN_SPACING));
            } else {
                sendRequestSoon(now);
            }
        }
    }

    List<Effect> release(LeaseTime now) {
        expireLease(now);
        requestStop(Intent.RELEASE, StandbyReason.RELEASED);
        return takeEffects(now);
    }

    /**
     * The application has stopped. Ignores all but the latest stop: an earlier one was cancelled, and the application
     * may have started again since.
     */
    List<Effect> applicationStopped(LeaseTime now, long stop) {
        expireLease(now);
        if (stop == stopCount) {
            stopsAfterWrites = switch (localLease) {
                case HeldLease held -> held.intent() != Intent.STAY;
                case Stopping _ -> true;
                case NotHeld _, Stopped _ -> false;
            };
        }
        return takeEffects(now);
    }

    /** Sends the next write, or reports a stop that no write delays any more. */
    private void continueWrites(LeaseTime now) {
        if (writes.isDue()) {
            sendRequest(now);
        } else if (stopsAfterWrites
                && writes.isEmpty()
                && !(hasStopFailed && writableLease().isPresent())) {
            stopsAfterWrites = false;
            hasStopFailed = false;
            replacedLease = Optional.empty();
            localLease = switch (localLease) {
                case HeldLease held -> new Stopped(held.epoch(), held.intent() == Intent.RELEASE);
                case Stopping(Epoch epoch) -> new Stopped(epoch, false);
                case NotHeld _, Stopped _ -> localLease;
            };
            reportStop(now);
        }
    }

    private void reportStop(LeaseTime now) {
        rest = rest.map(begun -> new Rest(begun.reason(), begun.length(), now.after(begun.length())));
        sendRequest(now);
    }

    List<Effect> leave(LeaseTime now) {
        expireLease(now);
        if (invalid && !ended) {
            terminate();
        } else if (!leaving && !ended) {
            leaving = true;
            requestStop(Intent.STOP, StandbyReason.CLOSED);
            if (!(localLease instanceof HeldLease)) {
                sendRequest(now);
            }
        }
        return takeEffects(now);
    }

    List<Effect> leaveConfirmed(long seq) {
        if (!ended && inFlightRequests.complete(seq).isPresent()) {
            terminate();
        }
        return takeEffects();
    }

    /** Whether the cluster may still assign a lease to this incarnation, as far as it knows. */
    boolean hasUnreleasedLease() {
        return !(localLease instanceof NotHeld);
    }

    /** Ends the membership without a further request. A lease that the cluster still knows expires. */
    List<Effect> abandon(StandbyReason reason) {
        if (!ended) {
            effects.removeIf(Effect.Send.class::isInstance);
            endLease(reason);
            endReplacedLease();
            terminate();
        }
        return takeEffects();
    }

    MembershipSnapshot snapshot() {
        Optional<HeldLease> held = localLease instanceof HeldLease lease ? Optional.of(lease) : Optional.empty();
        MemberStatus shown = held.map(lease -> lease.intent() == Intent.STAY ? MemberRole.PRIMARY : MemberRole.DRAINING)
                .map(status::withRole)
                .orElseGet(this::statusWithoutLease);
        return new MembershipSnapshot(
                held, shown, proof.isRegistered(), signedToken, checkpoints, writableLease(), terms);
    }

    /** The last response may still name this instance, whose lease has ended since. */
    private MemberStatus statusWithoutLease() {
        boolean isOwn = status.primary()
                .filter(primary -> primary.epoch().number() == highestEpoch)
                .isPresent();
        return isOwn ? status.withoutPrimary() : status;
    }

    ClockDeadline nextWake() {
        if (ended || invalid || isSilent()) {
            return ClockDeadline.NEVER;
        }
        ClockDeadline next = checkInSchedule.next().orEarlier(workDeadline());
        return writableLease().map(held -> next.orEarlier(held.end())).orElse(next);
    }

    private boolean isSilent() {
        return localLease instanceof Stopping && writes.isEmpty();
    }

    private void applyResponse(LeaseTime now, SentRequest attempt, CheckInResponse response) {
        storeResponse(attempt, response);
        checkInSchedule.recordResponseTime(
                Duration.ofNanos(now.earliestNanos() - attempt.startedAt().latestNanos()));
        if (inFlightRequests.isLatest(attempt.seq())) {
            checkInSchedule.responseReceived(now, ResponseValidator.checkInDelay(response));
        }
        if (response.hasCheckpoints()
                && (response.getEpoch() == checkpoints.epoch() || response.hasCheckpointWrite())) {
            checkpoints = EpochCheckpoints.of(checkpoints.epoch(), response);
        }
        writes.responseReceived(response);
        switch (response.getRole()) {
            case ROLE_PRIMARY, ROLE_DRAINING -> applyPrimary(now, attempt, response);
            case ROLE_STANDBY, ROLE_UNELECTABLE -> applyStandby(now, attempt);
            case ROLE_SUPERSEDED -> applySuperseded(now, response);
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> {
                // A role of a later release: it grants nothing, and a lease that is held expires.
            }
        }
    }

    private void storeResponse(SentRequest attempt, CheckInResponse response) {
        status = ResponseValidator.status(response);
        if (response.getHandle() != 0 || !response.getClusterId().equals(clusterId)) {
            handle = response.getHandle();
            handleVersion = attempt.version();
            clusterId = response.getClusterId();
        }
        proof.responseReceived(response);
        signedToken = signedToken.updatedBy(attempt.version(), response);
    }

    private void applyPrimary(LeaseTime now, SentRequest attempt, CheckInResponse response) {
        if (!Epoch.isValid(response.getEpoch())) {
            return;
        }
        Epoch epoch = new Epoch(response.getEpoch());
        Duration valid = ResponseValidator.leaseDuration(response);
        ClockDeadline end = attempt.startedAt().after(valid);
        terms = terms.updatedBy(response, valid);
        if (localLease instanceof HeldLease held && held.epoch().equals(epoch)) {
            localLease = held.extendedTo(end);
            isAskedToStepDown = ResponseValidator.requestsStepDown(response);
            if (!isAskedToStepDown) {
                cancelStop(now);
            }
        } else if (epoch.number() <= highestEpoch) {
            reportEpochEnded(now, attempt, epoch);
        } else if (ResponseValidator.requestsStepDown(response) || leaving || reportedState.isUnelectable()) {
            endLease(StandbyReason.EPOCH_ENDED);
            declineLease(now, epoch);
        } else if (!now.isPast(end)) {
            endLease(StandbyReason.EPOCH_ENDED);
            progressDeadline.restart(now);
            checkpoints = EpochCheckpoints.of(epoch.number(), response);
            startLease(epoch, end);
        } else if (!valid.isZero()) {
            checkInSchedule.expedite(now);
        }
    }

    private void startLease(Epoch epoch, ClockDeadline end) {
        highestEpoch = epoch.number();
        stopsAfterWrites = false;
        isAskedToStepDown = false;
        localLease = new HeldLease(epoch, end, Intent.STAY);
        effects.add(new Effect.StartApplication(epoch));
    }

    /** Returns an epoch that has not started here, so the application need not be stopped. */
    private void declineLease(LeaseTime now, Epoch epoch) {
        highestEpoch = epoch.number();
        if (!(localLease instanceof Stopping)) {
            localLease = new Stopped(epoch, false);
            sendRequest(now);
        }
    }

    /** The cluster still assigns an epoch that has ended here: informs it. */
    private void reportEpochEnded(LeaseTime now, SentRequest attempt, Epoch epoch) {
        if (localLease instanceof NotHeld) {
            localLease = new Stopped(epoch, false);
        }
        if (localLease instanceof Stopped && !attempt.leaseReport().voidsEarlierResponses()) {
            sendRequest(now);
        }
    }

    private void applyStandby(LeaseTime now, SentRequest attempt) {
        endLease(StandbyReason.EPOCH_ENDED);
        if (localLease instanceof Stopped && attempt.leaseReport().voidsEarlierResponses()) {
            localLease = new NotHeld();
        }
        if (proof.challenges() == 1) {
            sendRequest(now);
        } else if (proof.challenges() > 1) {
            checkInSchedule.noLaterThan(now.after(backoffPolicy.backOff(proof.challenges())));
        }
    }

    /**
     * Leaves when the application has stopped, so that the next incarnation needn't wait for the end of this one's
     * lease.
     */
    private void applySuperseded(LeaseTime now, CheckInResponse response) {
        if (superseded) {
            return;
        }
        if (localLease instanceof HeldLease held && response.getReason() == RoleReason.ROLE_REASON_REPLACED) {
            replacedLease = Optional.of(held);
        }
        superseded = true;
        leaving = true;
        inFlightRequests.clear();
        endLease(StandbyReason.SUPERSEDED);
        effects.add(new Effect.Superseded(ResponseValidator.successor(response)));
        sendRequest(now);
    }

    private void applyFailure(LeaseTime now, SentRequest attempt, RequestFailure requestFailure) {
        boolean leavesWithoutLease = leaving && attempt.leaseReport().voidsEarlierResponses();
        switch (requestFailure) {
            case UnknownHandle _
            when attempt.handle() != 0 -> {
                handle = 0;
                sendRequest(now);
            }
            case UnknownHandle _ -> retryOrSwitch(now, Duration.ZERO);
            case RetryLater postponed -> retryOrSwitch(now, postponed.retryAfter());
            // In these two cases, there is nothing to leave.
            case PermanentRejection _ when leavesWithoutLease -> terminate();
            case Unreachable _ when leavesWithoutLease && !proof.isRegistered() -> terminate();
            case PermanentRejection rejection
            when rejection.invalidField() && !proof.isRegistered() && attempt.version() == version -> {
                invalid = true;
                checkInSchedule.requestFailed(ClockDeadline.NEVER);
                effects.add(new Effect.NeverAccepted(rejection.message()));
            }
            case PermanentRejection _ -> {
                retryLater(now, REJECTED_RETRY_DELAY);
                effects.add(new Effect.SwitchEndpoint(false));
            }
            case Unreachable _ -> {
                boolean isFirst = checkInSchedule.failures() == 0;
                retryLater(now, Duration.ZERO);
                if (isFirst) {
                    spread(now).ifPresent(pause -> checkInSchedule.postpone(now.after(pause)));
                }
            }
        }
    }

    /** Returns the pause before a new connection; empty if the cluster waits for a report of this instance. */
    private Optional<Duration> spread(LeaseTime now) {
        if (leaving || !proof.isRegistered()) {
            return Optional.empty();
        }
        Duration interval = checkInSchedule.interval();
        return switch (localLease) {
            case HeldLease held -> Optional.of(backoffPolicy.holderSpread(interval, now.remainingUntil(held.end())));
            case NotHeld _ -> Optional.of(backoffPolicy.standbySpread(interval));
            case Stopping _, Stopped _ -> Optional.empty();
        };
    }

    private void retryOrSwitch(LeaseTime now, Duration hint) {
        retryLater(now, hint);
        if (checkInSchedule.failures() > 1) {
            effects.add(new Effect.SwitchEndpoint(false));
        }
    }

    private void retryLater(LeaseTime now, Duration hint) {
        int failures = checkInSchedule.recordFailure();
        if (localLease instanceof HeldLease held) {
            Duration left = now.remainingUntil(held.end());
            Duration maxDelay = left.dividedBy(4);
            Duration hinted = backoffPolicy.retryDelay(hint, backoffPolicy.holderBackOff(failures, left));
            checkInSchedule.requestFailed(
                    now.after(hinted.compareTo(maxDelay) > 0 ? backoffPolicy.holderBackOff(failures, left) : hinted));
        } else {
            Duration backOff =
                    proof.isRegistered() ? backoffPolicy.backOff(failures) : backoffPolicy.startBackOff(failures);
            checkInSchedule.requestFailed(now.after(backoffPolicy.retryDelay(hint, backOff)));
        }
    }

    private void expireLease(LeaseTime now) {
        if (localLease instanceof HeldLease held && now.isPast(held.end())) {
            endLease(StandbyReason.LEASE_ENDED);
        }
        if (replacedLease.filter(held -> now.isPast(held.end())).isPresent()) {
            endReplacedLease();
        }
    }

    private void endReplacedLease() {
        replacedLease.ifPresent(held -> writes.leaseEnded(held.epoch()));
        replacedLease = Optional.empty();
    }

    /** Ends the lease at once, and stops the application unless that was already requested. */
    private void endLease(StandbyReason reason) {
        if (localLease instanceof HeldLease held) {
            localLease = new Stopping(held.epoch());
            if (replacedLease.isEmpty()) {
                writes.leaseEnded(held.epoch());
            }
            if (held.intent() == Intent.STAY) {
                stopApplication(held.epoch(), reason);
            }
        }
    }

    private void requestStop(Intent intent, StandbyReason reason) {
        if (localLease instanceof HeldLease held && held.intent() != Intent.RELEASE) {
            localLease = held.withIntent(intent);
            if (held.intent() == Intent.STAY) {
                stopApplication(held.epoch(), reason);
            }
        }
    }

    private void stopApplication(Epoch epoch, StandbyReason reason) {
        effects.add(new Effect.StopApplication(epoch, reason, ++stopCount));
    }

    /** The cluster no longer requests a step-down: cancels the stop, unless the application itself wants to stop. */
    private void cancelStop(LeaseTime now) {
        boolean mayResume = !leaving && !reportedState.isUnelectable();
        if (mayResume && localLease instanceof HeldLease held && held.intent() == Intent.STOP) {
            localLease = held.withIntent(Intent.STAY);
            stopsAfterWrites = false;
            progressDeadline.restart(now);
            effects.add(new Effect.ResumeApplication(held.epoch()));
        }
    }

    private void terminate() {
        ended = true;
        status = status.withRole(superseded ? MemberRole.SUPERSEDED : MemberRole.CLOSED);
        effects.add(new Effect.Ended());
    }

    private void sendRequestSoon(LeaseTime now) {
        checkInSchedule.expedite(now);
        if (checkInSchedule.isDue(now)) {
            sendRequest(now);
        }
    }

    private void sendRequest(LeaseTime now) {
        if (ended || invalid || isSilent()) {
            return;
        }
        boolean isLeave = leaving && writableLease().isEmpty();
        if (isLeave && superseded && checkInSchedule.failures() >= MAX_SUPERSEDED_LEAVES) {
            terminate();
            return;
        }
        LeaseReport leaseReport = replacedLease.map(HeldLease::report).orElseGet(localLease::report);
        long validHandle = handleVersion == version ? handle : 0;
        SentRequest attempt =
                inFlightRequests.begin(now, isLeave ? new LeaseReport.NotHolding() : leaseReport, validHandle, version);
        Duration timeout = attemptTimeout(now);
        checkInSchedule.requestSent(now, timeout);
        effects.add(new Effect.Send(
                isLeave
                        ? new MembershipRequest.LeaveMessage(attempt.seq(), unreportedFailure())
                        : new MembershipRequest.CheckInMessage(
                                attempt.seq(),
                                reportedState,
                                leaseReport,
                                validHandle,
                                proof.nonce(),
                                proof.supersedes(),
                                writes.attachTo(attempt.seq()),
                                Optional.empty(),
                                timeout)));
    }

    /** A leave takes the place of the check-in that would have ended the term, so it must tell that the work has failed. */
    private Optional<WorkFailure> unreportedFailure() {
        if (!(localLease instanceof Stopped stopped)) {
            return Optional.empty();
        }
        long epoch = stopped.epoch().number();
        WorkFailure reported = reportedState.work().getFailure();
        if (reported.getEpoch() == epoch) {
            return Optional.of(reported);
        }
        return restReason()
                .map(reason -> WorkFailure.newBuilder()
                        .setEpoch(epoch)
                        .setReason(reason)
                        .build());
    }

    private Duration attemptTimeout(LeaseTime now) {
        return localLease instanceof HeldLease held
                ? backoffPolicy.holderAttemptTimeout(
                        checkInSchedule.failures(),
                        checkInSchedule.intervalForTimeouts(),
                        now.remainingUntil(held.end()))
                : backoffPolicy.attemptTimeout(checkInSchedule.failures(), checkInSchedule.intervalForTimeouts());
    }

    private List<Effect> takeEffects(LeaseTime now) {
        if (isAskedToStepDown() && mayStepDown.getAsBoolean()) {
            requestStop(Intent.STOP, StandbyReason.STEP_DOWN);
        }
        continueWrites(now);
        return takeEffects();
    }

    private List<Effect> takeEffects() {
        List<Effect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    /**
     * Time in which the client reports the instance as unelectable, because its work has stalled, failed or returned at
     * once.
     *
     * @param end {@code length} after the application has stopped; never until then
     */
    private record Rest(String reason, Duration length, ClockDeadline end) {}

    /**
     * Requests that wait for a response, and the rule for which responses count.
     *
     * <p>A response counts once, and only if no later request was answered before it and no later request voids it (see
     * {@link LeaseReport#voidsEarlierResponses}). At most 8 requests are remembered; responses to older ones are ignored.
     */
    static final class InFlightRequests {

        private static final int MAX_IN_FLIGHT = 8;

        private final TreeMap<Long, SentRequest> inFlight = new TreeMap<>();
        private long latest;

        /** Registers a new request. Its sequence number is higher than all before it, also for a retry. */
        SentRequest begin(LeaseTime now, LeaseReport leaseReport, long handle, long version) {
            if (leaseReport.voidsEarlierResponses()) {
                inFlight.clear();
            } else if (inFlight.size() == MAX_IN_FLIGHT) {
                inFlight.pollFirstEntry();
            }
            SentRequest attempt = new SentRequest(++latest, now, leaseReport, handle, version);
            inFlight.put(attempt.seq(), attempt);
            return attempt;
        }

        /** Returns the request that this response belongs to, if the response counts. */
        Optional<SentRequest> complete(long seq) {
            Optional<SentRequest> attempt = Optional.ofNullable(inFlight.get(seq));
            attempt.ifPresent(counted -> inFlight.headMap(seq, true).clear());
            return attempt;
        }

        Optional<SentRequest> remove(long seq) {
            return Optional.ofNullable(inFlight.remove(seq));
        }

        void clear() {
            inFlight.clear();
        }

        boolean isLatest(long seq) {
            return seq == latest;
        }

        /**
         * @param startedAt when the request was created; the lease that its response grants counts from then
         * @param handle stands for the reported state; 0 if that is sent in full
         * @param version of the reported state
         */
        record SentRequest(long seq, LeaseTime startedAt, LeaseReport leaseReport, long handle, long version) {}
    }

    /**
     * Action that the {@link MembershipStateMachine} requests. The actions are to be done in order, after the new state
     * has been published.
     */
    sealed interface Effect {

        /** Sends a request over the current connection. */
        record Send(MembershipRequest message) implements Effect {}

        /**
         * Switches to another endpoint, because the one that received the latest request can't be relied on.
         *
         * @param timedOut true if there was no response in time, false if the node responded that it can't serve the
         *     request
         */
        record SwitchEndpoint(boolean timedOut) implements Effect {}

        /** Starts the application. */
        record StartApplication(Epoch epoch) implements Effect {}

        /**
         * Stops the application, and reports when it has stopped.
         *
         * @param number of this stop, to be given back in that report
         */
        record StopApplication(Epoch epoch, StandbyReason reason, long number) implements Effect {}

        /** Starts the application again in the same epoch, because the stop was cancelled. */
        record ResumeApplication(Epoch epoch) implements Effect {}

        /** Notifies the application that another incarnation has replaced this one. */
        record Superseded(Successor successor) implements Effect {}

        /** Notifies the application that the cluster can never accept what this instance reports. */
        record NeverAccepted(String message) implements Effect {}

        /** Completes a write of checkpoints, which is confirmed if there is no failure. */
        record WriteEnded(PendingWrite write, Optional<CheckpointException> failure) implements Effect {}

        /** The membership has ended; no action follows. */
        record Ended() implements Effect {}
    }

    /**
     * Proof that an incarnation may act for its instance: names dead incarnations that it supersedes, or shows by a
     * nonce that it is alive itself.
     */
    private static final class IncarnationProof {

        private List<Long> supersedes;
        private long nonce;
        private int challenges;
        private boolean registered;

        IncarnationProof(List<Long> supersedes) {
            this.supersedes = supersedes;
        }

        void responseReceived(CheckInResponse response) {
            boolean mustProve = response.getReason() == RoleReason.ROLE_REASON_PROVE_INCARNATION;
            nonce = mustProve ? response.getNonce() : 0;
            challenges = nonce == 0 ? 0 : challenges + 1;
            if (!mustProve && isRegisteredRole(response.getRole())) {
                registered = true;
                supersedes = List.of();
            }
        }

        /** Earlier incarnations to supersede; sent until the cluster has accepted this one. */
        List<Long> supersedes() {
            return supersedes;
        }

        /** The nonce to return in the next check-in; 0 if there is none. */
        long nonce() {
            return nonce;
        }

        /** How many times in a row the cluster has requested a nonce. */
        int challenges() {
            return challenges;
        }

        boolean isRegistered() {
            return registered;
        }

        private static boolean isRegisteredRole(Role role) {
            return switch (role) {
                case ROLE_PRIMARY, ROLE_DRAINING, ROLE_STANDBY, ROLE_UNELECTABLE -> true;
                case ROLE_SUPERSEDED, ROLE_UNSPECIFIED, UNRECOGNIZED -> false;
            };
        }
    }
}
