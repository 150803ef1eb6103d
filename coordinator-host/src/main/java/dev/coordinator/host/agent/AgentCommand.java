package dev.coordinator.host.agent;

import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.common.net.TcpListenAddress;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.host.agent.AgentListeners.ListenAddresses;
import dev.coordinator.host.cycle.CycleIdentity;
import dev.coordinator.host.cycle.CycleServer;
import dev.coordinator.host.cycle.CycleSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "agent",
        sortOptions = false,
        description = {
            "Run an agent for the instances of this host.",
            "The agent serves the same API as a node, and forwards requests to the cluster over one "
                    + "connection for all instances. Instances check in with curl or gRPC; containers reach the "
                    + "agent through a mounted directory.",
        },
        footer = {
            "",
            "Callers without a credential of their own get the permissions of the agent (--cert, --token-file). Give"
                    + " the agent only the permissions that its instances need.",
            "",
            "Examples:",
            "  coordctl agent --sockets /run/coordinator-agent",
            "  curl --unix-socket /run/coordinator-agent/http.sock -X POST \\",
            "      http://localhost/v1/pools/billing/instances/$(uname -n):checkIn",
            "  coordctl --endpoints unix:/run/coordinator-agent/api.sock join billing b",
            "  coordctl agent --cycle-socket /var/run/cycle/api/api.sock \\",
            "      --pool billing --id billing-1",
        })
public final class AgentCommand extends CliCommand {

    private static final String LOOPBACK = "127.0.0.1";
    private static final int MAX_PORT = 65_535;
    private static final List<String> PERMISSIONS_BY_DIGIT =
            List.of("---", "--x", "-w-", "-wx", "r--", "r-x", "rw-", "rwx");
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final CountDownLatch stopRequested = new CountDownLatch(1);

    @Option(
            names = "--sockets",
            order = 1,
            paramLabel = "DIR",
            description = "Listen in this existing directory: api.sock for gRPC, http.sock for HTTP.")
    @Nullable
    private Path sockets;

    @Option(
            names = "--socket-mode",
            order = 2,
            paramLabel = "MODE",
            defaultValue = "660",
            description = "Permissions of the sockets, as three octal digits. Connecting needs write permission. "
                    + "Default: ${DEFAULT-VALUE}.")
    private String mode = "";

    @Option(
            names = "--grpc-port",
            order = 3,
            paramLabel = "PORT",
            description = "Also listen for gRPC on this port of 127.0.0.1; 0: any free port.")
    @Nullable
    private Integer grpcPort;

    @Option(
            names = "--http-port",
            order = 4,
            paramLabel = "PORT",
            description = "Also listen for HTTP on this port of 127.0.0.1; 0: any free port.")
    @Nullable
    private Integer httpPort;

    @Option(
            names = "--cycle-socket",
            order = 5,
            paramLabel = "PATH",
            description = "Serve the check-in API of the Cycle platform on this socket. Without --pool and --id, each "
                    + "caller's token decides pool and instance.")
    @Nullable
    private Path cycleSocket;

    @Option(names = "--pool", order = 6, paramLabel = "POOL", description = "The pool of the caller on --cycle-socket.")
    @Nullable
    private String pool;

    @Option(names = "--id", order = 7, paramLabel = "INSTANCE", description = "The id of that instance.")
    @Nullable
    private String instance;

    @Option(
            names = "--hostname",
            order = 8,
            paramLabel = "NAME",
            description = "The host name by which that instance finds its id. Default: that of the agent.")
    @Nullable
    private String hostname;

    @Override
    public Integer call() throws InterruptedException {
        ListenAddresses addresses = listenAddresses();
        Optional<CycleSettings> cycleSettings = cycleSettings();
        context.onInterrupt(stopRequested::countDown, STOP_TIMEOUT);
        try (ClusterClient cluster = context.clusterClient();
                Agent agent = Agent.start(
                        context.time(),
                        new Agent.UpstreamConfig(
                                nearFirst(cluster.endpoints()),
                                cluster::openAnonymousChannel,
                                context.token(),
                                cluster.timeout()),
                        new HostSite(context.site()),
                        addresses,
                        processMonitor(),
                        this::report)) {
            addresses.grpcSocket().ifPresent(address -> report("listening for gRPC on " + address));
            addresses.httpSocket().ifPresent(address -> report("listening for HTTP on " + address));
            agent.grpcPort().ifPresent(port -> report("listening for gRPC on " + LOOPBACK + ":" + port));
            agent.httpPort().ifPresent(port -> report("listening for HTTP on " + LOOPBACK + ":" + port));
            if (cycleSettings.isPresent()) {
                serveCycleUntilStopped(cycleSettings.get(), agent);
            }
            stopRequested.await();
        } catch (IOException e) {
            context.printError(String.valueOf(e.getMessage()));
            return ExitStatus.FAILED.code();
        }
        return ExitStatus.OK.code();
    }

