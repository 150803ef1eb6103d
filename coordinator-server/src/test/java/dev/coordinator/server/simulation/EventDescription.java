package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;

/** Formatter of commands, results and changes as sentences. */
final class EventDescription {

    private EventDescription() {}

    /** The pool that a command is about, or an empty name. */
    static String pool(Command command, StateSnapshot state) {
        if (command instanceof Command.CheckIn in) {
            return in.pool().value();
        }
        if (command instanceof Command.Leave leave) {
            return leave.pool().value();
        }
        if (command instanceof Command.SetPoolSettings set) {
            return set.pool().value();
        }
        if (command instanceof Command.Operate operate) {
            return operate.pool().value();
        }
        if (command instanceof Command.Renewal renewal) {
            for (PoolSnapshot pool : state.pools()) {
                for (InstanceSnapshot instance : pool.instances()) {
                    if (instance.renewalHandle().equals(renewal.renewalHandle())) {
                        return pool.name().value();
                    }
                }
            }
        }
        return "";
    }

    static String line(Command command, StateSnapshot state) {
        if (command instanceof Command.CheckIn in) {
            return in.instance() + " (incarnation " + in.incarnation() + ") checks in, seq " + in.seq()
                    + (in.attributes().electable() ? "" : ", unelectable")
                    + epochClause(in.reportedEpoch())
                    + (in.release() ? ", releases" : "")
                    + (in.nonce() == 0 ? "" : ", echoes nonce " + in.nonce())
                    + (in.supersedes().isEmpty() ? "" : ", supersedes " + in.supersedes());
        }
        if (command instanceof Command.Renewal renewal) {
            return sender(renewal, state) + " renews, seq " + renewal.seq() + epochClause(renewal.reportedEpoch());
        }
        if (command instanceof Command.Leave leave) {
            return leave.instance() + " (incarnation " + leave.incarnation() + ") leaves, seq " + leave.seq();
        }
        if (command instanceof Command.Operate operate) {
            return "an operator asks: " + operate.operation();
        }
        return command instanceof Command.Barrier ? "a client reads" : "an operator asks: " + command;
    }

    private static String sender(Command.Renewal renewal, StateSnapshot state) {
        for (PoolSnapshot pool : state.pools()) {
            for (InstanceSnapshot instance : pool.instances()) {
                if (instance.renewalHandle().equals(renewal.renewalHandle())) {
                    return instance.id() + " (incarnation " + instance.incarnation() + ")";
                }
            }
        }
        return "the owner of handle " + renewal.renewalHandle().number();
    }

    private static String epochClause(ReportedEpoch reportedEpoch) {
        if (reportedEpoch instanceof ReportedEpoch.Claimed claimed) {
            return ", holds epoch " + claimed.number();
        }
        return reportedEpoch instanceof ReportedEpoch.None ? ", holds nothing" : "";
    }

    static String line(CommandResult commandResult) {
        if (commandResult instanceof CommandResult.CheckInResult to) {
            return to.instance() + " is " + to.role() + " (" + to.reason() + ")"
                    + to.validity()
                            .epoch()
                            .map(leaseEpoch -> " by epoch " + leaseEpoch + " for "
                                    + to.validity().validMillis() + " ms")
                            .orElse("")
                    + ", next check-in in " + to.next().millis() + " ms";
        }
        return commandResult.toString();
    }

    static String line(Change change) {
        return "! " + change.kind() + (change.epoch() == 0 ? "" : " epoch " + change.epoch()) + ", cause "
                + change.cause() + ", from "
                + change.from().map(InstanceId::value).orElse("none") + " to "
                + change.to().map(InstanceId::value).orElse("none");
    }
}
