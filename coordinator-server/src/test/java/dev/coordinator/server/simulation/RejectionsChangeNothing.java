package dev.coordinator.server.simulation;

/** A rejected request changes nothing. */
final class RejectionsChangeNothing implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        if (appliedCommand.isRejected()
                && !(appliedCommand.before().equals(appliedCommand.after())
                        && appliedCommand.changes().isEmpty())) {
            throw broken(
                    appliedCommand.sender().map(sender -> sender.pool().value()).orElse(""),
                    appliedCommand.processed().orElseThrow() + " changed something");
        }
    }
}
