package dev.coordinator.lease.scenario;

/** A line of a file. */
record LinePosition(String file, int line) {

    ScenarioSyntaxException complaint(String what) {
        return new ScenarioSyntaxException(this + ": " + what);
    }

    @Override
    public String toString() {
        return file + ":" + line;
    }
}
