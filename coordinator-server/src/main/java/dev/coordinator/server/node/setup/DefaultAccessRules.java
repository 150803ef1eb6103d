package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.text.QuotedText;
import dev.coordinator.server.node.command.CommandException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Access file for a node that {@code configure} gives certificates and no rules.
 *
 * @param operators names of client certificates of {@code coordctl certs}
 */
record DefaultAccessRules(List<String> operators) {

    static final String OPERATOR = "ops";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    static DefaultAccessRules of(List<String> operators) throws CommandException {
        for (String name : operators) {
            if (!NAME.matcher(name).matches()) {
                throw usage(
                        "--operator must be the name of a client certificate, 1 to 64 characters of [A-Za-z0-9._-], not "
                                + QuotedText.of(name) + ".");
            }
        }
        return new DefaultAccessRules(operators.stream().distinct().toList());
    }

    String text() {
        String principals = operators.stream()
                .map("  - {name: \"operator:%1$s\", certificates: [\"URI:urn:coordinator:client:%1$s\"]}"::formatted)
                .collect(Collectors.joining("\n"));
        return """
                # Written by `coordinator-server configure`. Keep it the same on every node: see docs/operate/access.md.
                principals:
                %s
                  - {name: "operator:on/node", certificates: ["URI:urn:coordinator:raft-peer"]}
                certificates:
                  - {match: "URI:urn:coordinator:client:*", name: "application:${1}"}
                grants:
                  - {to: ["operator:*"], may: [administer, check_in], pools: ["*"], instances: ["*"]}
                  - {to: ["application:*"], may: [check_in, read, set_lease_ttl], pools: ["*"], instances: ["*"]}
                """.formatted(principals);
    }

    String summary(Path file) {
        return "Wrote " + file + ": the certificates of " + String.join(", ", operators)
                + " and of the nodes may do everything. Other certificates of `coordctl certs` may only check in and read. Add those of your own CA to that file.";
    }
}
