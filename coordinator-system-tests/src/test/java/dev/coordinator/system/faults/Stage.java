package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.faults.Network.Link;
import dev.coordinator.system.faults.Plan.Option;
import dev.coordinator.system.faults.check.Availability;
import dev.coordinator.system.faults.check.Coverage;
import dev.coordinator.system.faults.check.Event.Incident;
import dev.coordinator.system.faults.check.Event.Phase;
import dev.coordinator.system.faults.check.History;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.ChangeCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Nodes, clients and probes of a run, and which nodes must serve. A fault announces the nodes that it takes out of
 * service before it acts; the history has that as its phases.
 */
final class Stage extends NodeStage {

    /** Log events that report a defect. */
    private static final Pattern DEFECT = Pattern.compile(
            " event=(dual-claim|answer-not-made|(caller|reader|peer)-not-answered|query-failed|request-not-served)\\b.*");

    private static final Duration STEADY_TTL = Duration.ofSeconds(12);

    /** Outlasts a restart on a loaded machine, so a lease that expires shows that a death was missed. */
    private static final Duration STEADY_TTL_WITH_AGENTS = Duration.ofSeconds(60);

    private static final Duration SHARED_TTL = Duration.ofSeconds(3);

    static final int FAIL_STOP = 70;
    static final int KILLED = 137;
    static final int STOPPED = 143;

    final History history;
    final Random random;
    final NodeCluster nodes;
    final Probes probes;
    final List<RecordingClient> clients = new ArrayList<>();
    final List<LoopDisk> disks = new ArrayList<>();
    final List<SkewedClock> clocks = new ArrayList<>();

    /** Release of each node at its next start. */
    final List<Path> releases;

    final Path testedRelease;

    private final Plan plan;
    private final SiteLoss siteLoss;
    private final List<String> notes;
    private final Set<Integer> impaired = new HashSet<>();

    /** Nodes that have stopped although no fault has hit them. */
    private final Set<Integer> bystanders = new HashSet<>();

    private volatile Set<Integer> serving = Set.of();
    private Plan.Step step = new Plan.Step(List.of(), 0);
    private int begunSteps;
    private int victims;

    /** @param notes receives lines for the report */
    Stage(Path folder, Path release, Plan plan, Set<Ability> abilities, History history, List<String> notes)
            throws IOException, InterruptedException {
        super(folder, plan.nodes(), networkOf(folder, plan, abilities));
        this.plan = plan;
        this.history = history;
        this.notes = notes;
        testedRelease = release;
        random = Plan.random(~plan.seed());
        List<RecordingClient.Language> languages = languagesOfClients(plan, abilities);
        int hosts = all.size() + languages.size();
        siteLoss = new SiteLoss(
                Math.floorMod(plan.seed(), all.size()),
                IntStream.range(all.size(), hosts).boxed().toList());
        if (plan.has(Option.THREE_SITES)) {
            network()
                    .impair(Link.between(Set.of(0), Set.of(1)), Impairment.delay(Duration.ofMillis(15), Duration.ZERO));
            network()
                    .impair(
                            Link.between(Set.of(0, 1), Set.of(2)),
                            Impairment.delay(Duration.ofMillis(40), Duration.ZERO));
        }
        if (plan.has(Option.DISTANT_SITES)) {
            siteLoss.delayLinks(network());
        }
        for (int node : all) {
            if (abilities.contains(Ability.DISKS)) {
                disks.add(new LoopDisk(folder.resolve("disk-" + node), data(node)));
            }
            if (abilities.contains(Ability.CLOCKS)) {
                clocks.add(
                        new SkewedClock(Ability.PROGRAMS.resolve("skewed_clock.so"), folder.resolve("clock-" + node)));
            }
        }
        releases =
                new ArrayList<>(Collections.nCopies(all.size(), plan.has(Option.UPGRADE) ? earlierRelease() : release));
        ClusterSpec spec =
                spec(this::launch).ofRelease(plan.has(Option.UPGRADE) ? earlierRelease() : ServerProcess.THIS_RELEASE);
        nodes = (plan.has(Option.TLS) ? spec.withTls(new TestAuthority("Faults")) : spec).launch(folder);
        probes = new Probes(nodes, all, history, node -> plan.has(Option.MEASURED) && serving.contains(node));
        for (RecordingClient.Language language : languages) {
            int host = all.size() + clients.size();
            clients.add(new RecordingClient(language, host, on(host, List.of()), folder, history));
        }
    }

