package dev.coordinator.system.faults;

import static java.util.stream.Collectors.joining;

import dev.coordinator.system.faults.Fault.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Cluster and faults of a run. Its text repeats it: {@code seed=7 nodes=3 TLS DELAY+KILL_LEADER:4 POWER_CUT:1}. The
 * seed chooses nodes and amounts; the timing of threads and packets isn't repeated.
 */
record Plan(long seed, int nodes, Set<Option> options, List<Step> steps) {

    /** Length of a seeded plan by default. A hundred of them last three hours. */
    static final int SECONDS = 110;

    private static final Pattern SHAPE = Pattern.compile("seed=(\\d+) nodes=([135])\\s+(.+)", Pattern.DOTALL);

    enum Option {
        TLS,
        /** Each client connects through an agent of its own, ends with its process, and has a state directory. */
        AGENTS,
        /** The cluster begins with the release of {@code -Dupgrade.from}. */
        UPGRADE,
        /** Round trips of 30 ms between the first two nodes, and of 80 ms to the third. */
        THREE_SITES,
        /**
         * Sites for {@link Fault#SITE_LOSS}, with leases of 20 s. Each language has two clients, one of them behind an
         * agent. The seed chooses the site that is lost.
         */
        DISTANT_SITES,
        /** Probes repeat a failed check-in after 10 ms, and nodes take snapshots as rarely as by default. */
        MEASURED
    }

    /** Faults that are in force together, for at least this time. The cluster recovers after each step. */
    record Step(List<Fault> faults, int seconds) {

        static Step parse(String text) {
            String[] parts = text.split(":", 2);
            return new Step(
                    Stream.of(parts[0].split("\\+", -1)).map(Fault::valueOf).toList(), Integer.parseInt(parts[1]));
        }

        String name() {
            return faults.stream().map(Fault::name).collect(joining("+"));
        }

        int estimatedSeconds() {
            return seconds + faults.stream().mapToInt(fault -> fault.seconds).sum();
        }

        @Override
        public String toString() {
            return name() + ":" + seconds;
        }
    }

    Plan {
        if (!options.contains(Option.AGENTS)
                && steps.stream().flatMap(step -> step.faults().stream()).anyMatch(fault -> fault.kind == Kind.AGENT)) {
            throw new IllegalArgumentException("these faults need the option AGENTS: " + steps);
        }
        if ((nodes != 3 || !options.contains(Option.DISTANT_SITES))
                && steps.stream().anyMatch(step -> step.faults().contains(Fault.SITE_LOSS))) {
            throw new IllegalArgumentException("SITE_LOSS needs three nodes and the option DISTANT_SITES");
        }
    }

    boolean hasSites() {
        return has(Option.THREE_SITES) || has(Option.DISTANT_SITES);
    }

    static Plan parse(String text) {
        Matcher parts = SHAPE.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "a plan looks like 'seed=7 nodes=3 TLS DELAY+KILL_LEADER:4', not: " + text);
        }
        Set<Option> options = EnumSet.noneOf(Option.class);
        List<Step> steps = new ArrayList<>();
        for (String word : parts.group(3).split("\\s+", -1)) {
            if (word.contains(":")) {
                steps.add(Step.parse(word));
            } else {
                options.add(Option.valueOf(word));
            }
        }
        return new Plan(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)), options, steps);
    }

    /** Draws single and combined faults for about this time. */
    static Plan seeded(long seed, int seconds) {
        Random random = random(seed);
        int nodes = random.nextInt(5) == 0 ? 5 : 3;
        Set<Option> options = random.nextBoolean() ? Set.of(Option.TLS) : Set.of();
        List<Step> steps = new ArrayList<>();
        for (int left = seconds; left > 0; left -= steps.get(steps.size() - 1).estimatedSeconds()) {
            steps.add(drawStep(random, nodes, options));
        }
        return new Plan(seed, nodes, options, steps);
    }

    /** Draws a fault of a primary or its agent for each step. Half of the steps also have faults of the cluster. */
    static Plan seededWithAgents(long seed, int seconds) {
        Random random = random(seed);
        Set<Option> options = random.nextBoolean() ? Set.of(Option.TLS, Option.AGENTS) : Set.of(Option.AGENTS);
        List<Fault> ofPrimaries = Stream.of(Fault.values())
                .filter(fault -> fault.kind == Kind.CLIENT || fault.kind == Kind.AGENT)
                .toList();
        List<Step> steps = new ArrayList<>();
        for (int left = seconds; left > 0; left -= steps.get(steps.size() - 1).estimatedSeconds()) {
            Step ofCluster = random.nextBoolean() ? drawStep(random, 3, options) : new Step(List.of(), 1);
            List<Fault> faults = new ArrayList<>(ofCluster.faults());
            faults.removeIf(fault -> fault.kind == Kind.CLIENT);
            faults.add(ofPrimaries.get(random.nextInt(ofPrimaries.size())));
            faults.sort(Comparator.comparing(fault -> fault.kind));
            steps.add(new Step(faults, ofCluster.seconds()));
        }
        return new Plan(seed, 3, options, steps);
    }

    /** The first numbers of {@link Random} are nearly equal for neighbouring seeds. */
    static Random random(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    private static Step drawStep(Random random, int nodes, Set<Option> options) {
        List<Kind> kinds = new ArrayList<>();
        if (random.nextBoolean()) {
            kinds.add(Kind.BACKGROUND);
        }
        if (random.nextInt(3) == 0) {
            kinds.add(Kind.CLIENT);
        }
        kinds.addAll(
                switch (random.nextInt(7)) {
                    case 0 -> List.of(Kind.PROCEDURE);
                    case 1, 2 -> List.of(Kind.NETWORK);
                    case 3, 4 -> List.of(Kind.NODE);
                    default -> List.of(Kind.NETWORK, Kind.NODE);
                });
        List<Fault> faults = new ArrayList<>();
        for (Kind kind : kinds) {
            List<Fault> choice = Stream.of(Fault.values())
                    .filter(fault -> fault.kind == kind)
                    .filter(fault -> fault != Fault.CERTIFICATE_RELOAD || options.contains(Option.TLS))
                    .filter(fault -> fault != Fault.RING || nodes == 5)
                    .toList();
            faults.add(choice.get(random.nextInt(choice.size())));
        }
        // Some faults outlast a steady lease.
        return new Step(faults, random.nextInt(5) == 0 ? 14 : 1 + random.nextInt(5));
    }

    /** Without the faults that need other abilities. */
    Plan within(Set<Ability> abilities) {
        List<Step> possible = steps.stream()
                .map(step -> new Step(
                        step.faults().stream()
                                .filter(fault -> abilities.containsAll(fault.needs))
                                .toList(),
                        step.seconds()))
                .filter(step -> !step.faults().isEmpty())
                .toList();
        return new Plan(seed, nodes, options, possible);
    }

    boolean has(Option option) {
        return options.contains(option);
    }

    boolean needs(Ability ability) {
        return steps.stream().flatMap(step -> step.faults().stream()).anyMatch(fault -> fault.needs.contains(ability));
    }

    @Override
    public String toString() {
        return "seed=" + seed + " nodes=" + nodes + " "
                + Stream.concat(options.stream().sorted(), steps.stream())
                        .map(Object::toString)
                        .collect(joining(" "));
    }
}
