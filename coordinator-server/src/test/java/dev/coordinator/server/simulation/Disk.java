package dev.coordinator.server.simulation;

import java.util.ArrayList;
import java.util.List;

/** Persistent storage of a node. Log entries are counted from 1. */
final class Disk {

    private final List<SimulatedLogEntry> entries = new ArrayList<>();
    private long term;
    private long snapshotIndex;
    private byte[] snapshot = {};

    long term() {
        return term;
    }

    void enter(long newTerm) {
        term = Math.max(term, newTerm);
    }

    long last() {
        return entries.size();
    }

    long termAt(long index) {
        return index == 0 ? 0 : at(index).term();
    }

    SimulatedLogEntry at(long index) {
        return entries.get((int) index - 1);
    }

    List<SimulatedLogEntry> from(long index) {
        return List.copyOf(entries.subList((int) index - 1, entries.size()));
    }

    List<SimulatedLogEntry> upTo(long index) {
        return List.copyOf(entries.subList(0, (int) index));
    }

    void add(SimulatedLogEntry entry) {
        entries.add(entry);
    }

    /** Drops everything after {@code index} and returns the number of dropped entries. */
    int cutAfter(long index) {
        List<SimulatedLogEntry> rest = entries.subList((int) index, entries.size());
        int dropped = rest.size();
        rest.clear();
        return dropped;
    }

    /** Whether {@code other} has everything that is stored here, and so may lead. */
    boolean isCoveredBy(Disk other) {
        long mine = termAt(last());
        long its = other.termAt(other.last());
        return its > mine || (its == mine && other.last() >= last());
    }

    long snapshotIndex() {
        return snapshotIndex;
    }

    byte[] snapshot() {
        return snapshot;
    }

    /** Replaces everything with the first entry of another log and its initial state. */
    void startNewLog(SimulatedLogEntry first, byte[] snapshot) {
        entries.clear();
        entries.add(first);
        term = first.term();
        keep(1, snapshot);
    }

    void keep(long index, byte[] snapshot) {
        snapshotIndex = index;
        this.snapshot = snapshot;
    }
}
