package dev.coordinator.cli.fleet;

import dev.coordinator.command.UsageException;
import dev.coordinator.common.text.QuotedText;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.v1.GetPolicyRequest;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.MovePrimariesRequest;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PreferSiteRequest;
import dev.coordinator.v1.SitePreference;
import java.util.List;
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
public final class SitePreferCommand extends FleetCommand {

    @Parameters(paramLabel = "SITE", description = "The site, as nodes and instances name it.")
    private String site = "";

    @Override
    MovePrimariesRequest.Builder goal() {
        if (!SiteName.isValid(site)) {
            throw new UsageException("SITE must be " + SiteName.RULE + ", not " + QuotedText.of(site) + ".");
        }
        return MovePrimariesRequest.newBuilder().setToSite(site);
    }

    @Override
    boolean warnBeforePlan(PoolWorkers workers) {
        GetPolicyResponse policy = workers.call(
                client -> client.read(PolicyServiceGrpc.getGetPolicyMethod(), GetPolicyRequest.getDefaultInstance()));
        List<SitePreference> replaced = policy.getSitePreferencesList().stream()
                .filter(old ->
                        old.getPrefix().startsWith(prefix) && !old.getSite().equals(site))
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
                        .setPrefix(prefix)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build()));
        context.printNotice(site + " is the preferred site of " + SiteCommand.scope(prefix)
                + (prefix.isEmpty() ? ". The leader follows if a node there can lead." : "."));
    }
}
