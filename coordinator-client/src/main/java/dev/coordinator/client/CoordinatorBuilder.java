package dev.coordinator.client;

import dev.coordinator.client.internal.BuilderMethods;
import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.client.internal.OwnSite;
import dev.coordinator.client.internal.SimulatedClient;
import dev.coordinator.client.internal.SimulatedClient.SimulationContext;
import dev.coordinator.client.internal.StateStore;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.time.Time;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/** Builder of a {@link Coordinator}, created by {@link Coordinator#to}. Not thread-safe. */
public final class CoordinatorBuilder {

    private final List<Endpoint> endpoints;
    private Optional<Executor> callbacks = Optional.empty();
    private Duration attemptTimeout = Duration.ofSeconds(5);
    private Duration closeTimeout = Duration.ofSeconds(10);
    private ChannelCredentials credentials = InsecureChannelCredentials.create();
    private Optional<ClientToken> token = Optional.empty();
    private Optional<ConnectionFile> sitesFile = Optional.empty();
    private boolean closesAtExit = true;
    private Time time = Time.system();
    private Optional<SimulationContext> simulated = Optional.empty();
    private Optional<SimulatedClient.Network> network = Optional.empty();

    // For the other modules, which can't call what isn't public.
    static {
        BuilderMethods.register(new BuilderMethods(
                CoordinatorBuilder::time,
                CoordinatorBuilder::standalone,
                simulation -> new CoordinatorBuilder(Endpoint.parseAll("test-cluster")).connectSimulated(simulation),
                Coordinator::join));
    }

    CoordinatorBuilder(List<Endpoint> endpoints) {
        BundledNetty.configure();
        this.endpoints = EndpointList.validate(endpoints);
    }

    /**
     * Sets the executor on which listeners are called. The calls of one membership still come one at a time.
     *
     * <p>By default each membership uses a daemon thread of its own while it has something to report, so a slow
     * listener delays no other membership.
     */
    public CoordinatorBuilder callbacksOn(Executor executor) {
        this.callbacks = Optional.of(executor);
        return this;
    }

    /**
     * Sets the longest time that the client waits for a response before it tries another node. The range is 100 ms to 1
     * h, and the default is 5 s. A node lets a renewal wait for others for at most half of this time.
     */
    public CoordinatorBuilder attemptTimeout(Duration timeout) {
        this.attemptTimeout = requireInRange("attemptTimeout", timeout, Duration.ofMillis(100));
        return this;
    }

    /**
     * Sets how long closing waits for the application to stop and for the cluster to confirm that the instance has
     * left. If the application needs longer, its lease isn't released but expires. The range is 1 ms to 1 h, and the
     * default is 10 s.
     *
     * <p>It begins when the scheduled jobs that are running have finished.
     */
    public CoordinatorBuilder closeTimeout(Duration timeout) {
        this.closeTimeout = requireInRange("closeTimeout", timeout, Duration.ofMillis(1));
        return this;
    }

    /**
     * Sets whether a shutdown hook closes the client, which releases its leases. That is the default. Java runs all hooks at
     * the same time, so turn it off if your own hook must stop something before it calls {@link Coordinator#close}.
     */
    public CoordinatorBuilder closeAtExit(boolean closes) {
        this.closesAtExit = closes;
        return this;
    }

    /**
     * Encrypts all connections with TLS. By default, connections use plaintext.
     *
     * @throws IllegalArgumentException if a file is missing or invalid; the message names the file and the reason
     */
    public CoordinatorBuilder tls(ClientTls tls) {
        return credentials(tls.credentials());
    }

    /** Authenticates the client with a token. */
    public CoordinatorBuilder token(ClientToken clientToken) {
        this.token = Optional.of(clientToken);
        return this;
    }

    /**
     * Takes the sites from a connection file, as {@link Coordinator#to(ConnectionFile)} does. The client then uses the
     * nodes in the site of its first member, and the others while these fail.
     *
     * <p>The site of a member is its label {@code site}. The default is the environment variable {@code
     * COORDINATOR_SITE}, or else the line {@code site} of this file.
     */
    public CoordinatorBuilder sitesFrom(ConnectionFile file) {
        this.sitesFile = Optional.of(file);
        return this;
    }

