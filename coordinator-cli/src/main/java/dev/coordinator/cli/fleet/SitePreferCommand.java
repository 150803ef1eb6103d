package dev.coordinator.cli.fleet;

import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.common.text.QuotedText;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.v1.GetPolicyRequest;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListSitesRequest;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PreferSiteRequest;
import dev.coordinator.v1.Site;
import dev.coordinator.v1.SitePreference;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "prefer",
        description = {
            "Make a site the active one: move the primaries there, and prefer it from now on.",
            "Each primary hands over to the best instance of the site, after its running job has ended. Pools that",
            "appear later prefer the site too. Without --prefix, the leader follows. Nothing is cordoned, so the other",
            "sites remain the fallback. A pool is left as it is if it is paused, or if no instance in the site can be",
            "primary. The exit status is then 1. It is safe to run the command again.",
        },
        footer = {
            "",
            "  coordctl site prefer ams --dry-run",
            "  coordctl site prefer ams --comment 'quarterly drill'",
            "  coordctl site prefer fra --prefix billing-",
        })
public final class SitePreferCommand extends FleetCommand {

    /** A hold with less time left might end before the primary has learned of the handover. */
    private static final long MIN_HOLD_MILLIS = 10_000;

    /** One hold is enough for idle jobs, unless the primary changes or the requests are very slow. */
    private static final int MAX_IDLE_LOOKS = 5;

    @Parameters(paramLabel = "SITE", description = "The site, as nodes and instances name it.")
    private String site = "";

    @Mixin
    private final JobWait jobWait = new JobWait();

    @Override
    void validate() {
        if (!SiteName.isValid(site)) {
            throw new UsageException("SITE must be " + SiteName.RULE + ", not " + QuotedText.of(site) + ".");
        }
    }

    @Override
    String label() {
        return SiteName.LABEL;
    }

    @Override
    String mark() {
        return "prefer site " + site;
    }

    @Override
    Optional<String> instancesHeading() {
        return Optional.empty();
    }

    /** A site that only nodes have is accepted: its instances may be deployed later. */
    @Override
    Optional<String> missing(PoolWorkers workers, List<PoolMembers> pools) {
        NavigableSet<String> known =
                new TreeSet<>(PoolMembers.hosts(instances(pools).toList(), SiteName.LABEL));
        if (!known.contains(site)) {
            workers
                    .call(client -> client.read(
                            OverviewServiceGrpc.getListSitesMethod(), ListSitesRequest.getDefaultInstance()))
                    .getSitesList()
                    .stream()
                    .map(Site::getName)
                    .forEach(known::add);
        }
        if (known.contains(site)) {
            return Optional.empty();
        }
        return Optional.of("No node and no instance is in the site " + site + "."
                + (known.isEmpty()
                        ? " Instances name their site with the label site, and nodes with node.site."
                        : alternatives("Sites", site, known)));
    }

    @Override
    boolean warnBeforePlan(PoolWorkers workers) {
        GetPolicyResponse policy = workers.call(
                client -> client.read(PolicyServiceGrpc.getGetPolicyMethod(), GetPolicyRequest.getDefaultInstance()));
        List<SitePreference> replaced = policy.getSitePreferencesList().stream()
                .filter(old ->
                        old.getPrefix().startsWith(prefix()) && !old.getSite().equals(site))
                .toList();
        replaced.forEach(old -> context.printNotice("This replaces the preference of "
                + SiteCommand.scope(old.getPrefix()) + " for " + old.getSite() + "."));
        return !replaced.isEmpty();
    }

    /** The preference comes first, so that neither failback nor a failover undoes a move. */
    @Override
    void beforeSteps(PoolWorkers workers) {
        workers.call(client -> client.write(
                PolicyServiceGrpc.getPreferSiteMethod(),
                PreferSiteRequest.newBuilder()
                        .setSite(site)
                        .setPrefix(prefix())
                        .setRequestedBy(requestedBy())
                        .setComment(givenComment())
                        .build()));
        context.printNotice(site + " is the preferred site of " + SiteCommand.scope(prefix())
                + (prefix().isEmpty() ? ". The leader follows if a node there can lead." : "."));
    }

    /** Pools that wait for a job come last, so that they don't hold up the others. */
    @Override
    List<PoolStep> plan(PoolWorkers workers, List<PoolMembers> pools, Set<String> failed) {
        return pools.stream()
                .filter(pool -> !failed.contains(pool.name()))
                .sorted(Comparator.comparing(pool -> awaitedJob(pool).isPresent()))
                .flatMap(pool -> step(pool).stream())
                .toList();
    }

