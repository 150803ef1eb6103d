package dev.coordinator.cli.fleet;

import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.command.UsageException;
import dev.coordinator.common.text.QuotedText;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.GetPolicyRequest;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListSitesRequest;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PreferSiteRequest;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.Site;
import dev.coordinator.v1.SitePreference;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import picocli.CommandLine.Command;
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
public final class SitePreferCommand extends NodePlanCommand {

    @Parameters(paramLabel = "SITE", description = "The site, as nodes and instances name it.")
    private String site = "";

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

    @Override
    PreviewDrainRequest.Builder goal() {
        return PreviewDrainRequest.newBuilder().setToSite(site);
    }

    @Override
    PoolStep describe(PoolMembers pool, DrainStep step, PoolStep planned) {
        // If a handover into the site is running, for example one of an interrupted command, the step only waits.
        String from = pool.successor()
                .or(pool::primary)
                .filter(primary -> !isInSite(primary))
                .map(Instance::getInstanceId)
                .orElse("");
        return pool.instance(step.getSuccessor())
                .map(to -> planned.withMove(from, to, SiteName.LABEL))
                .orElse(planned);
    }

    private boolean isInSite(Instance instance) {
        return PoolMembers.host(instance, SiteName.LABEL).equals(site);
    }

    /** Asks again, because the pool may have changed since the plan. */
    @Override
    Optional<PoolStep> execute(PatientClient client, PoolStep planned) {
        Handovers handovers = new Handovers(client, planned.pool(), interruptsJobs());
        Optional<PoolMembers> current = handovers.awaitEnd();
        Optional<DrainStep> next = current.flatMap(pool -> nextStepAfterJobs(client, pool, ""));
        if (next.isPresent()) {
            DrainStep step = next.get();
            current = switch (step.getKind()) {
                case DRAIN_STEP_KIND_SKIP -> throw new PoolLeftException(reason(step));
                case DRAIN_STEP_KIND_SWITCH_OVER -> switchOver(handovers, current.orElseThrow(), step.getSuccessor());
                case DRAIN_STEP_KIND_WAIT -> handovers.awaitEnd();
                case DRAIN_STEP_KIND_CORDON, DRAIN_STEP_KIND_UNCORDON, DRAIN_STEP_KIND_UNSPECIFIED, UNRECOGNIZED ->
                    throw new PoolLeftException("this coordctl can't " + step.getText());
            };
        }
        String note = next.map(DrainStep::getWarning).orElse("");
        return current.flatMap(PoolMembers::primary)
                .filter(this::isInSite)
                .map(primary -> planned.with(StepResult.DONE, note).withMove(planned.from(), primary, SiteName.LABEL))
                .map(handovers::withKill);
    }
}
