package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.CheckInClient.SessionCheckInClient;
import dev.coordinator.cli.bench.CheckInClient.UnaryCheckInClient;
import dev.coordinator.cli.bench.LoadOptions.NodeSelection;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import java.util.List;

/** Ways to send check-ins. The names are the values of the option. */
public enum CallStyle {
    session,
    unary,
    http;

    /** @param ports HTTP addresses of the nodes; only for {@code http} */
    LoadGenerator.ClientFactory clientFactory(
            BenchEnvironment environment, List<TcpEndpoint> ports, NodeSelection nodeSelection) {
        if (this == http) {
            return (worker, loop, listener) -> new HttpCheckInClient(
                    ports.get(worker % ports.size()),
                    environment.commandContext().token(),
                    loop,
                    listener);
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
