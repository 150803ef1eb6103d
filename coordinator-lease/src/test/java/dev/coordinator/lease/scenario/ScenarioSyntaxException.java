package dev.coordinator.lease.scenario;

/** Syntax error in a scenario, with its place and reason. */
final class ScenarioSyntaxException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    ScenarioSyntaxException(String message) {
        super(message);
    }
}
