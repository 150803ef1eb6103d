package dev.coordinator.cli.fleet;

import com.google.protobuf.Struct;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.MessageJson;
import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "export",
        description = {
            "Print the settings of all pools, as a file for 'coordctl apply'.",
            "It has only what operators have set: no defaults, and no lease that an application states.",
        },
        footer = {
            "",
            "  coordctl export > pools.yaml",
            "  coordctl export --prefix shard- -o json",
        })
public final class ExportCommand extends CliCommand {

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only pools whose names start with this.")
    private String prefix = "";

    @Override
    public Integer call() {
        Map<String, PoolSettings> pools = new TreeMap<>();
        for (Pool pool : new PoolWorkers(context).listPools(prefix)) {
            if (!PoolsFile.values(pool.getOwnSettings()).isEmpty()) {
                pools.put(pool.getName(), pool.getOwnSettings());
            }
        }
        List<String> lines = context.json() ? List.of(MessageJson.pretty(json(pools))) : PoolsFile.write(pools);
        context.print(lines);
        if (lines.stream().mapToLong(line -> line.length() + 1).sum() > BoundedTextFile.MAX_BYTES) {
            context.printError("'coordctl apply' reads at most " + Formats.bytes(BoundedTextFile.MAX_BYTES)
                    + ". Export these pools in parts, with --prefix.");
        }
        return 0;
    }

    /** The same keys and values as in YAML, so that it can be applied too. */
    private static Struct json(Map<String, PoolSettings> pools) {
        JsonObjectBuilder all = new JsonObjectBuilder();
        pools.forEach((name, settings) -> {
            JsonObjectBuilder pool = new JsonObjectBuilder();
            PoolsFile.values(settings).forEach(pool::with);
            all.with(name, pool.build());
        });
        return new JsonObjectBuilder().with("pools", all.build()).build();
    }
}
