package dev.coordinator.cli.pool;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ListOptions;
import dev.coordinator.command.ReadOptions;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "pools",
        description = "List the pools and their primaries, pools with problems first.",
        footer = {
            "",
            "  coordctl pools --prefix eu/",
            "  coordctl pools -o wide",
        })
public final class PoolsCommand extends CliCommand {

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only pools whose names start with this.")
    private String prefix = "";

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Mixin
    private final ListOptions list = new ListOptions();

    @Override
    public Integer call() {
        ListPoolsResponse pools = context.withCluster(cluster -> PoolQueries.listPools(
                prefix,
                PoolQueries.MAX_PAGE_SIZE,
                list.limit(),
                page -> cluster.read(
                        PoolServiceGrpc.getListPoolsMethod(),
                        page.setConsistency(read.consistency()).build())));
        context.printResult(pools, () -> show(pools));
        return 0;
    }

    private void show(ListPoolsResponse pools) {
        if (pools.getPoolsCount() == 0) {
            context.printNotice(
                    prefix.isEmpty()
                            ? "There are no pools yet. The first check-in of an instance creates one."
                            : "No pool's name starts with '" + prefix + "'.");
            return;
        }
        List<Pool> sorted = pools.getPoolsList().stream()
                .sorted(Comparator.comparingInt(PoolText::rank).thenComparing(Pool::getName))
                .toList();
        context.print(table(sorted, context.wide(), context.zone()));
        if (!pools.getNextPageToken().isEmpty()) {
            context.printNotice(
                    "There are more than " + Formats.count(pools.getPoolsCount(), "pool") + ". To see more: --limit");
        }
    }

    private static Table table(List<Pool> pools, boolean wide, ZoneId zone) {
        return new Columns<Pool>()
                .add("POOL", Pool::getName)
                .add("STATE", pool -> new Cell(PoolText.summary(pool), PoolText.style(pool)))
                .add("PRIMARY", pool -> pool.getPrimary().getInstanceId())
                .add("EPOCH", PoolText::epoch)
                .add("LEASE LEFT", PoolText::leaseLeft)
                .add("LIVE", pool -> pool.getLive() + " of " + pool.getInstances())
                .add("SUCCESSORS", pool -> pool.getGrantsNothingForMs() > 0 ? "" : PoolText.successors(pool))
                .addIf(wide, "ADDRESS", pool -> pool.getPrimary().getAddress())
                .addIf(
                        wide,
                        "SINCE",
                        pool -> Formats.timestamp(pool.getPrimary().getSince(), zone))
                .addIf(wide, "NEXT IN LINE", pool -> String.join(", ", pool.getNextInLineList()))
                .of(pools);
    }
}
