package dev.coordinator.cli.daemon.run;

import com.google.common.base.CharMatcher;
import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.daemon.linux.RunRejectedException;
import dev.coordinator.cli.daemon.linux.Signals;
import dev.coordinator.cli.daemon.state.StateDirectory;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.v1.HostProblemKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What {@code coordctl run} does in its unit if it can't begin. After an exit, systemd would start a new JVM every few
 * seconds, and only the journal would show why. So it first stays for a while, as an unelectable instance with that reason.
 */
final class FailedUnit {

    private static final Duration STAY = Duration.ofSeconds(30);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final CommandContext context;
    private final BooleanSupplier isRepaired;
    private final CountDownLatch signalled = new CountDownLatch(1);

    /** @param isRepaired ends the stay early */
    FailedUnit(CommandContext context, BooleanSupplier isRepaired) {
        this.context = context;
        this.isRepaired = isRepaired;
    }

    /** Returns the exit status, which is the given one unless the unit was stopped or reloaded meanwhile. */
    @SuppressWarnings("try") // The lock of the directory proves that this replaces no running coordctl.
    int stay(Supplier<Member> member, Supplier<Path> root, String reason, int status) throws InterruptedException {
        Signals.handle(Optional.empty(), name -> signalled.countDown(), context.time());
        try (StateDirectory unused = StateDirectory.open(
                        root.get(), member.get().pool(), member.get().instanceId(), text -> {});
                Coordinator coordinator = context.membershipClientBuilder()
                        .closeTimeout(RunExecution.LEAVE_TIMEOUT)
                        .connect()) {
            // This incarnation reports no earlier one as dead, because the work of that may still run.
            Membership membership = coordinator.join(member.get(), Incarnation.random(), new IdleListener());
            String text = CharMatcher.is('.').trimTrailingFrom(SanitizedText.of(reason));
            JobChannel.of(membership).setProblems(HostProblemKind.HOST_PROBLEM_KIND_START_FAILED, List.of(text));
            ElectionVeto.of(membership).setVeto(Optional.of("can't start: " + text));
            awaitRepair();
        } catch (RunRejectedException | UsageException cannotJoin) {
            awaitRepair();
        }
        return signalled.getCount() == 0 ? Signals.status("TERM") : status;
    }

    private void awaitRepair() throws InterruptedException {
        for (long checks = STAY.dividedBy(CHECK_INTERVAL); checks > 0; checks--) {
            if (context.time().await(CHECK_INTERVAL, signalled::await) || isRepaired.getAsBoolean()) {
                return;
            }
        }
    }
}