    /** Empty if the pool has no primary, or has it in the site. The rules choose the next one by the preference. */
    private Optional<PoolStep> step(PoolMembers pool) {
        Optional<Instance> successor = pool.successor().filter(this::isInSite);
        if (successor.isPresent()) {
            // It only waits, for example for a handover of an interrupted run.
            return Optional.of(
                    PoolStep.of(pool.name(), StepResult.PLANNED, "").withMove("", successor.get(), SiteName.LABEL));
        }
        return pool.successor()
                .or(pool::primary)
                .filter(primary -> !isInSite(primary))
                .map(primary -> move(pool, primary));
    }

    private PoolStep move(PoolMembers pool, Instance primary) {
        Optional<Instance> to = PoolMembers.best(
                candidates(pool).stream().filter(this::isInSite).toList(), SiteName.LABEL, site);
        if (to.isEmpty()) {
            boolean hasInstance = pool.instances().stream().anyMatch(each -> each.getLive() && isInSite(each));
            return left(
                    pool,
                    hasInstance
                            ? "no instance in " + site + " can be primary. To see why: coordctl explain " + pool.name()
                            : "it has no live instance in " + site);
        }
        if (pool.pool().getPaused()) {
            return left(pool, "it is paused");
        }
        if (pool.pool().hasScheduledSwitchover()) {
            return left(pool, "a switchover is scheduled");
        }
        String note = pool.runningJob()
                .map(job -> (interruptsJobs() ? "the handover interrupts the job " : "it waits for the end of the job ")
                        + job)
                .orElse("");
        return PoolStep.of(pool.name(), StepResult.PLANNED, note)
                .withMove(primary.getInstanceId(), to.get(), SiteName.LABEL);
    }

    private static PoolStep left(PoolMembers pool, String reason) {
        return PoolStep.of(pool.name(), StepResult.LEFT, reason);
    }

    private boolean isInSite(Instance instance) {
        return PoolMembers.host(instance, SiteName.LABEL).equals(site);
    }

    private Optional<String> awaitedJob(PoolMembers pool) {
        return pool.runningJob().filter(job -> !interruptsJobs());
    }

    /** Plans again, because the pool may have changed while it waited for its job. */
    @Override
    Optional<PoolStep> execute(PatientClient client, PoolStep planned) {
        Handovers handovers = new Handovers(client, planned.pool());
        Optional<PoolMembers> current = handovers.awaitEnd();
        Optional<PoolStep> step = current.flatMap(this::step);
        int idleLooks = 0;
        while (isPlanned(step) && mustWait(current.get())) {
            if (current.get().runningJob().isEmpty() && ++idleLooks > MAX_IDLE_LOOKS) {
                throw new PoolLeftException("its jobs can't be held back. Try again, or use --interrupt-jobs");
            }
            waitForJobs(client, current.get());
            current = handovers.awaitEnd();
            step = current.flatMap(this::step);
        }
        if (isPlanned(step)) {
            current = handovers.switchOver(current.get(), step.get().to(), requestedBy(), comment());
        } else if (step.isPresent()) {
            return step;
        }
        String note = step.map(PoolStep::note).orElse("");
        return current.flatMap(PoolMembers::primary)
                .filter(this::isInSite)
                .map(primary -> planned.with(StepResult.DONE, note).withMove(planned.from(), primary, SiteName.LABEL));
    }

    private static boolean isPlanned(Optional<PoolStep> step) {
        return step.filter(each -> each.result() == StepResult.PLANNED).isPresent();
    }

    private boolean mustWait(PoolMembers pool) {
        return awaitedJob(pool).isPresent() || needsHold(pool);
    }

    /** Without a hold, a busy job never pauses, and an idle one may start a run just before the handover. */
    private boolean needsHold(PoolMembers pool) {
        return !interruptsJobs()
                && pool.pool().getJobsList().stream()
                        .anyMatch(job -> job.getHoldable() && job.getHeldForMs() < MIN_HOLD_MILLIS);
    }

    private void waitForJobs(PatientClient client, PoolMembers pool) {
        Optional<String> running = pool.runningJob();
        if (running.isPresent() && jobWait.isOver(context.time())) {
            throw new PoolLeftException("its job " + running.get()
                    + " is still running. Try again later, or use --wait-for-jobs or --interrupt-jobs");
        }
        if (needsHold(pool)) {
            holdJobs(client, pool.name());
        }
        if (running.isPresent()) {
            throw new PoolWaitsException();
        }
    }
}
