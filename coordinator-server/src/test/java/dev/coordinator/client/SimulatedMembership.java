package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.MembershipRequest.LeaseReport;
import dev.coordinator.client.MembershipStateMachine.Effect;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.WorkReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * Adapter that runs the client's {@link MembershipStateMachine} without its event loop, connections and clock. The
 * simulator supplies time, responses and failures. It is in this package because the state machine is package-private.
 */
public final class SimulatedMembership {

    private final Environment environment;
    private final MembershipStateMachine membershipStateMachine;
    private ReportedState reportedState;

    /** Creates the membership of an electable instance. */
    public SimulatedMembership(
            String pool, String instance, int priority, RandomGenerator random, Environment environment) {
        this.environment = environment;
        this.reportedState = new ReportedState(Member.of(pool, instance).priority(priority), Optional.empty());
        this.membershipStateMachine =
                new MembershipStateMachine(reportedState, List.of(), new BackoffPolicy(Duration.ofSeconds(5), random));
    }

    /** Clock of the membership, and receiver of its effects. */
    public interface Environment {
        /** Lower bound of the current time, by the client's clock. */
        long earliestNanos();

        /** Upper bound of the current time, by the client's clock. */
        long latestNanos();

        /** The held lease may have changed. Called before the effects of each input. */
        void leaseChanged(Optional<HeldLease> lease);

        void send(Request request);

        /** Sends further requests to another node. */
        void switchNode();

        /** The application starts, or continues after a stop that was called off. */
        void startApplication(long epoch);

        /** Asks the application to stop. It confirms with this number. */
        void stopApplication(long number);

        /** The membership has ended. */
        void ended();
    }

    /** Lease that the client holds, with its end by the client's clock. */
    public record HeldLease(long epoch, long endNanos) {}

    /**
     * Check-in or leave request.
     *
     * @param holdingEpoch empty if the request omits it
     * @param renewal whether it is a renewal by {@code handle}, without attributes
     * @param work of a leave, only its failure
     */
    public record Request(
            long seq,
            boolean leave,
            OptionalLong holdingEpoch,
            boolean release,
            boolean renewal,
            long handle,
            long nonce,
            boolean electable,
            int priority,
            WorkReport work) {}

    /** Reason why a request has no response. */
    public enum FailureKind {
        UNREACHABLE,
        RETRY_LATER,
        UNKNOWN_HANDLE,
        REJECTED
    }

    public void start() {
        applyEffects(membershipStateMachine.start(now()));
    }

    public void tick() {
        applyEffects(membershipStateMachine.tick(now()));
    }

    public void handleResponse(long seq, CheckInResponse response) {
        applyEffects(membershipStateMachine.handleResponse(now(), seq, response));
    }

    public void left(long seq) {
        applyEffects(membershipStateMachine.leaveConfirmed(seq));
    }

    public void failed(long seq, FailureKind reason, Duration retryAfter) {
        applyEffects(membershipStateMachine.handleFailure(
                now(),
                seq,
                switch (reason) {
                    case UNREACHABLE -> new RequestFailure.Unreachable("unreachable");
                    case RETRY_LATER -> new RequestFailure.RetryLater("not now", retryAfter);
                    case UNKNOWN_HANDLE -> new RequestFailure.UnknownHandle("unknown handle");
                    case REJECTED -> new RequestFailure.PermanentRejection("refused");
                }));
    }

    public void nudged() {
        applyEffects(membershipStateMachine.handleNudge(now()));
    }

    public void setElectable(boolean electable) {
        reportedState = reportedState.withUnelectableReason(electable ? Optional.empty() : Optional.of("not now"));
        applyEffects(membershipStateMachine.updateReportedState(now(), reportedState));
    }

    public void setPriority(int priority) {
        reportedState = reportedState.withMember(reportedState.member().priority(priority));
        applyEffects(membershipStateMachine.updateReportedState(now(), reportedState));
    }

    public void setWork(WorkReport work) {
        reportedState = reportedState.withWork(work);
        applyEffects(membershipStateMachine.updateReportedState(now(), reportedState));
    }

    public void release() {
        applyEffects(membershipStateMachine.release(now()));
    }

    public void workFailed(long epoch, Duration lasted) {
        applyEffects(membershipStateMachine.workEnded(
                now(), new WorkEnd(new Epoch(epoch), lasted, false, Optional.of("broken"))));
    }

    public void leave() {
        applyEffects(membershipStateMachine.leave(now()));
    }

    /** Confirms the request to stop that has this number. */
    public void stopped(long number) {
        applyEffects(membershipStateMachine.applicationStopped(now(), number));
    }

    /** Time of the next {@link #tick}, by the client's clock; empty if no timer is pending. */
    public OptionalLong nextWakeNanos() {
        ClockDeadline next = membershipStateMachine.nextWake();
        return next.equals(ClockDeadline.NEVER) ? OptionalLong.empty() : OptionalLong.of(next.nanos());
    }

    private LeaseTime now() {
        return new LeaseTime(environment.earliestNanos(), environment.latestNanos());
    }

    /** Publishes the held lease before it performs the effects, as {@link DefaultMembership} does. */
    private void applyEffects(List<Effect> effects) {
        environment.leaseChanged(membershipStateMachine
                .snapshot()
                .held()
                .map(held -> new HeldLease(held.epoch().number(), held.end().nanos())));
        effects.forEach(this::perform);
    }

    private void perform(Effect effect) {
        if (effect instanceof Effect.Send send) {
            environment.send(toRequest(send.message()));
        } else if (effect instanceof Effect.SwitchEndpoint) {
            environment.switchNode();
        } else if (effect instanceof Effect.StartApplication start) {
            environment.startApplication(start.epoch().number());
        } else if (effect instanceof Effect.ResumeApplication resume) {
            environment.startApplication(resume.epoch().number());
        } else if (effect instanceof Effect.StopApplication stopApplication) {
            environment.stopApplication(stopApplication.number());
        } else if (effect instanceof Effect.Ended) {
            environment.ended();
        }
    }

    /** Maps a message as {@link RequestProtoMapper} does for a session. */
    private Request toRequest(MembershipRequest message) {
        int priority = reportedState.member().priority();
        if (!(message instanceof MembershipRequest.CheckInMessage checkIn)) {
            WorkReport.Builder work = WorkReport.newBuilder();
            ((MembershipRequest.LeaveMessage) message).failure().ifPresent(work::setFailure);
            return new Request(
                    message.seq(), true, OptionalLong.empty(), false, false, 0, 0, true, priority, work.build());
        }
        boolean released = checkIn.leaseReport() instanceof LeaseReport.Released;
        return new Request(
                checkIn.seq(),
                false,
                holdingEpoch(checkIn.leaseReport()),
                released,
                checkIn.handle() != 0 && checkIn.nonce() == 0 && !released,
                checkIn.handle(),
                checkIn.nonce(),
                !checkIn.reportedState().isUnelectable(),
                priority,
                checkIn.reportedState().work());
    }

    private static OptionalLong holdingEpoch(LeaseReport leaseReport) {
        if (leaseReport instanceof LeaseReport.Holding held) {
            return OptionalLong.of(held.epoch().number());
        }
        if (leaseReport instanceof LeaseReport.Released released) {
            return OptionalLong.of(released.epoch().number());
        }
        return leaseReport instanceof LeaseReport.NotHolding ? OptionalLong.of(0) : OptionalLong.empty();
    }
}
