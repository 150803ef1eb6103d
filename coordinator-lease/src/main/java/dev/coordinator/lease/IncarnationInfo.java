package dev.coordinator.lease;

/** Incarnation of an instance, and the address that it reported. */
public record IncarnationInfo(IncarnationId incarnation, String address) {

    @Override
    public String toString() {
        return "incarnation " + incarnation + (address.isEmpty() ? "" : " at " + address);
    }
}
