package dev.coordinator.system.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.coordinator.system.faults.check.Event;
import dev.coordinator.system.faults.check.Event.Stamp;
import dev.coordinator.system.faults.check.History;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Process that is an instance of several pools, with the client library of one language.
 *
 * <p>Its arguments are {@code INSTANCE NODES AUTHORITY STATE_DIRECTORY STEADY_POOL POOL...}. The authority is empty
 * without TLS, and the directory without an agent. With a directory, it also declares that it ends with its process. As
 * primary of any pool but the steady one, it writes checkpoints in a second thread. The Python program forks on SIGUSR1.
 *
 * <p>Each line of its output begins with {@code NANOSECONDS POOL EPOCH}, by CLOCK_MONOTONIC, and continues with one of:
 *
 * <ul>
 *   <li>{@code checked-in SENT INDEX VALID_MS}: a response has arrived, and the library hasn't seen it yet. After a
 *       failure, only the times aren't 0
 *   <li>{@code began NAME=VALUE...}: the work has started, with these checkpoints
 *   <li>{@code held}: every 20 ms; in the steady pool, which has no rival, every 200 ms. The time is read before the library is asked
 *   <li>{@code sent NAME=VALUE}, {@code confirmed NAME=VALUE}: a write. Four names take turns
 *   <li>{@code ended}
 * </ul>
 */
final class RecordingClient {

    /** A primary reports much more often. */
    private static final Duration RECENT = Duration.ofMillis(300);

    /**
     * A lease counts from before its check-in. So a process that is starved while it connects can receive one that is
     * almost over, which is no failure of the cluster.
     */
    private static final Duration SLOW_START = Duration.ofSeconds(5);

    enum Language {
        JAVA,
        PYTHON,
        NODE,
        GO;

        /** At least two, so that they can contend. */
        static List<Language> within(Set<Ability> abilities) {
            List<Language> languages = new ArrayList<>(List.of(values()));
            languages.removeIf(language -> language != JAVA && !abilities.contains(Ability.valueOf(language.name())));
            return languages.size() > 1 ? languages : List.of(JAVA, JAVA);
        }

        private List<String> command() {
            return switch (this) {
                case JAVA -> FaultRun.java(RecordingMember.class, "-Xmx96m");
                case PYTHON ->
                    List.of(InstalledTools.require("python3").toString(), "-B", source("recording_member.py"));
                case NODE -> List.of(InstalledTools.require("node").toString(), source("recording-member.mjs"));
                case GO -> List.of(Ability.PROGRAMS.resolve("member").toString());
            };
        }

        private static String source(String name) {
            return Ability.SOURCES.resolve(name).toString();
        }
    }

    final int host;
    final String instance;
    final Language language;

    private final Path folder;
    private final History history;
    private final List<String> command;
    private final List<String> pools;
    private final Map<String, Event.Held> latest = new ConcurrentHashMap<>();
    private volatile Optional<Event.ClientCheckIn> latestRenewal = Optional.empty();
    private volatile long latestAnsweredRequestNanos = Long.MIN_VALUE;
    private Optional<HostAgent> agent = Optional.empty();
    private Optional<Running> running = Optional.empty();
    private volatile OptionalLong startingSince = OptionalLong.empty();

    private record Running(Process process, Thread reader) {}

    /** Creates a client with a pool of its own, and the pools for which all clients of a fault run contend. */
    RecordingClient(Language language, int host, List<String> wrapper, Path folder, History history) {
        this(
                language,
                host,
                wrapper,
                folder,
                history,
                List.of(Probes.PREFIX + "steady-" + instanceId(language, host), Probes.CONTESTED, Probes.MOVING));
    }

    /**
     * Creates a client.
     *
     * @param wrapper beginning of its command line
     * @param pools the steady one first
     */
    RecordingClient(
            Language language, int host, List<String> wrapper, Path folder, History history, List<String> pools) {
        this.pools = pools;
        this.language = language;
        this.host = host;
        this.folder = folder;
        this.history = history;
        instance = instanceId(language, host);
        command = new ArrayList<>(wrapper);
    }

    private static String instanceId(Language language, int host) {
        return language.name().toLowerCase(Locale.ROOT) + "-" + host;
    }

    /** Pool in which it writes no checkpoints. In a fault run, it has no rival there. */
    String steadyPool() {
        return pools.get(0);
    }

