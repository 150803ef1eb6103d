package dev.coordinator.host.group;

import dev.coordinator.command.Risk;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.compose.ComposeProject;
import dev.coordinator.host.group.GroupFacts.HandicapKind;
import dev.coordinator.host.group.GroupFacts.HostHandicap;
import dev.coordinator.host.group.GroupFacts.MemberFacts;
import dev.coordinator.host.group.GroupFacts.PoolFacts;
import dev.coordinator.host.guard.GuardedService;
import dev.coordinator.host.linux.KernelWatch;
import dev.coordinator.host.linux.NativeLibc;
import dev.coordinator.host.liveness.HealthChecker;
import dev.coordinator.host.service.EngineContainer;
import dev.coordinator.host.service.ErrorCauses;
import dev.coordinator.host.service.FloatingAddress;
import dev.coordinator.host.service.GatedUnit;
import dev.coordinator.host.service.GroupMember;
import dev.coordinator.host.service.MemberPlan;
import dev.coordinator.host.service.ServicePlan;
import dev.coordinator.host.service.ServiceState;
import dev.coordinator.host.service.SetupStamp;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The real host of a group, with systemd and the engines of containers. */
final class SystemdGroupHost implements GroupHost {

    private final GuardedService guarded;
    private final Optional<HealthChecker> preference;
    private final Supplier<List<String>> otherRisks;
    private final Optional<NativeLibc> libc;
    private final Consumer<String> reporter;

    /** A periodic inspection during the start may find cgroups that the guard doesn't know. */
    private volatile ServicePlan prepared;

    /** From before the latest inspection that has run its commands. */
    private volatile Optional<SetupStamp> inspected = Optional.empty();

    private Optional<KernelWatch> kernelWatch = Optional.empty();

    SystemdGroupHost(
            GuardedService guarded,
            Optional<HealthChecker> preference,
            Supplier<List<String>> otherRisks,
            Optional<NativeLibc> libc,
            Consumer<String> reporter) {
        this.libc = libc;
        this.otherRisks = otherRisks;
        this.guarded = guarded;
        this.preference = preference;
        this.reporter = reporter;
        this.prepared = guarded.plan();
    }

    /** It reads only files of the kernel and in {@code /run}, so it can't hang. */
    @Override
    public GroupFacts facts(PoolFacts pool, Instant wallClock) {
        ServicePlan plan = guarded.plan();
        List<MemberFacts> members =
                plan.members().stream().map(SystemdGroupHost::factsOf).toList();
        return new GroupFacts(pool, plan.gate().isOpen(), members, plan.startLimits(), handicaps(), wallClock);
    }

    private static MemberFacts factsOf(MemberPlan member) {
        Optional<String> processes = member.processIds();
        boolean hasProcess = processes.isPresent() || member.units().stream().anyMatch(GatedUnit::hasProcess);
        return new MemberFacts(
                hasProcess || member.member().runsOutsideGate(),
                hasProcess || member.needsNoProcess() || member.member().livesOutsideGate(),
                processes);
    }

    private List<HostHandicap> handicaps() {
        List<HostHandicap> handicaps = new ArrayList<>();
        for (FloatingAddress address : guarded.service().members(FloatingAddress.class)) {
            if (address.isLinkDown()) {
                handicaps.add(linkOf(address, "is down"));
            } else if (address.isWaiting(guarded.service())) {
                handicaps.add(linkOf(address, "has lost its network configuration"));
            }
        }
        preference
                .flatMap(HealthChecker::failure)
                .ifPresent(failure -> handicaps.add(new HostHandicap(
                        failure.isUnhealthy() ? HandicapKind.CHECK_FAILED : HandicapKind.CHECK_IN_DOUBT,
                        "the health command " + failure.result())));
        return handicaps;
    }

    private static HostHandicap linkOf(FloatingAddress address, String fault) {
        return new HostHandicap(
                HandicapKind.LINK, "the link " + address.device() + " of " + address.subject() + " " + fault);
    }

