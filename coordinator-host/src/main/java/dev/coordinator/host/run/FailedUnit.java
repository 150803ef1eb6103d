package dev.coordinator.host.run;

import com.google.common.base.CharMatcher;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.Secrets;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.host.linux.InheritedProcessState;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.host.linux.Signals;
import dev.coordinator.host.startcheck.IdleListener;
import dev.coordinator.host.startcheck.OtherPrimary;
import dev.coordinator.host.state.StateDirectory;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.WorkKind;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * What a {@link UnitCommand} does in its unit if it can't begin. After an exit, systemd would start a new JVM every few
 * seconds, and only the journal would show why. So it first stays for a while, as an unelectable instance with that reason.
 *
 * <p>It may get the lease of a vacant pool for a moment. That is wanted: only the failure of a primary raises the alert
 * that no instance can start.
 */
public final class FailedUnit {

    /** Start of the reason for which the instance is unelectable. */
    public static final String REASON_PREFIX = "can't start: ";

    private static final Duration STAY = Duration.ofSeconds(30);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final CommandContext context;
    private final UnitCommand command;
    private final CountDownLatch signalled = new CountDownLatch(1);

    public FailedUnit(CommandContext context, UnitCommand command) {
        this.context = context;
        this.command = command;
    }

    public static boolean isShippedUnit(CommandContext context) {
        return !context.environmentVariable(InheritedProcessState.UNIT_VARIABLE).isEmpty();
    }

    /** Returns the exit status, which is the given one unless the unit was stopped or reloaded meanwhile. */
    public int stay(List<String> commandLine, String reason, int status) {
        Signals.handle(Optional.empty(), _ -> signalled.countDown(), context.time());
        context.printNotice("coordctl: This unit does no work. It tries again in " + STAY.toSeconds() + " s.");
        try {
            stayInPool(UnitReport.withHostLabel(command.failedMember(commandLine)), reason);
        } catch (RunRejectedException | UsageException cannotJoin) {
            awaitRepair(() -> {});
        }
        return signalled.getCount() == 0 ? Signals.status("TERM") : status;
    }

    private void stayInPool(Member member, String reason) {
        // The lock of the directory proves that this replaces no running coordctl.
        try (StateDirectory _ = StateDirectory.open(command.stateRoot(), member.pool(), member.instanceId(), _ -> {});
                Coordinator coordinator = context.membershipClientBuilder()
                        .closeTimeout(RunExecution.LEAVE_TIMEOUT)
                        .connect()) {
            // This incarnation reports no earlier one as dead, because the work of that may still run.
            Membership membership = WorkReporter.join(
                    coordinator,
                    member,
                    Incarnation.random(),
                    new IdleListener(),
                    UnitReport.of(WorkKind.WORK_KIND_UNSPECIFIED, context).build());
            String text = CharMatcher.is('.').trimTrailingFrom(Secrets.hide(SanitizedText.of(reason)));
            JobChannel.of(membership).setProblems(HostProblemKind.HOST_PROBLEM_KIND_START_FAILED, List.of(text));
            ElectionVeto.of(membership).setVeto(Optional.of(REASON_PREFIX + text));
            awaitRepair(() -> stopStrayWork(membership));
        }
    }

    /** As on a standby, that needs another primary whose coordctl works. Without one, this work may be all that keeps the application up. */
    private void stopStrayWork(Membership membership) {
        boolean hasOtherPrimary = membership.status().failure().isEmpty()
                && OtherPrimary.of(membership)
                        .filter(primary -> runsGroup(membership.member().pool(), primary.instanceId()))
                        .isPresent();
        if (hasOtherPrimary) {
            command.stopStrayWork().forEach(text -> context.printDiagnostic("coordctl: " + text));
        }
    }

    private boolean runsGroup(String pool, String id) {
        try {
            return context.withCluster(cluster -> PoolQueries.findInstance(cluster, pool, id))
                    .filter(instance -> new ReportedWork(instance).isGroup())
                    .isPresent();
        } catch (StatusRuntimeException | ClusterUnavailableException unknown) {
            return false;
        }
    }

    private void awaitRepair(Runnable afterEachCheck) {
        for (long checks = STAY.dividedBy(CHECK_INTERVAL); checks > 0; checks--) {
            if (context.time().awaitUninterruptibly(CHECK_INTERVAL, signalled::await) || command.mayBeRepaired()) {
                return;
            }
            afterEachCheck.run();
        }
    }
}