    void start(NodeCluster nodes, List<Integer> all, Optional<Path> authority) throws IOException {
        String scheme = authority.isPresent() ? "https://" : "http://";
        String endpoints = all.stream()
                .map(node -> language == Language.JAVA ? nodes.api(node) : scheme + nodes.http(node))
                .collect(joining(","));
        start(endpoints, authority.map(Path::toString).orElse(""), "");
    }

    void startBehind(HostAgent own) throws IOException {
        agent = Optional.of(own);
        history.add(new Event.EndsWithProcess(instance));
        start(
                own.endpoint(language == Language.JAVA ? "api.sock" : "http.sock"),
                "",
                folder.resolve("state-" + host).toString());
    }

    private void start(String endpoints, String authority, String stateDirectory) throws IOException {
        command.addAll(language.command());
        command.addAll(List.of(instance, endpoints, authority, stateDirectory));
        command.addAll(pools);
        startAgain();
    }

    void startAgain() throws IOException {
        startingSince = OptionalLong.of(System.nanoTime());
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(instance + ".log").toFile()))
                .start();
        running = Optional.of(new Running(
                process,
                Threads.start(instance, () -> process.inputReader(UTF_8).lines().forEach(this::record))));
    }

    private void record(String line) {
        List<String> words = List.of(line.strip().split(" ", -1));
        long at = Long.parseLong(words.get(0));
        String pool = words.get(1);
        long epoch = Long.parseLong(words.get(2));
        if (words.get(3).equals("checked-in")) {
            long sent = Long.parseLong(words.get(4));
            long index = Long.parseLong(words.get(5));
            Duration valid = Duration.ofMillis(Long.parseLong(words.get(6)));
            Event.ClientCheckIn checkIn = new Event.ClientCheckIn(sent, at, pool, instance, index, epoch, valid);
            history.add(checkIn);
            if (index > 0) {
                latestAnsweredRequestNanos = sent;
            }
            if (epoch > 0 && pool.equals(steadyPool())) {
                latestRenewal = Optional.of(checkIn);
            }
            return;
        }
        TreeMap<String, Stamp> values = new TreeMap<>();
        words.stream()
                .skip(4)
                .map(word -> word.split("=", 2))
                .forEach(pair -> values.put(pair[0], Stamp.parse(pair[1])));
        Event event = switch (words.get(3)) {
            case "began" -> new Event.Began(at, pool, instance, epoch, values);
            case "held" -> new Event.Held(at, pool, instance, epoch);
            case "sent" ->
                new Event.WriteSent(
                        at, pool, values.firstKey(), values.firstEntry().getValue());
            case "confirmed" ->
                new Event.WriteConfirmed(
                        at, pool, values.firstKey(), values.firstEntry().getValue());
            case "ended" -> new Event.Ended(at, pool, instance, epoch);
            default -> throw new IllegalStateException(instance + " printed " + line);
        };
        history.add(event);
        if (event instanceof Event.Held held) {
            latest.put(pool, held);
        } else if (pool.equals(steadyPool()) && startingSince.isPresent()) {
            if (at - startingSince.getAsLong() > SLOW_START.toNanos()) {
                history.add(new Event.ClientFault(startingSince.getAsLong(), at, instance));
            }
            startingSince = OptionalLong.empty();
        }
    }

    boolean holds(String pool) {
        Event.Held held = latest.get(pool);
        return held != null && System.nanoTime() - held.at() < RECENT.toNanos();
    }

    /** Whether the cluster has answered a check-in that it has sent after this time. */
    boolean hasCheckedIn(long since) {
        return latestAnsweredRequestNanos > since;
    }

    /** Whether it is primary of its steady pool by a check-in that it has sent after this time. */
    boolean hasRenewed(long since) {
        return latestRenewal.filter(renewal -> renewal.sent() > since).isPresent();
    }

    /** Its latest epoch in the steady pool. */
    long steadyEpoch() {
        return latestRenewal.orElseThrow().epoch();
    }

    HostAgent agent() {
        return agent.orElseThrow();
    }

    ProcessHandle handle() {
        return running.orElseThrow().process().toHandle();
    }

    /** Also reads its last lines, which {@link Process#destroyForcibly} would discard. */
    void kill() throws InterruptedException {
        long from = System.nanoTime();
        handle().destroyForcibly();
        running.orElseThrow().reader().join();
        running.orElseThrow().process().waitFor();
        history.add(new Event.Killed(from, System.nanoTime(), instance));
    }
}
