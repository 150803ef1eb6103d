package dev.coordinator.cli.fleet;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.RequesterOptions;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.v1.ClearSitePreferencesRequest;
import dev.coordinator.v1.ClearSitePreferencesResponse;
import dev.coordinator.v1.GetPolicyRequest;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.SitePreference;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "clear",
        description = {
            "Prefer no site any more. No primary moves, except later by failback.",
            "Safe to repeat.",
        },
        footer = {
            "",
            "  coordctl site clear",
            "  coordctl site clear --prefix billing-",
        })
public final class SiteClearCommand extends CliCommand {

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Only the preferences for this prefix and for longer ones.")
    private String prefix = "";

    @Mixin
    private final RequesterOptions requester = new RequesterOptions();

    @Override
    public Integer call() {
        try (ClusterClient cluster = context.clusterClient()) {
            ClearSitePreferencesResponse response = cluster.write(
                    PolicyServiceGrpc.getClearSitePreferencesMethod(),
                    ClearSitePreferencesRequest.newBuilder()
                            .setPrefix(prefix)
                            .setRequestedBy(requester.requestedBy(context))
                            .setComment(requester.comment())
                            .build());
            List<SitePreference> remaining = cluster.read(
                            PolicyServiceGrpc.getGetPolicyMethod(), GetPolicyRequest.getDefaultInstance())
                    .getSitePreferencesList();
            context.printResult(response, outcome(remaining));
        }
        return ExitStatus.OK.code();
    }

    /** A preference with a shorter prefix takes the place of those that were removed. */
    private String outcome(List<SitePreference> remaining) {
        return remaining.stream()
                .filter(each -> prefix.startsWith(each.getPrefix()))
                .max(Comparator.comparingInt(each -> each.getPrefix().length()))
                .map(broader -> "The preference of " + SiteCommand.scope(broader.getPrefix()) + " for "
                        + broader.getSite() + " applies to " + SiteCommand.scope(prefix) + ".")
                .orElse("No site is preferred" + (prefix.isEmpty() ? "." : " for " + SiteCommand.scope(prefix) + "."));
    }
}
