package dev.coordinator.server.node.setup;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Values;
import dev.coordinator.common.text.NodeFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What {@code install} has changed, or would change in a dry run.
 *
 * @param callers how the callers change, for people
 * @param starts whether the node is started or restarted
 */
record InstallReport(NodeFile file, boolean isDryRun, List<Path> written, List<String> callers, boolean starts) {

    private boolean hasChanged() {
        return starts || !written.isEmpty();
    }

    String json() throws InvalidProtocolBufferException {
        return JsonFormat.printer()
                .print(Struct.newBuilder()
                        .putFields("node", Values.of(file.node()))
                        .putFields("revision", Values.of(Integer.toString(file.revision())))
                        .putFields("changed", Values.of(hasChanged()))
                        .putFields("dryRun", Values.of(isDryRun))
                        .putFields("written", texts(written))
                        .putFields("changes", texts(callers))
                        .putFields("started", Values.of(starts)));
    }

    private static Value texts(List<?> items) {
        return Values.of(items.stream().map(item -> Values.of(item.toString())).toList());
    }

    List<String> linesOfDryRun() {
        List<String> lines = new ArrayList<>();
        written.forEach(path -> lines.add("Would write " + path));
        if (!callers.isEmpty()) {
            lines.add("Would change callers: " + String.join(", ", callers) + ".");
        }
        if (starts) {
            lines.add("Would start the node, or restart it.");
        }
        lines.add(hasChanged() ? "Dry run: nothing was changed." : "Node " + file.node() + " is up to date.");
        return lines;
    }
}
