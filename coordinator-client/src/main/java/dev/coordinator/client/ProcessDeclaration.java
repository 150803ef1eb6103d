package dev.coordinator.client;

import dev.coordinator.client.MembershipRequest.CheckInMessage;
import dev.coordinator.v1.CheckInResponse;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Declaration that the work of an incarnation ends with its process; see {@link Member#endsWithProcess(boolean)}. Adds
 * it to the check-ins that go to an agent, and warns once if no agent watches the process. Used on the event loop only.
 */
final class ProcessDeclaration {

    private final Optional<LinuxProcess> process;
    private final Consumer<String> warnings;
    /** Sequence number of the latest check-in with the declaration. */
    private long declaredInSeq;

    private boolean hasWarned;

    /** @param process empty if this system can't identify it */
    ProcessDeclaration(Optional<LinuxProcess> process, Consumer<String> warnings) {
        this.process = process;
        this.warnings = warnings;
    }

    /** Returns the request to send in place of this one. */
    MembershipRequest addTo(MembershipRequest request, boolean goesToUnixSocket) {
        if (!(request instanceof CheckInMessage checkIn)) {
            return request;
        }
        if (process.isEmpty()) {
            warn("this system has no /proc, by which an agent could identify the process");
            return request;
        }
        if (!goesToUnixSocket) {
            warn("the endpoint is not the socket of an agent, such as unix:/run/coordinator-agent/api.sock");
            return request;
        }
        declaredInSeq = checkIn.seq();
        return checkIn.endingWith(process.get());
    }

    void responseReceived(long seq, CheckInResponse response) {
        if (seq != declaredInSeq || response.getProcessWatch().getWatching()) {
            return;
        }
        warn(
                response.hasProcessWatch()
                        ? response.getProcessWatch().getProblem()
                        : "the socket doesn't belong to an agent that watches processes");
    }

    private void warn(String problem) {
        if (!hasWarned) {
            hasWarned = true;
            warnings.accept("no agent watches this process, so after a crash its lease has to run out: " + problem);
        }
    }
}
