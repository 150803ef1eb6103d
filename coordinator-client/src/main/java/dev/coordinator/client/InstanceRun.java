package dev.coordinator.client;

/** One run of one instance of a pool. */
record InstanceRun(String pool, String instanceId, long incarnation) {

    public InstanceRun {
        if (incarnation == 0) {
            throw new IllegalArgumentException("an incarnation must not be 0");
        }
    }

    @Override
    public String toString() {
        return "pool=" + pool + " instance=" + instanceId;
    }
}
