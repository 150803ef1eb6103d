package dev.coordinator.cli.instance;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.UnsignedLongConverter;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "leave",
        description = "Let an instance leave its pool. If it is the primary, its lease ends at once.",
        footer = {
            "",
            "  coordctl leave orders app-1",
        })
public final class LeaveCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "POOL", description = "The pool.")
    private String pool = "";

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "The instance.")
    private String instance = "";

    @Option(
            names = "--incarnation",
            paramLabel = "N",
            converter = UnsignedLongConverter.class,
            description = "Incarnation that leaves; requires --seq.")
    private long incarnation;

    @Option(
            names = "--seq",
            paramLabel = "N",
            converter = UnsignedLongConverter.class,
            description = "Sequence number; must be higher than in every earlier request of this incarnation.")
    private long seq;

    @Override
    public Integer call() {
        LeaveResponse response = context.withCluster(cluster -> cluster.writeOnce(
                LeaseServiceGrpc.getLeaveMethod(),
                LeaveRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setIncarnation(incarnation)
                        .setSeq(seq)
                        .build()));
        context.printResult(
                response,
                instance + " left " + pool + "; "
                        + (response.getEndedEpoch() == 0
                                ? "it held no lease."
                                : "its lease (epoch " + response.getEndedEpoch() + ") has ended."));
        return 0;
    }
}
