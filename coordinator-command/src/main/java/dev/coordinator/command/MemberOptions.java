package dev.coordinator.command;

import dev.coordinator.client.Member;
import dev.coordinator.command.text.SanitizedText;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that describe an instance to the cluster. */
public final class MemberOptions {

    @Option(
            names = "--address",
            order = 3,
            paramLabel = "TEXT",
            description = "Address of the instance, shown to others.")
    private String address = "";

    @Option(
            names = "--priority",
            order = 4,
            paramLabel = "N",
            description = "Priority when a primary is chosen; higher is preferred.")
    private int priority;

    @Option(
            names = "--label",
            order = 5,
            paramLabel = "KEY=VALUE",
            description = "Label of the instance; may be repeated.")
    private Map<String, String> labels = Map.of();

    @Option(
            names = "--spread",
            order = 6,
            description = "Vary the priority by pool and instance, so that the primaries of many pools spread over the "
                    + "hosts. Set it for all instances of a pool.")
    private boolean spread;

    @Option(
            names = "--lease-ttl",
            order = 7,
            paramLabel = "DURATION",
            description = "Lease to use in a pool that no operator has configured; from 1s to 3h.")
    @Nullable
    private Duration leaseTtl;

    /**
     * Creates the member that the options describe.
     *
     * @throws UsageException if an option is invalid
     */
    public Member member(String pool, String instance) {
        if (leaseTtl != null) {
            CommonOptions.requireRange("--lease-ttl", leaseTtl, Duration.ofSeconds(1), Duration.ofHours(3));
        }
        return CommonOptions.requireValid(() -> new Member(pool, instance, address, priority, labels)
                .spread(spread)
                .leaseTtl(leaseTtl == null ? Duration.ZERO : leaseTtl));
    }

    /** Like {@link #member}, but leaves all options out if one of them is wrong. */
    public Member memberIgnoringErrors(String pool, String instance) {
        try {
            return member(pool, instance);
        } catch (UsageException wrongOption) {
            return new MemberOptions().member(pool, instance);
        }
    }

    /** Returns the error for an instance with a value that a node has found invalid. */
    public static UsageException rejection(String message) {
        return new UsageException("The cluster can never accept this instance: " + SanitizedText.of(message) + ".");
    }

    /** Tells the user that no node has responded for a while. */
    public static void printNoResponseHint(CommandContext context) {
        context.printNotice("coordctl: No node has accepted a check-in yet (endpoints from " + context.endpointsSource()
                + "); retrying.");
        context.printNotice("To check the cluster: coordctl status");
        context.printNotice("To set the endpoints: --endpoints HOST:PORT,... or COORDCTL_ENDPOINTS");
    }
}
