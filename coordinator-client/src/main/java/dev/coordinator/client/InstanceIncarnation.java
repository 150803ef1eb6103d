package dev.coordinator.client;

/** One incarnation of one instance of a pool. */
record InstanceIncarnation(String pool, String instanceId, long incarnation) {

    public InstanceIncarnation {
        if (incarnation == 0) {
            throw new IllegalArgumentException("an incarnation must not be 0");
        }
    }

    @Override
    public String toString() {
        return "pool=" + pool + " instance=" + instanceId;
    }
}
