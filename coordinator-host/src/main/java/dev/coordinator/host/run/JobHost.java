package dev.coordinator.host.run;

import com.google.common.io.MoreFiles;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Incarnation;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.WorkReporter;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.host.guard.StopBudgets;
import dev.coordinator.host.linux.HostInfo;
import dev.coordinator.host.linux.RunRejectedException;
import dev.coordinator.host.run.SupervisedJob.JobSpec;
import dev.coordinator.host.startcheck.ProcessNeed;
import dev.coordinator.host.startcheck.StartChecker;
import dev.coordinator.host.startcheck.StartNeed;
import dev.coordinator.host.startcheck.StartReadiness;
import dev.coordinator.host.state.StateDirectory;
import dev.coordinator.host.state.StateRoots;
import dev.coordinator.v1.WorkKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Process that supervises several jobs over one connection. It is also an instance of a pool without a job, in which the
 * hosts of these jobs meet.
 */
public final class JobHost implements AutoCloseable {

    private final CommandContext context;
    private final Path root;
    private final StateDirectory directory;
    private final Coordinator coordinator;
    private final Membership membership;
    private final ProgramGuard guard;
    private final JobThreads threads;
    private final StartChecker startChecker;
    private final ProcessNeed processNeed = new ProcessNeed(this::guard);

    private JobHost(CommandContext context, Path root, StateDirectory directory, Member member) {
        this.context = context;
        this.root = root;
        this.directory = directory;
        this.guard = ProgramGuard.choose(directory.root(), StateRoots.of(context), context.time());
        this.startChecker = new StartChecker(context.time());
        this.threads = new JobThreads(context.time());
        Incarnation incarnation = directory.recordNewIncarnation();
        this.coordinator = context.membershipClientBuilder()
                .closeTimeout(RunExecution.LEAVE_TIMEOUT)
                .connect();
        this.membership = WorkReporter.join(
                coordinator,
                member,
                incarnation,
                new IdleListener(),
                UnitReport.of(WorkKind.WORK_KIND_CRONTAB, context).build());
    }

    /**
     * Connects, and joins the pool of the hosts.
     *
     * @throws RunRejectedException if this host can't run programs, or the same instance already runs here
     */
    public static JobHost open(CommandContext context, Path root, Member member, Consumer<String> reporter) {
        HostInfo.requireTools();
        Path usable = StateRoots.of(context).usable(root, member.pool(), member.instanceId(), reporter);
        StateDirectory directory = StateDirectory.open(usable, member.pool(), member.instanceId(), reporter);
        try {
            return new JobHost(context, root, directory, member);
        } catch (RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    /** Pools that the instance has joined from this state directory before. It creates no file. */
    public static List<String> earlierPools(Path root, Member member) {
        return StateDirectory.poolsOf(root, member.instanceId());
    }

    /** Creates a job, which the caller starts. Its stop timeout is reduced if its lease turns out to be too short. */
    public SupervisedJob newJob(
            JobSpec spec,
            RunObjection objection,
            Optional<Duration> stopTimeout,
            Consumer<String> reporter,
            Consumer<String> alerts) {
        return new SupervisedJob(
                this, spec, objection, StopBudgets.of(stopTimeout, Optional.empty()), reporter, alerts);
    }

    /** Tells the log and the pool of the hosts if this host uses the stand-in of the guard. */
    public void reportStandIn(Consumer<String> alerts) {
        guard.reportStandIn(membership, alerts);
    }

    JobThreads threads() {
        return threads;
    }

    ProgramGuard guard() {
        return guard;
    }

    /** Membership in the pool of the hosts. */
    public Membership membership() {
        return membership;
    }

    /** Pools that this instance has joined on this host before, and has not left for good. */
    public List<String> earlierPools() {
        return Stream.of(root, directory.root())
                .flatMap(
                        each -> StateDirectory.poolsOf(each, membership.member().instanceId()).stream())
                .distinct()
                .toList();
    }

    /** File in the state directory that records how this instance names its jobs. */
    public Path jobNamingFile() {
        return directory.jobNamingFile();
    }

    /** The same file of a host that is not open. */
    public static Path jobNamingFile(Path root, Member member) {
        Path lock = StateDirectory.programLock(root, member.pool(), member.instanceId());
        return lock.resolveSibling(MoreFiles.getNameWithoutExtension(lock) + ".names");
    }

    CommandContext context() {
        return context;
    }

    /** Returns the root of the state directory for a job. */
    Path rootFor(Member job, Consumer<String> reporter) {
        return StateRoots.of(context).usable(root, job.pool(), job.instanceId(), reporter);
    }

    /**
     * Creates the root of a job again if a cleaner of temporary files has removed it.
     *
     * @throws RunRejectedException if that fails, or another user has taken its name
     */
    void restoreRoot(Path jobRoot) {
        try {
            StateRoots.of(context).restoreIfSubstitute(jobRoot);
            if (jobRoot.toAbsolutePath().equals(directory.root())) {
                directory.restoreDirectory();
            }
        } catch (IOException e) {
            throw new RunRejectedException(ExitStatus.FAILED, "Can't use the state directory " + jobRoot + ": " + e);
        }
    }

    /** All jobs share the need for a process, so that it is checked only once. */
    StartReadiness newReadiness(List<StartNeed> needs, Consumer<String> alerts) {
        return new StartReadiness(startChecker, processNeed, needs, true, alerts, context.time());
    }

    Coordinator coordinator() {
        return coordinator;
    }

    /** Call it after all jobs have ended. */
    @Override
    public void close() {
        try (directory;
                threads;
                startChecker) {
            coordinator.close();
        }
    }
}
