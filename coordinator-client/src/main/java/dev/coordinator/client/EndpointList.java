package dev.coordinator.client;

import dev.coordinator.client.internal.Secrets;
import java.util.LinkedHashSet;
import java.util.List;

/** Rules for the endpoints of one cluster. */
final class EndpointList {

    private static final int MAX_ENDPOINTS = 64;

    private EndpointList() {}

    /** Returns the endpoints without duplicates. */
    static List<Endpoint> validate(List<? extends Endpoint> endpoints) {
        List<Endpoint> distinct = List.copyOf(new LinkedHashSet<>(endpoints));
        if (distinct.isEmpty() || distinct.size() > MAX_ENDPOINTS) {
            throw new IllegalArgumentException("expected 1 to " + MAX_ENDPOINTS + " endpoints, got " + distinct.size());
        }
        return distinct;
    }

    /** Refuses a token or key, which messages about an endpoint would quote. */
    static void refuseSecrets(String text) {
        if (Secrets.areIn(text)) {
            throw new IllegalArgumentException("a token or key was given in place of an endpoint");
        }
    }
}
