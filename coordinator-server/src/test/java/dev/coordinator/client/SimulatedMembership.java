package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.MembershipRequest.LeaseReport;
import dev.coordinator.client.MembershipStateMachine.Effect;
import dev.coordinator.v1.CheckInResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The library's own rules of one membership, {@link MembershipStateMachine} itself, without its loop, lines and clock: a simulator gives
 * it time, answers and failures. It lives here because the rules are package-private.
 */
public final class SimulatedMembership {

    private final Surroundings around;
    private final MembershipStateMachine membershipStateMachine;
    private ReportedState reportedState;

    /** Of an instance that may be primary. */
    public SimulatedMembership(
            String pool, String instance, int priority, RandomGenerator random, Surroundings around) {
        this.around = around;
        this.reportedState = new ReportedState(Member.of(pool, instance).priority(priority), Optional.empty());
        this.membershipStateMachine =
                new MembershipStateMachine(reportedState, List.of(), new BackoffPolicy(Duration.ofSeconds(5), random));
    }

    /** What the membership wants done. */
    public interface Surroundings {
        /** By its own clock: the true time is at {@code earliest} or later. */
        long earliestNanos();

        /** By its own clock: the true time is at {@code latest} or earlier. */
        long latestNanos();

        /** The belief may have changed; always told before anything else is wanted. */
        void believes(Optional<Belief> belief);

        void send(Said said);

        /** Another node is to be talked to. */
        void moveOn();

        /** The application is to stop, and to report that by the number. */
        void stop(long number);

        /** Nothing follows. */
        void ended();
    }

    /** A lease that is held until its end by the own clock. */
    public record Belief(long epoch, long endNanos) {}

    /**
     * One message.
     *
     * @param holding absent: not said
     * @param brief as a renewal by {@code handle}, which says nothing else
     */
    public record Said(
            long seq,
            boolean leave,
            OptionalLong holding,
            boolean release,
            boolean brief,
            long handle,
            long nonce,
            boolean electable,
            int priority) {}

    /** Why there was no answer. */
    public enum NoAnswer {
        UNREACHABLE,
        NOT_NOW,
        UNKNOWN_HANDLE,
        REFUSED
    }

    public void start() {
        done(membershipStateMachine.start(now()));
    }

    public void due() {
        done(membershipStateMachine.tick(now()));
    }

    public void answered(long seq, CheckInResponse response) {
        done(membershipStateMachine.handleResponse(now(), seq, response));
    }

    public void left(long seq) {
        done(membershipStateMachine.leaveConfirmed(seq));
    }

    public void failed(long seq, NoAnswer reason, Duration retryAfter) {
        done(membershipStateMachine.handleFailure(
                now(),
                seq,
                switch (reason) {
                    case UNREACHABLE -> new RequestFailure.Unreachable("unreachable");
                    case NOT_NOW -> new RequestFailure.RetryLater("not now", retryAfter);
                    case UNKNOWN_HANDLE -> new RequestFailure.UnknownHandle("unknown handle");
                    case REFUSED -> new RequestFailure.PermanentRejection("refused");
                }));
    }

    public void nudged() {
        done(membershipStateMachine.handleNudge(now()));
    }

    public void electable(boolean electable) {
        reportedState = reportedState.withUnelectableReason(electable ? Optional.empty() : Optional.of("not now"));
        done(membershipStateMachine.updateReportedState(now(), reportedState));
    }

    public void priority(int priority) {
        reportedState = reportedState.withMember(reportedState.member().priority(priority));
        done(membershipStateMachine.updateReportedState(now(), reportedState));
    }

    public void release() {
        done(membershipStateMachine.release(now()));
    }

    public void leave() {
        done(membershipStateMachine.leave(now()));
    }

    /** The application has stopped, as it was told by this number. */
    public void stopped(long number) {
        done(membershipStateMachine.applicationStopped(now(), number));
    }

    /** When {@link #due} is to be called, by the own clock; empty: not until something else happens. */
    public OptionalLong nextWakeNanos() {
        ClockDeadline next = membershipStateMachine.nextWake();
        return next.equals(ClockDeadline.NEVER) ? OptionalLong.empty() : OptionalLong.of(next.nanos());
    }

    private LeaseTime now() {
        return new LeaseTime(around.earliestNanos(), around.latestNanos());
    }

    /** As {@link DefaultMembership} does it: what is believed is seen before anything is said. */
    private void done(List<Effect> effects) {
        around.believes(membershipStateMachine
                .snapshot()
                .held()
                .map(held -> new Belief(held.epoch().number(), held.end().nanos())));
        effects.forEach(this::perform);
    }

    private void perform(Effect effect) {
        if (effect instanceof Effect.Send send) {
            around.send(said(send.message()));
        } else if (effect instanceof Effect.SwitchEndpoint) {
            around.moveOn();
        } else if (effect instanceof Effect.StopApplication stopApplication) {
            around.stop(stopApplication.number());
        } else if (effect instanceof Effect.Ended) {
            around.ended();
        }
    }

    /** What {@link RequestProtoMapper} makes of it on a stream. */
    private Said said(MembershipRequest message) {
        boolean electable = reportedState.unelectableReason().isEmpty();
        int priority = reportedState.member().priority();
        if (!(message instanceof MembershipRequest.CheckInMessage checkIn)) {
            return new Said(message.seq(), true, OptionalLong.empty(), false, false, 0, 0, electable, priority);
        }
        boolean released = checkIn.leaseReport() instanceof LeaseReport.Released;
        return new Said(
                checkIn.seq(),
                false,
                holding(checkIn.leaseReport()),
                released,
                checkIn.handle() != 0 && checkIn.nonce() == 0 && !released,
                checkIn.handle(),
                checkIn.nonce(),
                electable,
                priority);
    }

    private static OptionalLong holding(LeaseReport leaseReport) {
        if (leaseReport instanceof LeaseReport.Holding held) {
            return OptionalLong.of(held.epoch().number());
        }
        if (leaseReport instanceof LeaseReport.Released released) {
            return OptionalLong.of(released.epoch().number());
        }
        return leaseReport instanceof LeaseReport.NotHolding ? OptionalLong.of(0) : OptionalLong.empty();
    }
}
