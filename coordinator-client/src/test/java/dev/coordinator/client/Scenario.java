package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.MembershipStateMachine.Effect;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Directive;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import dev.coordinator.v1.WorkReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** A {@link MembershipStateMachine} with a simulated clock, and the actions that it requested. */
final class Scenario {

    final List<MembershipRequest> sent = new ArrayList<>();
    final List<Epoch> started = new ArrayList<>();
    final List<StandbyReason> stops = new ArrayList<>();
    final List<Long> stopNumbers = new ArrayList<>();
    final List<Epoch> resumed = new ArrayList<>();
    final List<Successor> successors = new ArrayList<>();
    int endpointSwitches;
    boolean ended;
    boolean failEverything;

    private final ReportedState reportedState =
            new ReportedState(Member.of("billing", "billing-1").priority(10), Optional.empty());
    private final MembershipStateMachine membershipStateMachine = new MembershipStateMachine(
            reportedState, List.of(5L, 6L), new BackoffPolicy(Duration.ofSeconds(5), new Random(1)));
    private long nanos;

    static Scenario started() {
        Scenario scenario = new Scenario();
        scenario.perform(scenario.membershipStateMachine.start(scenario.now()));
        return scenario;
    }

    static CheckInResponse primary(long epoch, long validMillis) {
        return response(Role.ROLE_PRIMARY, epoch, validMillis).build();
    }

    static CheckInResponse draining(long epoch, long validMillis) {
        return response(Role.ROLE_DRAINING, epoch, validMillis)
                .setDirective(Directive.DIRECTIVE_STEP_DOWN)
                .build();
    }

    /** The epoch of the instance has ended, so it must stop. */
    static CheckInResponse ended() {
        return response(Role.ROLE_STANDBY, 0, 0)
                .setReason(RoleReason.ROLE_REASON_EPOCH_ENDED)
                .setDirective(Directive.DIRECTIVE_STEP_DOWN)
                .build();
    }

    static CheckInResponse standby() {
        return response(Role.ROLE_STANDBY, 0, 0).build();
    }

    private static CheckInResponse.Builder response(Role role, long epoch, long validMillis) {
        return CheckInResponse.newBuilder()
                .setRole(role)
                .setEpoch(epoch)
                .setLeaseValidMs(validMillis)
                .setNextCheckInMs(30_000);
    }

    /** Advances the time and runs due timers. */
    void pass(Duration duration) {
        long end = nanos + duration.toNanos();
        while (membershipStateMachine.nextWake().nanos() <= end) {
            nanos = Math.max(nanos, membershipStateMachine.nextWake().nanos());
            wake();
        }
        nanos = end;
    }

    /** Advances the time without running timers. */
    void suspend(Duration duration) {
        nanos += duration.toNanos();
    }

    void wake() {
        perform(membershipStateMachine.tick(now()));
    }

    void response(long seq, CheckInResponse response) {
        responseRepeating(seq, seq, response);
    }

    void responseRepeating(long seq, long repeated, CheckInResponse response) {
        perform(membershipStateMachine.handleResponse(
                now(), seq, response.toBuilder().setSeq(repeated).build()));
    }

    void fail(long seq, RequestFailure requestFailure) {
        perform(membershipStateMachine.handleFailure(now(), seq, requestFailure));
    }

    void nudge() {
        perform(membershipStateMachine.handleNudge(now()));
    }

    void unelectable(String reason) {
        perform(membershipStateMachine.updateReportedState(
                now(), reportedState.withUnelectableReason(Optional.of(reason))));
    }

    void electable() {
        perform(membershipStateMachine.updateReportedState(now(), reportedState));
    }

    void reports(WorkReport work) {
        perform(membershipStateMachine.updateReportedState(now(), reportedState.withWork(work)));
    }

    void workFails(long epoch, String error) {
        perform(membershipStateMachine.workEnded(
                now(), new WorkEnd(new Epoch(epoch), Duration.ofSeconds(2), false, Optional.of(error))));
    }

    void requestSignedTokens(String resource) {
        perform(membershipStateMachine.updateReportedState(now(), reportedState.withAudience(resource)));
    }

    Optional<String> signed() {
        return membershipStateMachine.snapshot().signedToken().forEpoch(new Epoch(7));
    }

    void release() {
        perform(membershipStateMachine.release(now()));
    }

    /** The application reports that it has stopped. */
    void stopped() {
        stopped(stopNumbers.get(stopNumbers.size() - 1));
    }

    void stopped(long stop) {
        perform(membershipStateMachine.applicationStopped(now(), stop));
    }

    void leave() {
        perform(membershipStateMachine.leave(now()));
    }

    void left(long seq) {
        perform(membershipStateMachine.leaveConfirmed(seq));
    }

    void abandon() {
        perform(membershipStateMachine.abandon(StandbyReason.CLIENT_FAILED));
    }

    boolean isPrimary() {
        return membershipStateMachine.snapshot().heldAt(now()).isPresent();
    }

    boolean isRegistered() {
        return membershipStateMachine.snapshot().registered();
    }

    MemberStatus status() {
        return membershipStateMachine.snapshot().status();
    }

    MembershipRequest last() {
        return sent.get(sent.size() - 1);
    }

    MembershipRequest.CheckInMessage lastCheckIn() {
        return (MembershipRequest.CheckInMessage) last();
    }

    private LeaseTime now() {
        return new LeaseTime(nanos, nanos);
    }

    private void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            switch (effect) {
                case Effect.Send send -> {
                    sent.add(send.message());
                    if (failEverything) {
                        fail(send.message().seq(), new RequestFailure.Unreachable("refused"));
                    }
                }
                case Effect.SwitchEndpoint _ -> endpointSwitches++;
                case Effect.StartApplication start -> started.add(start.epoch());
                case Effect.StopApplication stop -> {
                    stops.add(stop.reason());
                    stopNumbers.add(stop.number());
                }
                case Effect.ResumeApplication resume -> resumed.add(resume.epoch());
                case Effect.Superseded superseded -> successors.add(superseded.successor());
                case Effect.NeverAccepted _, Effect.WriteEnded _, Effect.Ended _ -> ended = true;
            }
        }
    }
}
