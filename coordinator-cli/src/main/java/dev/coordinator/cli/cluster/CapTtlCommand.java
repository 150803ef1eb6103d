package dev.coordinator.cli.cluster;

import dev.coordinator.command.Confirmation;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.CapLeaseTtlRequest;
import dev.coordinator.v1.GetPolicyRequest;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.PolicyServiceGrpc;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cap-ttl",
        description = {
            "Cap the lease TTL of all pools, so that a restore waits only that long.",
            "",
            "A restored cluster grants no lease until every lease of the old one has ended. A new cluster has a cap"
                    + " of 10m. A backup has the cap of its time, so save a new one after a change. The"
                    + " cluster rejects a cap below the TTL of a pool. Safe to repeat.",
        },
        footer = {
            "",
            "  coordctl cluster cap-ttl 5m",
        })
public final class CapTtlCommand extends ClusterOperation {

    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofHours(3);

    @Parameters(paramLabel = "DURATION", description = "The longest TTL that a pool may have; from 1s to 3h.")
    private Duration cap = Duration.ZERO;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
        if (cap.compareTo(SHORTEST) < 0 || cap.compareTo(LONGEST) > 0) {
            throw new UsageException("DURATION must be from 1s to 3h, not " + DurationText.exact(cap.toMillis()) + ".");
        }
        try (ClusterClient cluster = context.clusterClient()) {
            long present = readPolicy(cluster).getMaxLeaseTtlMs();
            if (cap.toMillis() != present && !yes && !isConfirmed(cluster, present)) {
                return ExitStatus.FAILED.code();
            }
            cluster.write(
                    PolicyServiceGrpc.getCapLeaseTtlMethod(),
                    CapLeaseTtlRequest.newBuilder()
                            .setMaxLeaseTtlMs(cap.toMillis())
                            .setRequestedBy(requester.requestedBy(context))
                            .setComment(requester.comment())
                            .build());
            GetPolicyResponse policy = readPolicy(cluster);
            context.printResult(policy, outcome(policy));
        }
        return ExitStatus.OK.code();
    }

    private static GetPolicyResponse readPolicy(ClusterClient cluster) {
        return cluster.read(PolicyServiceGrpc.getGetPolicyMethod(), GetPolicyRequest.getDefaultInstance());
    }

    private boolean isConfirmed(ClusterClient cluster, long present) {
        return Confirmation.ofUnchanged(
                context,
                List.of(warning(present)),
                "cap",
                () -> List.of(warning(readPolicy(cluster).getMaxLeaseTtlMs())));
    }

    private String warning(long present) {
        String wanted = DurationText.exact(cap.toMillis());
        return cap.toMillis() < present
                ? "No pool of this cluster can then have a lease TTL above " + wanted
                        + ". Leave room for the applications that you will add."
                : "A restore of an existing backup waits " + DurationText.exact(present)
                        + ", or for a longer lease that an application states. It can't know a TTL of up to " + wanted
                        + " that an operator sets later, so such a pool could have two primaries.";
    }

    private static String outcome(GetPolicyResponse policy) {
        String capped = DurationText.exact(policy.getMaxLeaseTtlMs());
        String wait = policy.getRestoreWaitMs() > policy.getMaxLeaseTtlMs()
                ? " Longer leases may be valid for another " + DurationText.atMost(policy.getRestoreWaitMs())
                        + ". Save a new backup after that: its restore waits " + capped + "."
                : " Save a new backup: its restore waits " + capped + ".";
        return "The lease TTL is capped at " + capped + "." + wait;
    }
}
