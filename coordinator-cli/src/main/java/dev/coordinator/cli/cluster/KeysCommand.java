package dev.coordinator.cli.cluster;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.JsonWebKey;
import dev.coordinator.v1.JsonWebKeySet;
import dev.coordinator.v1.ListVerificationKeysRequest;
import picocli.CommandLine.Command;

@Command(
        name = "keys",
        description = {
            "Show the public keys that verify signed fencing tokens.",
            "",
            "With -o json the output is a JSON Web Key Set. Save it as a file for resources that can't reach the"
                    + " cluster.",
        },
        footer = {
            "",
            "  coordctl cluster keys",
            "  coordctl cluster keys -o json > coordinator.jwks",
        })
public final class KeysCommand extends CliCommand {

    @Override
    public Integer call() {
        JsonWebKeySet keys = context.read(
                ClusterServiceGrpc.getListVerificationKeysMethod(), ListVerificationKeysRequest.getDefaultInstance());
        context.printResult(keys, () -> {
            if (keys.getKeysCount() == 0) {
                context.printNotice("There are no keys yet. Each node creates its key soon after it starts.");
            } else {
                context.print(table(keys));
            }
        });
        return 0;
    }

    private static Table table(JsonWebKeySet keys) {
        return new Columns<JsonWebKey>()
                .add("KEY", JsonWebKey::getKid)
                .add("NODE", JsonWebKey::getNodeId)
                .add("STATE", key -> key.getRetiring() ? new Cell("retiring", Style.WARNING) : "current")
                .of(keys.getKeysList());
    }
}
