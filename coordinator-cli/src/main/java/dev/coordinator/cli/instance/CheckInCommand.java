package dev.coordinator.cli.instance;

import dev.coordinator.client.internal.OwnSite;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UnsignedLongConverter;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.KeyValueList;
import dev.coordinator.command.text.Style;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Directive;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "check-in",
        description = {
            "Check in for an instance once, and show its role.",
            "Without --incarnation and --seq, never run two check-ins of the same instance at the same time."
        },
        footer = {
            "",
            "  coordctl check-in orders app-1 --exit-role",
            "  coordctl check-in orders app-1 --unelectable 'disk full'",
            "",
            "Exit status with --exit-role: 0 primary, 10 standby, 11 draining, 12 unelectable,",
            "13 superseded.",
        })
public final class CheckInCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "POOL", description = "The pool; created by its first check-in.")
    private String pool = "";

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "The instance.")
    private String instance = "";

    @Mixin
    private final CheckInOptions report = new CheckInOptions();

    @Option(names = "--exit-role", description = "Return the role as exit status.")
    private boolean exitRole;

    @Override
    public Integer call() {
        CheckInRequest request = OwnSite.labelled(
                report.request().setPool(pool).setInstanceId(instance).build(), context.site());
        CheckInResponse response =
                context.withCluster(cluster -> cluster.writeOnce(LeaseServiceGrpc.getCheckInMethod(), request));
        context.printResult(response, describe(response).lines(context.layout()));
        return (exitRole ? status(response.getRole()) : ExitStatus.OK).code();
    }

    private static ExitStatus status(Role role) {
        return switch (role) {
            case ROLE_PRIMARY -> ExitStatus.OK;
            case ROLE_STANDBY -> ExitStatus.STANDBY;
            case ROLE_DRAINING -> ExitStatus.DRAINING;
            case ROLE_UNELECTABLE -> ExitStatus.UNELECTABLE;
            case ROLE_SUPERSEDED -> ExitStatus.SUPERSEDED;
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> ExitStatus.FAILED;
        };
    }

    private static KeyValueList describe(CheckInResponse response) {
        KeyValueList list = new KeyValueList().add("Role", role(response), InstanceTable.style(response.getRole()));
        if (response.getEpoch() != 0) {
            list.add("Epoch", Long.toString(response.getEpoch())).add("Lease valid", lease(response));
        }
        if (response.getDirective() == Directive.DIRECTIVE_STEP_DOWN) {
            list.add("Action", stepDown(response), Style.WARNING);
        }
        if (response.getNonce() != 0) {
            list.add(
                    "Action",
                    "check in again with --nonce " + Long.toUnsignedString(response.getNonce()),
                    Style.WARNING);
        }
        list.add("Primary", response.hasPrimary() ? primary(response.getPrimary()) : "none")
                .add("Next in line", String.join(", ", response.getNextInLineList()))
                .add("Paused", response.getPaused() ? "yes, by an operator" : "", Style.WARNING);
        list.add("Not stored", response.getBudgetNotice(), Style.WARNING);
        if (response.hasSupersededBy()) {
            list.add("Superseded by", successor(response), Style.BAD);
        }
        return list.add("Next check-in", "in " + DurationText.rough(response.getNextCheckInMs()));
    }

    private static String role(CheckInResponse response) {
        String reason = Formats.fromEnum(response.getReason());
        return Formats.fromEnum(response.getRole()) + (reason.isEmpty() ? "" : " (" + reason + ")");
    }

    private static String lease(CheckInResponse response) {
        return response.getLeaseValidMs() == 0
                ? "expired"
                : DurationText.rough(response.getLeaseValidMs()) + ", from the start of this command";
    }

    private static String stepDown(CheckInResponse response) {
        return "stop within " + DurationText.rough(response.getStepDownWithinMs())
                + ", then check in with --holding-epoch 0";
    }

    private static String primary(Primary primary) {
        return primary.getInstanceId() + ", epoch " + primary.getEpoch()
                + (primary.getAddress().isEmpty() ? "" : ", " + primary.getAddress());
    }

    private static String successor(CheckInResponse response) {
        String address = response.getSupersededBy().getAddress();
        return "incarnation "
                + Long.toUnsignedString(response.getSupersededBy().getIncarnation())
                + (address.isEmpty() ? "" : ", " + address);
    }

    /**
     * Options for the content of a check-in.
     *
     * <p>There is none for {@code supersedes}. Only a process that holds the lock of the instance's state file may send it,
     * which a command line never does. A false one could lead to two primaries.
     */
    static final class CheckInOptions {

        @Option(
                names = "--unelectable",
                paramLabel = "REASON",
                description = "Report that the instance must not be primary, and why.")
        @Nullable
        private String unelectable;

        @Option(
                names = "--priority",
                paramLabel = "N",
                description = "Priority when a primary is chosen; higher is preferred.")
        private int priority;

        @Option(names = "--address", paramLabel = "TEXT", description = "Address of the application, shown to others.")
        private String address = "";

        @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Label of the instance; may be repeated.")
        private Map<String, String> labels = Map.of();

        @Option(
                names = "--holding-epoch",
                paramLabel = "N",
                converter = UnsignedLongConverter.class,
                description = "Epoch of the lease that the instance holds; 0 for none, even if an earlier response"
                        + " granted one.")
        @Nullable
        private Long holdingEpoch;

        @Option(
                names = "--release",
                description = "Release the lease and continue as standby; with --holding-epoch only that epoch.")
        private boolean release;

        @Option(
                names = "--incarnation",
                paramLabel = "N",
                converter = UnsignedLongConverter.class,
                description = "Random number of this process, constant while it runs; requires --seq.")
        private long incarnation;

        @Option(
                names = "--seq",
                paramLabel = "N",
                converter = UnsignedLongConverter.class,
                description = "Sequence number; must be higher than in every earlier request of this incarnation.")
        private long seq;

        @Option(
                names = "--nonce",
                paramLabel = "N",
                converter = UnsignedLongConverter.class,
                description = "Nonce from the response that requested it.")
        private long nonce;

        CheckInRequest.Builder request() {
            CheckInRequest.Builder request = CheckInRequest.newBuilder()
                    .setPriority(priority)
                    .setAddress(address)
                    .putAllLabels(labels)
                    .setRelease(release)
                    .setIncarnation(incarnation)
                    .setSeq(seq)
                    .setNonce(nonce);
            if (unelectable != null) {
                request.setElectable(false).setUnelectableReason(unelectable);
            }
            if (holdingEpoch != null) {
                request.setHoldingEpoch(holdingEpoch);
            }
            return request;
        }
    }
}