    private static List<RecordingClient.Language> languagesOfClients(Plan plan, Set<Ability> abilities) {
        List<RecordingClient.Language> languages = new ArrayList<>(RecordingClient.Language.within(abilities));
        if (plan.has(Option.DISTANT_SITES)) {
            languages.addAll(List.copyOf(languages));
        }
        return languages;
    }

    /** A host for each node, and one for each client. */
    private static Optional<Network> networkOf(Path folder, Plan plan, Set<Ability> abilities)
            throws IOException, InterruptedException {
        int hosts = plan.nodes() + languagesOfClients(plan, abilities).size();
        return abilities.contains(Ability.NETWORK)
                ? Optional.of(new Network(folder, numbers(hosts), plan.seed()))
                : Optional.empty();
    }

    @Override
    NodeCluster nodes() {
        return nodes;
    }

    @Override
    Optional<Path> authority() {
        return plan.has(Option.TLS) ? Optional.of(folder.resolve("ca.crt")) : Optional.empty();
    }

    private NodeLaunch launch(int node) {
        List<String> variables = new ArrayList<>();
        if (!plan.has(Option.MEASURED)) {
            variables.add("COORDINATOR_RAFT_SNAPSHOT_INTERVAL=10s");
        }
        if (plan.has(Option.DISTANT_SITES)) {
            SiteLoss.environment(node).forEach((name, value) -> variables.add(name + "=" + value));
        }
        if (!clocks.isEmpty()) {
            variables.addAll(clocks.get(node).environment());
        }
        // The agent of a debugger slows the node down.
        boolean needsDebugger = plan.steps().stream()
                .skip(begunSteps)
                .flatMap(coming -> coming.faults().stream())
                .anyMatch(Fault::needsDebugger);
        String options = needsDebugger ? patients.get(node).debuggerOption() : "";
        if (!plan.has(Option.MEASURED)) {
            options += " " + SHORT_LIFE;
        }
        return new NodeLaunch(releases.get(node), variables, options);
    }

    static Path earlierRelease() {
        String checkout = System.getProperty("upgrade.from", "");
        assertThat(checkout)
                .as("-Dupgrade.from, a built checkout of an earlier release")
                .isNotEmpty();
        return Path.of(checkout);
    }

    SiteLoss siteLoss() {
        return siteLoss;
    }

    Path data(int node) {
        return folder.resolve("n" + node);
    }

    void note(String text) {
        notes.add(text);
    }

    /** Starts the workload, and waits until all its parts work. */
    void awaitStart() throws IOException {
        Threads.waitFor("the first leader", () -> {
            for (int node : all) {
                if (!nodes.process(node).isAlive()) {
                    throw new AssertionError(nodes.process(node).output());
                }
            }
            return leaderAmong(all).isPresent();
        });
        // The agents come first, because on a loaded machine the probes would starve their start.
        Map<RecordingClient, HostAgent> agents = new HashMap<>();
        for (RecordingClient client : behindAgents()) {
            agents.put(
                    client,
                    new HostAgent(
                            "agent-" + client.host,
                            on(client.host, List.of()),
                            testedRelease,
                            folder,
                            nodes,
                            authority()));
        }
        agents.values().forEach(HostAgent::awaitStart);
        List<String> steadyPools =
                clients.stream().map(RecordingClient::steadyPool).toList();
        if (plan.has(Option.DISTANT_SITES)) {
            probes.start(steadyPools, SiteLoss.TTL.dividedBy(4), SiteLoss.TTL, SiteLoss.TTL);
        } else {
            probes.start(
                    steadyPools,
                    Duration.ofSeconds(1),
                    plan.has(Option.AGENTS) ? STEADY_TTL_WITH_AGENTS : STEADY_TTL,
                    SHARED_TTL);
        }
        for (RecordingClient client : clients) {
            HostAgent agent = agents.get(client);
            if (agent == null) {
                client.start(nodes, all, authority());
            } else {
                client.startBehind(agent);
            }
        }
        awaitPrimaries();
        recover();
    }

