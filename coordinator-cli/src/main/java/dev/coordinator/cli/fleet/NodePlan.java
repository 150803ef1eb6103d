package dev.coordinator.cli.fleet;

import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewDrainResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The plan that a node has made, read from all its pages. */
final class NodePlan {

    private final Function<PreviewDrainRequest, PreviewDrainResponse> node;
    private final Map<String, DrainStep> steps = new HashMap<>();
    private final Map<String, String> notes = new HashMap<>();
    private String drainedLabels = "";

    private NodePlan(Function<PreviewDrainRequest, PreviewDrainResponse> node) {
        this.node = node;
    }

    static NodePlan read(Function<PreviewDrainRequest, PreviewDrainResponse> node, PreviewDrainRequest request) {
        NodePlan plan = new NodePlan(node);
        PreviewDrainResponse page = plan.add(request);
        String token = "";
        // Tokens are names of pools, in ascending order.
        while (page.getNextPageToken().compareTo(token) > 0) {
            token = page.getNextPageToken();
            page = plan.add(request.toBuilder().setPageToken(token).build());
        }
        plan.drainedLabels = page.getDrainedLabels();
        return plan;
    }

    private PreviewDrainResponse add(PreviewDrainRequest request) {
        PreviewDrainResponse page = node.apply(request);
        page.getStepsList().forEach(step -> steps.put(step.getPool(), step));
        page.getNotesList().forEach(note -> notes.put(note.getPool(), note.getText()));
        return page;
    }

    /** The next step of a pool; empty if it needs none. */
    Optional<DrainStep> step(String pool) {
        return Optional.ofNullable(steps.get(pool));
    }

    Optional<String> note(String pool) {
        return Optional.ofNullable(notes.get(pool));
    }

    /** Labels whose drain has cordoned an instance, in the form that a request for one pool needs. */
    String drainedLabels() {
        return drainedLabels;
    }
}