    /** The watch lasts as long as coordctl. */
    @Override
    public synchronized boolean watch(Runnable onChange) {
        try {
            if (kernelWatch.isEmpty() && libc.isPresent()) {
                kernelWatch = Optional.of(KernelWatch.open(libc.get(), onChange));
            }
        } catch (IOException | OutOfMemoryError hostIsAtALimit) {
            return false;
        }
        ServicePlan plan = guarded.plan();
        return kernelWatch.isPresent()
                && kernelWatch.get().arm(guarded.service().filesOfState(plan), plan.processIds());
    }

    @Override
    public Optional<StartObstacle> inspect(boolean isRoutine) {
        try {
            Optional<SetupStamp> setup = Optional.of(SetupStamp.of(guarded.service(), guarded.plan()));
            if (isRoutine && setup.equals(inspected)) {
                return Optional.empty();
            }
            inspected = setup;
            try {
                guarded.inspect();
            } finally {
                lookOutsideGate();
            }
            for (GroupMember member : guarded.service().members()) {
                member.prepare();
            }
            return guarded.service().doubts().stream().findFirst().map(doubt -> new StartObstacle(doubt, false));
        } catch (IOException | RuntimeException | OutOfMemoryError e) { // Java reports a lack of threads as this error.
            return Optional.of(new StartObstacle(String.valueOf(e.getMessage()), e instanceof UnsafeServiceException));
        }
    }

    /** A standby must stop what runs, most of all if the inspection refuses the group. */
    private void lookOutsideGate() {
        for (GroupMember member : guarded.service().members()) {
            try {
                member.lookOutsideGate();
            } catch (IOException daemonDoesNotRespond) {
                // The earlier look stays. The inspection reports the daemon.
            }
        }
    }

    @Override
    public Optional<List<String>> undeclaredRisks() {
        try {
            List<String> accepted = guarded.service().declarations();
            return Optional.of(Stream.concat(
                            guarded.service().risks(guarded.plan()).stream().map(Risk::name), otherRisks.get().stream())
                    .filter(name -> !accepted.contains(name))
                    .toList());
        } catch (IOException | RuntimeException | OutOfMemoryError daemonDoesNotRespond) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<String> runningJob() {
        return guarded.plan().members().stream()
                .flatMap(member -> member.runningJob().stream())
                .findFirst();
    }

    @Override
    public boolean takeInspectionRequest() {
        return guarded.service().inspectionRequest().toFile().delete();
    }

    /** The unit of a project is in the same slice as such a container, so the watch covers it. */
    @Override
    public boolean takeNewContainer() {
        return guarded.service().members(ComposeProject.class).stream().anyMatch(ComposeProject::takeNewContainer);
    }

    @Override
    public Optional<String> prepareStart() {
        return errorOf(() -> {
            prepared = guarded.requireGuarded();
            reporter.accept("Starting " + guarded.subject() + ".");
        });
    }

    @Override
    public Optional<String> startMember(int member) {
        return errorOf(() -> prepared.start(member));
    }

    private Optional<String> errorOf(StartCommand command) {
        try {
            command.run();
            return Optional.empty();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            ErrorCauses.withheldFrom(e)
                    .ifPresent(errors -> reporter.accept("The start has failed: " + SanitizedText.of(errors) + "."));
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @FunctionalInterface
    private interface StartCommand {
        void run() throws IOException;
    }

    @Override
    public Optional<ServiceState> stateOf(int member) {
        try {
            List<String> accepted = guarded.service().declarations();
            return Optional.of(guarded.service().members().get(member).state().declaredBy(accepted));
        } catch (IOException | RuntimeException | OutOfMemoryError daemonDoesNotRespond) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<String> stopStrayWork(boolean isPlanned) {
        boolean hasEnded = isPlanned ? guarded.runPlannedBackstop() : guarded.runBackstop();
        // The backstop doesn't wait for a single container outside its slice.
        for (EngineContainer container : guarded.service().members(EngineContainer.class)) {
            try {
                var _ = container.runsOutsideGate() && container.stopUninspected();
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                return Optional.of(container.subject() + " can't be stopped: " + e.getMessage());
            }
        }
        return hasEnded ? Optional.empty() : Optional.of(guarded.whyNotEnded());
    }
}
