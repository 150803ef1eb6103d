package dev.coordinator.lease;

import dev.coordinator.lease.Command.ReportedEpoch;

/** Formatter of commands, results and changes for failure messages. */
final class LogDescription {

    private LogDescription() {}

    static String line(Command command) {
        if (command instanceof Command.CheckIn in) {
            return in.pool() + " " + in.instance() + " incarnation " + in.incarnation() + " seq " + in.seq()
                    + " checks in"
                    + (in.attributes().electable() ? "" : ", unelectable")
                    + (in.reportedEpoch() instanceof ReportedEpoch.Unspecified ? "" : ", " + in.reportedEpoch())
                    + (in.release() ? ", releases" : "")
                    + in.write().map(write -> ", writes " + write).orElse("")
                    + (in.attributes().leaseTtlMillis() == 0
                            ? ""
                            : ", states " + in.attributes().leaseTtlMillis())
                    + (in.nonce() == 0 ? "" : ", nonce " + in.nonce())
                    + (in.supersedes().isEmpty() ? "" : ", supersedes " + in.supersedes())
                    + (in.mayCreatePool() ? "" : ", creates no pool");
        }
        return command.toString();
    }

    static String line(CommandResult commandResult) {
        if (commandResult instanceof CommandResult.CheckInResult to) {
            return to.instance() + " is " + to.role() + " (" + to.reason() + ")"
                    + to.validity()
                            .epoch()
                            .map(leaseEpoch ->
                                    " " + leaseEpoch + " for " + to.validity().validMillis() + " ms")
                            .orElse("")
                    + ", next in " + to.next().millis() + " ms, handle "
                    + to.renewalHandle().number()
                    + (to.nonce() == 0 ? "" : ", nonce " + to.nonce())
                    + (to.extras().equals(CheckInExtras.NONE) ? "" : ", " + to.extras());
        }
        return commandResult.toString();
    }

    static String line(Change change) {
        return change.pool() + " " + change.kind() + " " + change.cause() + " "
                + change.from().orElse(null) + " > " + change.to().orElse(null) + " " + change.epoch();
    }
}
