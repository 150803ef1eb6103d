package dev.coordinator.cli.cluster;

import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.command.UsageException;
import dev.coordinator.cli.connection.ClusterClient;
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
            "Cap the lease TTL of all pools, so that a restore waits only that long. This can't be undone.",
            "",
            "A restored cluster grants no lease until every lease of the old one has ended. Without a cap, that takes"
                    + " 3h. A cap can be lowered later, but never raised or removed, because backups rely on it. The"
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
            if (cap.toMillis() > present) {
                throw new UsageException("The lease TTL is capped at " + DurationText.exact(present)
                        + ". A cap can't be raised, because backups rely on it.");
            }
            if (cap.toMillis() < present && !yes && !context.confirm(warning(), "cap")) {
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

    private List<String> warning() {
        return List.of("No pool of this cluster can ever have a lease TTL above " + DurationText.exact(cap.toMillis())
                + " again. Leave room for the applications that you will add.");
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