    static CoordinatorBuilder standalone(long firstEpoch) {
        return new CoordinatorBuilder(Endpoint.parseAll("standalone")).network(new StandaloneNode(firstEpoch));
    }

    CoordinatorBuilder credentials(ChannelCredentials channelCredentials) {
        this.credentials = channelCredentials;
        return this;
    }

    CoordinatorBuilder network(SimulatedClient.Network replacement) {
        this.network = Optional.of(replacement);
        return this;
    }

    CoordinatorBuilder time(Time replacement) {
        this.time = replacement;
        return this;
    }

    /**
     * Creates the client. It doesn't wait for a node, even if none can be reached: the client connects in the
     * background.
     *
     * @throws IllegalStateException if the versions of gRPC, Netty and Protocol Buffers on the class path don't work
     *     together
     * @throws IllegalArgumentException if the name of the client's site is invalid
     */
    public Coordinator connect() {
        ClientSites sites = sites();
        if (network.isEmpty()) {
            TransportCheck.require(endpoints, credentials);
            BundledNetty.releaseThread();
        }
        Coordinator client = new Coordinator(this, sites, new ClientEventLoop(time), new SecureRandom());
        if (closesAtExit) {
            client.closeAtExit();
        }
        return client;
    }

    private Coordinator connectSimulated(SimulationContext simulation) {
        simulated = Optional.of(simulation);
        network(simulation.network());
        time(simulation.time());
        callbacks = Optional.of(simulation.callbacks());
        return new Coordinator(this, ClientSites.NONE, simulation.eventLoop(), new Random(simulation.seed()));
    }

    ConnectionManager connectionManager(
            EventLoop eventLoop, Random random, ConnectionManager.MembershipCallbacks listener) {
        return new ConnectionManager(endpoints, random, channelFactory(), eventLoop, listener);
    }

    private Function<Endpoint, ManagedChannel> channelFactory() {
        if (network.isPresent()) {
            return endpoint -> new SimulatedChannel(network.get());
        }
        // Later changes of this builder must not affect the client.
        ChannelCredentials channelCredentials = credentials;
        // One for all channels, so that one thread at a time reads the token.
        Optional<ClientInterceptor> interceptor = token.map(ClientToken::interceptor);
        return endpoint -> GrpcChannels.openForCheckIns(endpoint, channelCredentials, interceptor);
    }

    private ClientSites sites() {
        String variable = System.getenv().getOrDefault(OwnSite.VARIABLE, "");
        return new ClientSites(OwnSite.of(variable, sitesFile.flatMap(ConnectionFile::site)), sitesFile);
    }

    ClientHost host() {
        return network.isPresent()
                ? ClientHost.simulated(
                        simulated.map(SimulationContext::stateStore).orElse(StateStore.NONE))
                : ClientHost.real(time);
    }

    ThreadFactory taskThreads() {
        return simulated.map(SimulationContext::taskThreads).orElse(Thread::new);
    }

    ThreadFactory jobThreads() {
        return simulated.map(SimulationContext::jobThreads).orElse(Thread::new);
    }

    Time time() {
        return time;
    }

    Optional<Executor> simulatedCallbacks() {
        return simulated.map(SimulationContext::callbacks);
    }

    BackoffPolicy backoffPolicy(Random random) {
        return new BackoffPolicy(attemptTimeout, random);
    }

    Duration closeTimeout() {
        return closeTimeout;
    }

    LeaseClock clock() {
        return simulated.isPresent() ? LeaseClock.exact(time) : LeaseClock.of(time);
    }

    Optional<Executor> callbacks() {
        return callbacks;
    }

    private static Duration requireInRange(String name, Duration value, Duration min) {
        if (value.compareTo(min) < 0 || value.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException(name + " must be from " + min + " to PT1H, was " + value);
        }
        return value;
    }
}
