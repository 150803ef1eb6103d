package dev.coordinator.cli.setup;

import dev.coordinator.client.Endpoint;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.v1.PushRevisionRequest;
import dev.coordinator.v1.PushRevisionResponse;
import dev.coordinator.v1.SetupServiceGrpc;
import io.grpc.ChannelCredentials;
import java.util.List;
import java.util.Optional;

/** Sends one request of a push to one node. */
@FunctionalInterface
interface PushTransport {

    CallResult<PushRevisionResponse> send(Endpoint node, String token, PushRevisionRequest request);

    /** Returns the transport to real nodes, which trusts these CAs in PEM format. */
    static PushTransport overTls(CommandContext context, String trustedCas) {
        ChannelCredentials credentials = ClientTls.trustingPem(trustedCas).credentials();
        return (node, token, request) -> {
            try (ClusterClient client = new ClusterClient(
                    context.time(),
                    List.of(node),
                    context.timeout(),
                    () -> credentials,
                    Optional.of(ClientToken.from(() -> token)))) {
                return client.callNode(node, SetupServiceGrpc.getPushRevisionMethod(), request);
            }
        };
    }
}
