package dev.coordinator.server.api.text;

import dev.coordinator.v1.StatusResponseOrBuilder;
import java.util.Optional;

/** Remedies for a node that was installed from a file of {@code coordctl setup}. Each is empty for any other node. */
final class SetupRemedies {

    private SetupRemedies() {}

    /** An expired certificate admits no connection, so only {@code install} can replace it. */
    static Optional<String> renewal(StatusResponseOrBuilder status, long notAfterMillis) {
        return ifInstalled(
                status,
                notAfterMillis > status.getWallTimeMs()
                        ? "coordctl setup DIR --renew --push"
                        : "coordctl setup DIR --renew, and on the node's machine: sudo coordinator-server install "
                                + status.getNodeId() + ".node");
    }

    static Optional<String> caReplacement(StatusResponseOrBuilder status) {
        return ifInstalled(status, "coordctl setup DIR --replace-ca prepare --push, and the steps that it prints");
    }

    static Optional<String> readdress(StatusResponseOrBuilder status) {
        return ifInstalled(
                status,
                "record the new addresses with coordctl setup DIR --move NODE=HOST, stop each node, and run on it:"
                        + " sudo coordinator-server install NODE.node --readdress");
    }

    private static Optional<String> ifInstalled(StatusResponseOrBuilder status, String remedy) {
        return status.getAccess().getSetupRevision() > 0 ? Optional.of(remedy) : Optional.empty();
    }
}
