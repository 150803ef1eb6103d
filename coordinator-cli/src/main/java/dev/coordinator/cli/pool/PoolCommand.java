package dev.coordinator.cli.pool;

import dev.coordinator.cli.job.JobText;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ReadOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.KeyValueList;
import dev.coordinator.command.text.Style;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.TimingSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "pool",
        description = "Show one pool in detail, change its settings, or delete it.",
        footer = {
            "",
            "  coordctl pool orders",
            "  coordctl pool set orders --lease-ttl 30s --dry-run",
        })
public final class PoolCommand extends CliCommand {

    // Optional for picocli, which would otherwise require it before `set` too.
    @Parameters(
            paramLabel = "POOL",
            arity = "0..1",
            description = "The pool. If it is named like a subcommand, put -- before the name.")
    private String pool = "";

    @Mixin
    private final ReadOptions read = new ReadOptions();

    @Override
    public Integer call() {
        if (pool.isEmpty()) {
            throw new UsageException(
                    "The pool is missing. Usage: coordctl pool POOL. To list the pools: coordctl pools");
        }
        GetPoolResponse response = context.read(
                PoolServiceGrpc.getGetPoolMethod(),
                GetPoolRequest.newBuilder()
                        .setPool(pool)
                        .setConsistency(read.consistency())
                        .build());
        List<String> lines =
                new ArrayList<>(describe(response.getPool(), context.zone()).lines(context.layout()));
        if (response.getPool().getJobsCount() > 0) {
            lines.add("");
            lines.addAll(JobText.ofPool(response.getPool().getJobsList(), context.zone())
                    .lines(context.layout()));
        }
        context.printResult(response, lines);
        return 0;
    }

    private static KeyValueList describe(Pool pool, ZoneId zone) {
        KeyValueList list = currentState(new KeyValueList().add("Pool", pool.getName()), pool, zone);
        if (pool.hasLastChange()) {
            Change change = pool.getLastChange();
            list.add("Last change", change.getText())
                    .add("", Formats.timestamp(change.getTime(), zone))
                    .add("Ranking", PoolText.ranking(change));
        }
        list.add("Timing", timing(pool.getTimingSource()));
        list.add("Preferred site", pool.getPreferredSite());
        PoolText.addSettings(list, pool.getSettings());
        return list;
    }

    /** The current state, without the last change and the settings. */
    public static KeyValueList currentState(KeyValueList list, Pool pool, ZoneId zone) {
        list.add(
                "State",
                Formats.fromEnum(pool.getState()) + (pool.getPaused() ? " (paused)" : ""),
                PoolText.style(pool));
        for (Finding finding : pool.getFindingsList()) {
            list.add("", finding.getText(), Style.of(finding.getSeverity()))
                    .add("", finding.getRemedy().isEmpty() ? "" : "fix: " + finding.getRemedy());
        }
        pool.getAlarmsList().forEach(alarm -> list.add("Dual claim", PoolText.dualClaim(alarm, zone), Style.BAD));
        if (pool.hasPrimary()) {
            addPrimary(list, pool.getPrimary(), zone);
        }
        list.add("Lease left", PoolText.leaseLeft(pool))
                .add("Waiting for", pool.getDesignated())
                .add("Next in line", nextInLine(pool), pool.getNextInLineCount() == 0 ? Style.WARNING : Style.PLAIN)
                .add("Instances", instances(pool));
        return list;
    }

    /** Origin of the interval, the TTL and the margin; empty if this coordctl doesn't know it. */
    private static String timing(TimingSource source) {
        return switch (source) {
            case TIMING_SOURCE_DEFAULT -> "the defaults";
            case TIMING_SOURCE_OPERATOR -> "set by an operator";
            case TIMING_SOURCE_APPLICATION -> "stated by the application; coordctl pool set overrides it";
            case TIMING_SOURCE_NODE -> "set by dev --lease-ttl or cluster cap-ttl";
            case TIMING_SOURCE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    }

    private static void addPrimary(KeyValueList list, Primary primary, ZoneId zone) {
        list.add("Primary", primary.getInstanceId() + (primary.getConfirmed() ? "" : " (has not confirmed yet)"))
                .add("Address", primary.getAddress())
                .add("Labels", PoolText.labels(primary.getLabelsMap()))
                .add("Epoch", Long.toString(primary.getEpoch()))
                .add("Since", Formats.timestamp(primary.getSince(), zone));
    }

    private static String nextInLine(Pool pool) {
        if (pool.getNextInLineCount() > 0) {
            return String.join(", ", pool.getNextInLineList());
        }
        return pool.getPaused() && pool.getSuccessors() > 0 ? "none, because the pool is paused" : "none";
    }

    private static String instances(Pool pool) {
        return Formats.count(Integer.toUnsignedLong(pool.getInstances()), "instance") + ", " + pool.getLive()
                + " live, " + pool.getSuccessors() + " could take over";
    }
}
