package dev.coordinator.cli.setup;

import dev.coordinator.common.text.NodeFile;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.api.setup.SetupEndpoint.RevisionTarget;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.AccessControl.AccessMeter;
import dev.coordinator.server.auth.AccessControl.AuthenticationResult;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure;
import dev.coordinator.server.auth.Authentication.AuthenticationFailure.CredentialProblem;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.replication.PeerTransport;
import dev.coordinator.server.revision.InstalledAccessRules;
import dev.coordinator.server.revision.ManagedFiles;
import dev.coordinator.server.revision.RevisionExchange;
import dev.coordinator.server.revision.RevisionInstaller;
import dev.coordinator.server.revision.RevocationStore;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node with its real files, access control, installer and exchange, but without Raft and sockets. Its {@link #install}
 * refuses nothing, so that no check of the real command can hide a token that the node would accept.
 */
final class SimulatedMachine implements PeerTransport {

    private static final AccessMeter NO_METER = new AccessMeter() {
        @Override
        public void authenticationFailed(CredentialProblem reason) {}

        @Override
        public void permissionDenied(Permission permission) {}

        @Override
        public void fileChecked(boolean isInForce) {}
    };

    private final Path data;
    private final String clusterId;
    private final Function<NodeId, Optional<SimulatedMachine>> network;
    private final Time time;
    private Path etc;
    private int moves;
    private int callers;
    private @Nullable RunningParts running;
    private PeerRequestHandler handler = (request, response) -> {};

    ClusterMember self;

    /** As far as this node has applied the log. */
    Roster roster;

    boolean isCutOff;
    boolean isBusy;

    record RunningParts(
            AccessControl access, RevocationStore revocations, RevisionExchange exchange, RevisionTarget target) {}

    /** @param dataFiles what {@code join} or {@code restore} puts into the data directory */
    SimulatedMachine(
            Path folder,
            ClusterMember self,
            NodeFile file,
            Map<String, String> dataFiles,
            Function<NodeId, Optional<SimulatedMachine>> network,
            Time time)
            throws IOException {
        this.data = Files.createDirectories(folder.resolve("data"));
        this.etc = Files.createDirectories(folder.resolve("etc"));
        this.self = self;
        this.clusterId = file.clusterId();
        this.network = network;
        this.time = time;
        this.roster = new Roster(0, List.of(self));
        for (Map.Entry<String, String> each : dataFiles.entrySet()) {
            Files.writeString(data.resolve(each.getKey()), each.getValue());
        }
        installOnNewMachine(file);
    }

    private void installOnNewMachine(NodeFile file) throws IOException {
        install(file);
        ManagedFiles.of(configuration()).orElseThrow().markUnconfirmed(file.history());
        start();
    }

    /** Takes the data directory to a new machine. */
    void move(ClusterMember moved, NodeFile file) throws IOException {
        self = moved;
        etc = Files.createDirectories(data.resolveSibling("etc" + ++moves));
        installOnNewMachine(file);
    }

    void install(NodeFile file) throws IOException {
        Path access = etc.resolve("access.yaml");
        Files.writeString(
                access,
                InstalledAccessRules.read(access)
                        .successor(file.revision(), file.history(), file.access(), file.revoked()));
        Files.writeString(etc.resolve("ca.crt"), file.caCertificate());
        Files.writeString(etc.resolve("node.crt"), file.certificate());
        Files.writeString(etc.resolve("node.key"), file.key());
    }

    private NodeConfiguration configuration() throws IOException {
        String text = """
                node: {id: %s, data_dir: "%s"}
                cluster: {id: "%s", nodes: [{id: %s, api: "%s", raft: "%s"}]}
                api: {access: access.yaml}
                raft: {tls: {certificate: node.crt, key: node.key, ca: ca.crt}}
                """.formatted(self.id(), data, clusterId, self.id(), self.api(), self.raft());
        String absolute = text.replaceAll("access\\.yaml|node\\.(crt|key)|ca\\.crt", "\"" + etc + "/$0\"");
        return ConfigurationLoader.load(Files.writeString(etc.resolve("node.yaml"), absolute), Map.of(), List.of());
    }

    /** Starts with nothing but its files, as after a crash. */
    void start() throws IOException {
        NodeConfiguration configuration = configuration();
        RevocationStore revocations = RevocationStore.open(configuration);
        AccessControl access = AccessControl.open(etc.resolve("access.yaml"), NO_METER, time);
        access.reload(revocations.known());
        RevisionInstaller installer = new RevisionInstaller(configuration, revocations, access::reload, time);
        RevisionExchange exchange = new RevisionExchange(
                self.id(),
                self.storageId(),
                () -> roster,
                access::inForce,
                installer,
                (from, outcome) -> {},
                this,
                Runnable::run,
                time);
        exchange.otherRequests().serve((request, response) -> response.send(request));
        running = new RunningParts(
                access,
                revocations,
                exchange,
                new RevisionTarget(installer, Runnable::run, self.storageId(), () -> roster));
    }

    void crash() {
        running = null;
    }

    Optional<RunningParts> running() {
        return Optional.ofNullable(running);
    }

    boolean isReachable() {
        return running != null && !isCutOff;
    }

    /** One second of the node's thread for files, unless a push occupies that. */
    void tick() {
        if (running != null && !isBusy) {
            running.exchange().tick();
            running.access().tick();
        }
    }

    /** Empty if this running node accepts the token. Each caller has its own address, so that none is throttled. */
    Optional<AuthenticationFailure> rejection(String token) {
        CallerCredentials credentials = new CallerCredentials(
                Optional.of("Bearer " + token), PresentedCertificate.NONE, false, "caller-" + callers++);
        return running().orElseThrow().access().authenticate(credentials)
                        instanceof AuthenticationResult.Unauthenticated rejected
                ? Optional.of(rejected.failure())
                : Optional.empty();
    }

    @Override
    public void send(NodeId to, byte[] request, Duration timeout, PeerCallback reply) {
        Optional<SimulatedMachine> other = network.apply(to).filter(node -> node.isReachable() && !isCutOff);
        if (other.isPresent()) {
            other.get().handler.handle(request, reply::responded);
        } else {
            reply.notSent();
        }
    }

    @Override
    public void broadcast(byte[] message) {
        throw new AssertionError("the exchange sends no broadcast");
    }

    @Override
    public void serve(PeerRequestHandler service) {
        handler = service;
    }
}
