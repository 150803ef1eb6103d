package dev.coordinator.cli.instance;

import dev.coordinator.cli.pool.PoolText;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ListOptions;
import dev.coordinator.command.ReadOptions;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.v1.Dispute;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.ListInstancesResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "instances",
        description = "List the instances of a pool.",
        footer = {
            "",
            "  coordctl instances orders",
            "  coordctl instances orders -o wide",
        })
public final class InstancesCommand extends CliCommand {

    @Parameters(paramLabel = "POOL", description = "The pool.")
    private String pool = "";

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Mixin
    private final ListOptions list = new ListOptions();

    @Override
    public Integer call() {
        ListInstancesResponse instances = context.withCluster(cluster -> PoolQueries.listInstances(
                cluster,
                ListInstancesRequest.newBuilder().setPool(pool).setConsistency(read.consistency()),
                list.limit()));
        context.printResult(instances, () -> show(instances));
        return 0;
    }

    private void show(ListInstancesResponse instances) {
        if (instances.getInstancesCount() == 0) {
            context.printNotice("The pool '" + pool + "' has no instances.");
            return;
        }
        context.print(InstanceTable.of(instances.getInstancesList(), context.wide()));
        instances.getInstancesList().stream().filter(Instance::hasDispute).forEach(this::printDuplicateId);
        if (!instances.getNextPageToken().isEmpty()) {
            context.printNotice("There are more than " + Formats.count(instances.getInstancesCount(), "instance")
                    + ". To see more: --limit");
        }
    }

    private void printDuplicateId(Instance instance) {
        Dispute dispute = instance.getDispute();
        context.printNotice(SanitizedText.of("coordctl: Two processes check in as " + instance.getInstanceId()
                + ": "
                + PoolText.incarnation(dispute.getOwnerIncarnation(), dispute.getOwnerAddress()) + " is current, "
                + PoolText.incarnation(dispute.getOtherIncarnation(), dispute.getOtherAddress()) + " last tried at "
                + Formats.timestamp(dispute.getTime(), context.zone()) + "."));
        context.printNotice("Stop one of them, or give it another instance id.");
    }
}