    private ProcessMonitor processMonitor() {
        return sockets == null
                ? new ProcessMonitor.Unavailable("the agent has no Unix domain socket: start it with --sockets")
                : PidfdMonitor.start(this::report);
    }

    /** The nodes of this site come first. The order is random otherwise, so that not all agents begin at one node. */
    private List<Endpoint> nearFirst(List<Endpoint> endpoints) {
        List<Endpoint> near = context.site()
                .flatMap(site -> context.connectionFile().map(file -> file.endpointsIn(site)))
                .orElse(List.of());
        List<Endpoint> copy = new ArrayList<>(endpoints);
        Collections.shuffle(copy);
        copy.sort(Comparator.comparing(endpoint -> !near.contains(endpoint)));
        return copy;
    }

    private void serveCycleUntilStopped(CycleSettings settings, Agent agent) throws IOException, InterruptedException {
        try (CycleServer _ = CycleServer.start(context.time(), settings, agent.nodeCalls(), this::report)) {
            report("listening for Cycle's API on " + settings.socket());
            stopRequested.await();
        }
    }

    private Optional<CycleSettings> cycleSettings() {
        Optional<CycleIdentity> sidecar = Optional.empty();
        if (cycleSocket != null && pool != null && instance != null) {
            sidecar = Optional.of(sidecar(pool, instance));
        } else if (pool != null || instance != null || hostname != null) {
            throw new UsageException("A sidecar needs all of --cycle-socket, --pool and --id.");
        }
        return cycleSocket == null
                ? Optional.empty()
                : Optional.of(
                        new CycleSettings(new UnixListenAddress(cycleSocket.toAbsolutePath(), permissions()), sidecar));
    }

    private CycleIdentity sidecar(String poolName, String id) {
        String host = hostname == null ? context.kernelHostName().orElse(id) : hostname;
        Member valid = CommonOptions.requireValid(
                "Invalid --pool, --id or --hostname",
                () -> Member.of(poolName, id).label("hostname", host));
        return new CycleIdentity(valid.pool(), valid.instanceId(), host);
    }

    private ListenAddresses listenAddresses() {
        if (sockets == null && cycleSocket == null && grpcPort == null && httpPort == null) {
            throw new UsageException(
                    "The agent needs an address to listen on: set --sockets DIR, --grpc-port, --http-port or --cycle-socket.");
        }
        Set<PosixFilePermission> permissions = permissions();
        Optional<Path> directory = Optional.ofNullable(sockets).map(Path::toAbsolutePath);
        return new ListenAddresses(
                directory.map(in -> new UnixListenAddress(in.resolve("api.sock"), permissions)),
                directory.map(in -> new UnixListenAddress(in.resolve("http.sock"), permissions)),
                tcpAddress("--grpc-port", grpcPort),
                tcpAddress("--http-port", httpPort));
    }

    private static Optional<TcpListenAddress> tcpAddress(String option, @Nullable Integer port) {
        if (port != null) {
            CommonOptions.requireRange(option, port, 0, MAX_PORT);
        }
        return Optional.ofNullable(port).map(number -> new TcpListenAddress(LOOPBACK, number));
    }

    private Set<PosixFilePermission> permissions() {
        if (!mode.matches("[0-7]{3}")) {
            throw new UsageException("--socket-mode must be three octal digits like 660, not '" + mode + "'.");
        }
        return PosixFilePermissions.fromString(mode.chars()
                .mapToObj(digit -> PERMISSIONS_BY_DIGIT.get(digit - '0'))
                .collect(Collectors.joining()));
    }

    private void report(String message) {
        context.printNotice("coordctl agent: " + message);
    }
}
