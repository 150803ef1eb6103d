package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.CheckInClient.SessionCheckInClient;
import dev.coordinator.cli.bench.CheckInClient.UnaryCheckInClient;
import dev.coordinator.cli.bench.HttpCheckInClient.Imitated;
import dev.coordinator.cli.bench.LoadOptions.NodeSelection;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.token.ClientToken;
import java.util.List;
import java.util.Optional;

/** Ways to send check-ins. The names are the values of the option. */
public enum CallStyle {
    session,
    unary,
    http;

    /** @param ports HTTP addresses of the nodes; only for {@code http} */
    LoadGenerator.ClientFactory clientFactory(
            BenchEnvironment environment, List<TcpEndpoint> ports, NodeSelection nodeSelection) {
        if (this == http) {
            Optional<ClientToken> token = environment.commandContext().token();
            return (worker, loop, listener) -> new HttpCheckInClient(
                    Imitated.SHELL_SCRIPT, ports.get(worker % ports.size()), token, loop, listener, Optional::empty);
        }
        List<Endpoint> nodes = environment.endpoints(nodeSelection);
        return (worker, loop, listener) -> {
            var channel = environment.cluster().openChannel(nodes.get(worker % nodes.size()), loop);
            return this == session
                    ? new SessionCheckInClient(channel, loop, listener)
                    : new UnaryCheckInClient(channel, loop, listener);
        };
    }
}