    private List<RecordingClient> behindAgents() {
        if (plan.has(Option.AGENTS)) {
            return clients;
        }
        return plan.has(Option.DISTANT_SITES) ? clients.subList(clients.size() / 2, clients.size()) : List.of();
    }

    /** Waits until each client that has an agent works, and has checked in through it. So the agent watches it. */
    void awaitAgents() {
        long since = System.nanoTime();
        for (RecordingClient client : behindAgents()) {
            Threads.waitFor("a check-in of " + client.instance + " as primary", () -> client.hasRenewed(since));
        }
    }

    /** The clients take turns, so that faults hit all languages. */
    RecordingClient nextVictim() {
        return clients.get(Math.floorMod(plan.seed() + victims++, clients.size()));
    }

    RecordingClient clientIn(RecordingClient.Language language) {
        return clients.stream()
                .filter(client -> client.language == language)
                .findFirst()
                .orElseThrow();
    }

    private void awaitPrimaries() {
        for (RecordingClient client : clients) {
            Threads.waitFor("a primary of " + client.steadyPool(), () -> client.holds(client.steadyPool()));
        }
        primaryOf(Probes.MOVING);
        primaryOf(Probes.CONTESTED);
    }

    RecordingClient primaryOf(String pool) {
        return Threads.awaiting("a primary of " + pool)
                .until(
                        () -> clients.stream()
                                .filter(client -> client.holds(pool))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    void begin(Plan.Step next) {
        step = next;
        begunSteps++;
    }

    /** The least time for which the faults of this step last. */
    Duration duration() {
        return Duration.ofSeconds(step.seconds());
    }

    /** Announces that these nodes are about to fail. */
    void impair(Collection<Integer> victims) {
        impaired.addAll(victims);
        List<Integer> rest = others(impaired);
        expectService(isMajority(rest) ? rest : List.of());
    }

    /** Announces that these nodes may fail, and yet the others must serve, although they are no majority. */
    void impairWithoutOutage(Collection<Integer> victims) {
        assertThat(impaired).as("nodes that have failed before").isEmpty();
        impaired.addAll(victims);
        expectService(others(impaired));
    }

    private void expectService(List<Integer> rest) {
        serving = Set.copyOf(rest);
        history.add(new Phase(System.nanoTime(), step.name(), serving));
        FaultDriver.log("must serve: " + rest);
    }

    List<Integer> others(Collection<Integer> some) {
        return all.stream().filter(node -> !some.contains(node)).toList();
    }

    private boolean isMajority(Collection<Integer> some) {
        return some.size() > all.size() / 2;
    }

    /** The leader, or another healthy node if an earlier fault of this step leaves none. */
    int leader() {
        List<Integer> healthy = impaired.size() < all.size() ? others(impaired) : all;
        int fallback = healthy.get(random.nextInt(healthy.size()));
        long giveUp = System.nanoTime() + Duration.ofSeconds(3).toNanos();
        return Threads.awaiting("a leader")
                .until(
                        () -> leaderAmong(healthy).map(NodeStage::numberOf),
                        found -> found.isPresent() || (!impaired.isEmpty() && System.nanoTime() > giveUp))
                .orElse(fallback);
    }

    /** The leader, then the other nodes in a random order. */
    List<Integer> leaderFirst() {
        int leader = leader();
        List<Integer> order = new ArrayList<>(others(List.of(leader)));
        Collections.shuffle(order, random);
        order.add(0, leader);
        return order;
    }

    /**
     * Keeps the faults for their time, and then until each node that must serve has done so. So a fault that stops the
     * service lasts long enough for the checker to see that.
     */
    void hold() {
        if (impaired.isEmpty()) {
            expectService(all);
        }
        long until = System.nanoTime() + duration().toNanos();
        long giveUp = until + Availability.BOUND.toNanos();
        Threads.awaiting("the end of " + step)
                .atMost(duration().plus(Threads.PATIENCE))
                .until(() -> {
                    noticeStoppedNodes();
                    return System.nanoTime() > giveUp
                            || (System.nanoTime() > until
                                    && serving.stream().allMatch(node -> probes.hasServed(node, until)));
                });
    }

    private void noticeStoppedNodes() {
        List<Integer> stopped = others(impaired).stream()
                .filter(node -> !nodes.process(node).isAlive())
                .toList();
        if (!stopped.isEmpty()) {
            impair(stopped);
            bystanders.addAll(stopped);
        }
    }

    /** A node may stop itself if a fault has broken its disk or has stalled it. Any other end is an incident. */
    private void judgeEnd(int node) throws IOException {
        ServerProcess process = nodes.process(node);
        boolean isVictim = !bystanders.remove(node);
        if (isVictim && (process.exitStatus() == KILLED || process.exitStatus() == STOPPED)) {
            return;
        }
        Threads.pause(Duration.ofMillis(500)); // for its last lines
        String why = process.output()
                .lines()
                .filter(line -> line.contains("event=fail-stop"))
                .reduce("", (earlier, later) -> later);
        String text = "n%d stopped with %d in %s: %s".formatted(node, process.exitStatus(), step, why);
        boolean hasBadDisk = isVictim && step.faults().stream().anyMatch(fault -> fault.needs.contains(Ability.DISKS));
        boolean isHeldUp = isVictim && step.faults().stream().anyMatch(Fault::needsDebugger);
        if (process.exitStatus() == FAIL_STOP && (hasBadDisk || (isHeldUp && why.contains("stalled")))) {
            FaultDriver.log(text);
        } else {
            history.add(new Incident(text));
        }
    }

    /**
     * Starts the nodes that have stopped, as systemd does, and waits until all have caught up and serve. They must serve
     * from the moment when all run.
     */
    void recover() {
        long since = System.nanoTime();
        Threads.waitFor("the recovery from " + step, () -> {
            noticeStoppedNodes();
            for (int node : all) {
                if (!nodes.process(node).isAlive()) {
                    if (serving.contains(node)) {
                        impair(List.of(node));
                    }
                    judgeEnd(node);
                    nodes.startAgain(node);
                }
            }
            if (!serving.containsAll(all)
                    && others(serving).stream()
                            .allMatch(node -> nodes.status(node).isPresent())) {
                expectHealth();
            }
            long recently =
                    Math.max(since, System.nanoTime() - Duration.ofSeconds(2).toNanos());
            return all.stream().allMatch(node -> isUpToDate(node, recently));
        });
        impaired.clear();
        expectHealth();
        FaultDriver.log("recovered");
    }

    private void expectHealth() {
        serving = Set.copyOf(all);
        history.add(new Phase(System.nanoTime(), Coverage.HEALTHY, serving));
    }

    /** Whether the node has answered a check-in and a linearizable read that were sent after this time. */
    boolean isUpToDate(int node, long since) {
        return probes.hasServed(node, since) && probes.hasRead(node, since);
    }

    /** Waits until each pool has a primary, stops the workload, and records what the nodes have stored. */
    void finish() throws IOException, InterruptedException {
        awaitPrimaries();
        Threads.awaiting("a complete workload").until(() -> Coverage.gapsOfWorkload(history), List::isEmpty);
        recover();
        history.add(new Phase(System.nanoTime(), Coverage.HEALTHY, Set.of()));
        awaitAgents();
        for (RecordingClient client : clients) {
            long epoch = client.steadyEpoch();
            client.kill();
            if (behindAgents().contains(client)) {
                AgentFaults.awaitEnd(this, client, epoch, ChangeCause.CHANGE_CAUSE_PROCESS_DIED);
            }
        }
        Threads.awaiting("the reports of all agents").until(() -> Coverage.gapsOfAgents(history), List::isEmpty);
        probes.stop();
        new FinalState(nodes, all, history).record();
        for (int node : all) {
            DEFECT.matcher(Files.readString(folder.resolve("n" + node + ".log")))
                    .results()
                    .forEach(line -> history.add(new Incident("n" + node + " logged" + line.group())));
        }
    }
}
