package dev.coordinator.cli.fleet;

import com.google.protobuf.Struct;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.MessageJson;
import dev.coordinator.command.text.Table;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.GetPolicyRequest;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.ListSitesRequest;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.Site;
import dev.coordinator.v1.SitePreference;
import picocli.CommandLine.Command;

@Command(
        name = "site",
        description = "Show the sites and what the loss of each would mean, or choose the active one.",
        footer = {
            "",
            "  coordctl site",
            "  coordctl site prefer ams --dry-run",
            "  coordctl site clear",
        })
public final class SiteCommand extends CliCommand {

    /** The pools to which a preference with this prefix applies, as the object of a sentence. */
    static String scope(String prefix) {
        return prefix.isEmpty() ? "all pools" : "the pools with the prefix " + prefix;
    }

    @Override
    public Integer call() {
        ListSitesResponse sites;
        GetPolicyResponse policy;
        try (ClusterClient cluster = context.clusterClient()) {
            sites = cluster.read(OverviewServiceGrpc.getListSitesMethod(), ListSitesRequest.getDefaultInstance());
            policy = cluster.read(PolicyServiceGrpc.getGetPolicyMethod(), GetPolicyRequest.getDefaultInstance());
        }
        context.printResult(() -> json(sites, policy), () -> {
            printSites(sites);
            context.print("");
            printPolicy(policy);
        });
        return ExitStatus.OK.code();
    }

    private static Struct json(ListSitesResponse sites, GetPolicyResponse policy) {
        return new JsonObjectBuilder()
                .with(
                        "sites",
                        sites.getSitesList().stream().map(SiteCommand::json).toList())
                .with("unlabeledInstances", sites.getUnlabeledInstances())
                .with("policy", MessageJson.struct(policy))
                .build();
    }

    private static Struct json(Site site) {
        return new JsonObjectBuilder()
                .with("name", site.getName())
                .withTexts("nodeIds", site.getNodeIdsList())
                .with("instances", site.getInstances())
                .with("primaries", site.getPrimaries())
                .with("survives", site.getSurvives())
                .with("verdict", site.getVerdict().getText())
                .build();
    }

    private void printSites(ListSitesResponse sites) {
        if (sites.getSitesCount() == 0) {
            context.printWrapped("No node and no instance names a site.");
            return;
        }
        context.print(new Table.Columns<Site>()
                .add("SITE", Site::getName)
                .add("NODES", site -> String.join(",", site.getNodeIdsList()))
                .add("INSTANCES", Site::getInstances)
                .add("PRIMARIES", Site::getPrimaries)
                .of(sites.getSitesList()));
        if (sites.getTruncated()) {
            context.printWrapped("Instances name further sites.");
        }
        if (sites.getUnlabeledInstances() > 0) {
            context.printWrapped("Without a site: " + Formats.count(sites.getUnlabeledInstances(), "instance") + ".");
        }
        if (sites.getSitesList().stream().anyMatch(Site::hasVerdict)) {
            context.print("");
        }
        sites.getSitesList().stream()
                .filter(Site::hasVerdict)
                .forEach(site -> context.printWrapped(site.getVerdict().getText()));
    }

    private void printPolicy(GetPolicyResponse policy) {
        if (policy.getSitePreferencesCount() == 0) {
            context.printWrapped("No site is preferred. To prefer one: coordctl site prefer SITE");
        } else {
            context.print(new Table.Columns<SitePreference>()
                    .add("POOLS", each -> each.getPrefix() + "*")
                    .add("PREFER", SitePreference::getSite)
                    .add("SINCE", each -> Formats.timestamp(each.getSince(), context.zone()))
                    .add("BY", SitePreference::getActor)
                    .add("COMMENT", SitePreference::getComment)
                    .of(policy.getSitePreferencesList()));
            context.print("");
        }
        context.printWrapped("After the loss of the quorum, a recovered cluster would grant no lease for "
                + DurationText.atMost(policy.getRestoreWaitMs()) + ".");
    }
}
