package dev.coordinator.server.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * Narrative of a run: the latest events in plain sentences. A successful run needs none, so sentences are built on
 * demand.
 */
final class RunNarrative {

    private final SimulatedTime simulatedTime;
    private final int maxSentences;
    private final Deque<Sentence> sentences = new ArrayDeque<>();

    /** @param maxSentences how many sentences are kept of each pool; 0 keeps none */
    RunNarrative(SimulatedTime simulatedTime, int maxSentences) {
        this.simulatedTime = simulatedTime;
        this.maxSentences = maxSentences;
    }

    /** Adds an event of one pool. */
    void add(String pool, Supplier<String> sentence) {
        if (isEnabled()) {
            sentences.addLast(new Sentence(simulatedTime.nowNanos(), pool, sentence.get()));
            if (sentences.size() > 20 * maxSentences) {
                sentences.removeFirst();
            }
        }
    }

    /** Whether sentences are kept. */
    boolean isEnabled() {
        return maxSentences > 0;
    }

    /** Adds an event of the cluster, which belongs to every pool. */
    void add(Supplier<String> sentence) {
        add("", sentence);
    }

    /** The latest sentences about one pool and the cluster; an empty name returns all. */
    String of(String pool) {
        Deque<String> lines = new ArrayDeque<>();
        var backwards = sentences.descendingIterator();
        while (backwards.hasNext() && lines.size() < maxSentences) {
            Sentence sentence = backwards.next();
            if (pool.isEmpty() || sentence.pool.isEmpty() || sentence.pool.equals(pool)) {
                lines.addFirst(sentence.toString());
            }
        }
        return String.join("\n", lines);
    }

    private record Sentence(long nanos, String pool, String text) {
        @Override
        public String toString() {
            return String.format("%,13.3f ms  %s%s", nanos / 1e6, pool.isEmpty() ? "" : "pool " + pool + ": ", text);
        }
    }
}
