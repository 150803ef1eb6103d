package dev.coordinator.client;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Log of outages that affect all memberships of a client. Logs one warning for each kind of failure until a check-in
 * succeeds. What ends within one round through the endpoints, such as the restart of one node, isn't logged. Used on
 * the event loop only.
 */
final class OutageLog {

    /** More responses in a row that a check-in can't be served than a change of the leader causes. */
    private static final int MAX_POSTPONED = 5;

    private static final BackgroundLog LOG = new BackgroundLog(OutageLog.class);

    private final List<Endpoint> endpoints;
    private final Map<Endpoint, String> unresponsive = new LinkedHashMap<>();
    private final Set<String> logged = new HashSet<>();
    private int postponed;

    OutageLog(List<Endpoint> endpoints) {
        this.endpoints = endpoints;
    }

    void noResponse(Endpoint endpoint, String reason) {
        unresponsive.put(endpoint, reason);
        if (unresponsive.size() == endpoints.size() && logged.addAll(withoutNumbers(unresponsive))) {
            LOG.log(
                    Level.WARNING,
                    "no coordinator responds, so no instance of this client can become or stay primary: {0}. Check"
                            + " that the nodes are running, their addresses (the default gRPC port is {1}), and whether"
                            + " they use TLS",
                    unresponsive.entrySet().stream()
                            .map(each -> each.getKey() + ": " + each.getValue())
                            .collect(Collectors.joining("; ")),
                    Integer.toString(Endpoint.DEFAULT_PORT));
        }
    }

    /** A coordinator can't serve a check-in at the moment. */
    void checkInPostponed(Endpoint endpoint, String reason) {
        if (++postponed >= MAX_POSTPONED && logged.add(withoutNumbers(reason))) {
            LOG.log(
                    Level.WARNING,
                    "check-ins are not served, so no instance of this client can become or stay primary: {0}: {1}."
                            + " Run `coordctl doctor` to find the cause",
                    endpoint,
                    reason);
        }
    }

    /** A coordinator responded, even if with an error. */
    void responseReceived() {
        unresponsive.clear();
    }

    void checkInSucceeded(Endpoint endpoint) {
        postponed = 0;
        if (!logged.isEmpty()) {
            logged.clear();
            LOG.log(Level.INFO, "check-ins succeed again, served by coordinator={0}", endpoint);
        }
    }

    private static Set<String> withoutNumbers(Map<Endpoint, String> reasons) {
        return reasons.entrySet().stream()
                .map(each -> each.getKey() + withoutNumbers(each.getValue()))
                .collect(Collectors.toSet());
    }

    /** Removes the numbers of a message: another time or size doesn't make it another kind of failure. */
    static String withoutNumbers(String reason) {
        return reason.replaceAll("[0-9]+", "0");
    }
}
