package dev.coordinator.system.faults.check;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;

/** Observation of a run. All times are nanoseconds of CLOCK_MONOTONIC, which the processes of a machine share. */
public sealed interface Event {

    /**
     * Settings of a pool. Its safety margin is the default.
     *
     * @param isSteady whether it has one instance, which never releases the lease
     */
    record Settings(String pool, Duration interval, Duration ttl, boolean isSteady) implements Event {}

    /** From now on, these nodes must serve: they are healthy and connected to a healthy majority. */
    record Phase(long at, String name, Set<Integer> serving) implements Event {}

    /** A client or its agent was frozen, killed, cut off, or slow to start. */
    record ClientFault(long from, long until, String instance) implements Event {}

    /** The process of a client was killed. It still lived at the first time, and had exited at the second. */
    record Killed(long from, long until, String instance) implements Event {}

    /** A client declares that its work ends with its process, so its agent must report its death. */
    record EndsWithProcess(String instance) implements Event {}

    /** A client library has started the work of a primary, and handed it these checkpoints. */
    record Began(long at, String pool, String instance, long epoch, Map<String, Stamp> checkpoints) implements Event {}

    /** The work has read this time, and then the library has confirmed that it is still primary. */
    record Held(long at, String pool, String instance, long epoch) implements Event {}

    /** The work has stopped. */
    record Ended(long at, String pool, String instance, long epoch) implements Event {}

    /** A primary is about to write a checkpoint. */
    record WriteSent(long at, String pool, String name, Stamp value) implements Event {}

    /** The library has reported a write as confirmed. */
    record WriteConfirmed(long at, String pool, String name, Stamp value) implements Event {}

    /** A check-in and its response. */
    sealed interface Exchange extends Event {

        long sent();

        long received();

        /** Of its log entry; 0 if it failed. */
        long index();

        /** That the response assigns to the sender; 0: none. */
        long epoch();

        default boolean isAnswered() {
            return index() > 0;
        }
    }

    /** Check-in of a client library. */
    record ClientCheckIn(long sent, long received, String pool, String instance, long index, long epoch, Duration valid)
            implements Exchange {}

    /** Check-in of a probe. Probes never release a lease. */
    record CheckIn(
            long sent,
            long received,
            int node,
            String pool,
            String instance,
            long seq,
            long index,
            long epoch,
            boolean isGrant,
            Duration valid)
            implements Exchange {}

    /** Linearizable read of the highest applied {@code seq} of the only instance of a pool. */
    record Read(long sent, long received, int node, String pool, long seq) implements Event {}

    /** Message of a stream: a watch, through all its resumptions, until it starts again from the current state. */
    record Watched(String stream, Change change) implements Event {}

    /** A stream has continued in a new call, from its cursor. */
    record Resumed(String stream) implements Event {}

    /** Digest of the whole state of a node at a log entry. */
    record Replica(int node, long index, String digest) implements Event {}

    /**
     * State of a pool after the run.
     *
     * @param seqs highest applied {@code seq} by instance
     * @param grants the latest primaries by epoch
     */
    record Stored(String pool, Map<String, Long> seqs, Map<Long, String> grants) implements Event {}

    /** A node has stopped without cause or logged a defect, a fault had no effect, or the run could not continue. */
    record Incident(String text) implements Event {}

    /** Change in a watch. */
    record Change(long index, String pool, String kind, String cause, long epoch, String to) {

        boolean isGrant() {
            return kind.equals("CHANGE_KIND_GRANTED");
        }

        boolean endsLease() {
            return kind.equals("CHANGE_KIND_VACATED") && epoch > 0;
        }
    }

    /** Value of a checkpoint. Later writes have higher ones. */
    record Stamp(long epoch, long number) implements Comparable<Stamp> {

        /** Parses {@code EPOCH-NUMBER}. */
        public static Stamp parse(String text) {
            int dash = text.indexOf('-');
            return new Stamp(Long.parseLong(text.substring(0, dash)), Long.parseLong(text.substring(dash + 1)));
        }

        @Override
        public int compareTo(Stamp other) {
            return Comparator.comparingLong(Stamp::epoch)
                    .thenComparingLong(Stamp::number)
                    .compare(this, other);
        }

        @Override
        public String toString() {
            return epoch + "-" + number;
        }
    }
}
