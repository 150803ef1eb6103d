package dev.coordinator.lease;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Attributes that an instance reports.
 *
 * @param electable whether it may be primary
 * @param unelectableReason the reported reason if not; may be empty
 * @param priority higher is preferred
 * @param address where the application is reached; may be empty; not interpreted
 * @param labels in order of key; not interpreted
 * @param info opaque bytes for operators and tools
 * @param leaseTtlMillis the lease that it states for its pool; 0 for none
 * @param work since version 10 of the rules
 */
public record InstanceAttributes(
        boolean electable,
        String unelectableReason,
        int priority,
        String address,
        SortedMap<String, String> labels,
        Info info,
        long leaseTtlMillis,
        WorkFacts work) {

    /** Default attributes: electable, priority 0, all others empty. */
    public static final InstanceAttributes DEFAULT =
            new InstanceAttributes(true, "", 0, "", Collections.emptySortedMap(), Info.NONE, 0, WorkFacts.NONE);

    public InstanceAttributes {
        labels = labels.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        work = work.equals(WorkFacts.NONE) ? WorkFacts.NONE : work; // Shared, to save memory.
    }

    public InstanceAttributes withLeaseTtl(long millis) {
        return millis == leaseTtlMillis
                ? this
                : new InstanceAttributes(electable, unelectableReason, priority, address, labels, info, millis, work);
    }

    public InstanceAttributes withElectable(boolean value, String reason) {
        return new InstanceAttributes(value, reason, priority, address, labels, info, leaseTtlMillis, work);
    }

    public InstanceAttributes withPriority(int value) {
        return new InstanceAttributes(electable, unelectableReason, value, address, labels, info, leaseTtlMillis, work);
    }

    public InstanceAttributes withLabels(SortedMap<String, String> value) {
        return new InstanceAttributes(
                electable, unelectableReason, priority, address, value, info, leaseTtlMillis, work);
    }

    public InstanceAttributes withAddress(String value) {
        return new InstanceAttributes(
                electable, unelectableReason, priority, value, labels, info, leaseTtlMillis, work);
    }

    public InstanceAttributes withWork(WorkFacts value) {
        return value.equals(work)
                ? this
                : new InstanceAttributes(
                        electable, unelectableReason, priority, address, labels, info, leaseTtlMillis, value);
    }

    /** Returns these attributes with the labels, the info and the report of the host of the other ones. */
    InstanceAttributes withDetailsOf(InstanceAttributes other) {
        return new InstanceAttributes(
                electable,
                unelectableReason,
                priority,
                address,
                other.labels,
                other.info,
                leaseTtlMillis,
                work.withHost(other.work.host()));
    }

    /** Without the labels that say where it runs, unless they are the same in the other attributes. */
    InstanceAttributes withoutOtherPlaceThan(InstanceAttributes other) {
        SortedMap<String, String> kept = new TreeMap<>(labels);
        for (String key : List.of(SitePreference.LABEL, "host")) {
            if (!Objects.equals(labels.get(key), other.labels.get(key))) {
                kept.remove(key);
            }
        }
        return withLabels(kept);
    }

    /** Opaque bytes that an instance reports, for operators and tools. */
    @SuppressWarnings("AvoidCommonTypeNames") // It has the name of its field in the API.
    public static final class Info {

        public static final Info NONE = new Info(new byte[0]);

        private final byte[] bytes;

        private Info(byte[] bytes) {
            this.bytes = bytes;
        }

        public static Info of(byte[] bytes) {
            return bytes.length == 0 ? NONE : new Info(bytes.clone());
        }

        public byte[] toBytes() {
            return bytes.clone();
        }

        public int size() {
            return bytes.length;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Info info && Arrays.equals(bytes, info.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return bytes.length + " bytes";
        }
    }
}
