package dev.coordinator.server.replication;

import com.google.common.primitives.ImmutableLongArray;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.CommandQueue.PendingCommand;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.codec.DecodingException;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Handler of messages from other nodes: forwarded commands and keys if this node is the leader, and the changes that
 * the leader has just applied.
 *
 * <p>A forwarded batch gets its response when all of its commands have a result. A response that is too long for one
 * message is fetched in parts.
 */
final class PeerMessageHandler {

    private static final byte[] EMPTY_RESPONSE = {};

    /**
     * Responses with up to this many results are encoded on the apply thread, which saves a thread switch. Longer ones
     * would delay the log.
     */
    static final int MAX_RESULTS_ENCODED_INLINE = 64;

    /** Approximate length of a part. */
    private static final int PART_BYTES = 2 << 20;

    /** There are few other nodes, and each forwards one batch at a time. */
    private static final int MAX_PARTIAL_RESPONSES = 16;

    private final CommandPipeline commandPipeline;
    private final Executor encoder;

    /** Responses that were sent in part, by continuation, oldest first. */
    private final SequencedMap<Long, PartialResponse> partialResponses = new LinkedHashMap<>();

    /** @param encoder encodes long responses; never runs tasks on the calling thread */
    PeerMessageHandler(CommandPipeline commandPipeline, Executor encoder) {
        this.commandPipeline = commandPipeline;
        this.encoder = encoder;
    }

    private record PartialResponse(ForwardResponse.Completed completed, long sinceNanos) {}

    /** @param listener receives the changes that the leader announces */
    void handle(byte[] request, PeerTransport.PeerResponder response, ChangeListener listener) {
        PeerMessage message;
        try {
            message = PeerMessageCodec.decode(request);
        } catch (DecodingException e) {
            // From a later release, or damaged. It is rejected before it can reach the log, so nothing was appended.
            response.send(ForwardResponseCodec.encode(new ForwardResponse.Overloaded()));
            return;
        }
        switch (message) {
            case PeerMessage.Forward forward -> appendForwarded(forward, response);
            case PeerMessage.Fetch fetch -> sendNextPart(fetch, response);
            case PeerMessage.Announcement announcement -> {
                commandPipeline.announced(announcement.changes());
                listener.announced(announcement.logIndex(), announcement.changes());
                response.send(EMPTY_RESPONSE);
            }
            case PeerMessage.ProposeKey proposeKey -> {
                commandPipeline.proposeKeyUpdate(new KeyUpdate.Proposed(proposeKey.key()), UpdateCallback.IGNORED);
                response.send(EMPTY_RESPONSE);
            }
        }
    }

    private void appendForwarded(PeerMessage.Forward forward, PeerTransport.PeerResponder response) {
        List<Command> commands = forward.commands();
        if (commands.isEmpty()) {
            response.send(ForwardResponseCodec.encode(new ForwardResponse.Completed(0, List.of())));
            return;
        }
        ResultCollector resultCollector = new ResultCollector(commands.size(), response);
        List<PendingCommand> pending = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            pending.add(PendingCommand.of(QuotaKey.FORWARDED, commands.get(i), resultCollector.callback(i)));
        }
        switch (commandPipeline.acceptForwarded(pending, forward.urgent())) {
            case ACCEPTED -> {}
            case NOT_LEADING -> response.send(ForwardResponseCodec.encode(new ForwardResponse.NotLeading()));
            case OVERLOADED -> response.send(ForwardResponseCodec.encode(new ForwardResponse.Overloaded()));
        }
    }

    private void sendNextPart(PeerMessage.Fetch fetch, PeerTransport.PeerResponder response) {
        PartialResponse rest;
        synchronized (partialResponses) {
            rest = partialResponses.remove(fetch.continuation());
        }
        if (rest != null && fetch.received() < rest.completed().commandResults().size()) {
            sendPart(rest.completed(), fetch.received(), fetch.continuation(), response);
        } else {
            response.send(ForwardResponseCodec.encode(new ForwardResponse.Unknown()));
        }
    }

    private void sendPart(
            ForwardResponse.Completed completed, int from, long continuation, PeerTransport.PeerResponder response) {
        ForwardResponseCodec.EncodedPart part =
                ForwardResponseCodec.encodePart(completed, from, continuation, PART_BYTES);
        if (!part.isLast()) {
            synchronized (partialResponses) {
                if (partialResponses.size() >= MAX_PARTIAL_RESPONSES) {
                    partialResponses.pollFirstEntry();
                }
                partialResponses.put(continuation, new PartialResponse(completed, commandPipeline.monotonicNanos()));
            }
        }
        response.send(part.bytes());
    }

    /** Drops responses whose next part has not been requested in time. */
    void expirePartialResponses(long nowNanos) {
        synchronized (partialResponses) {
            partialResponses
                    .values()
                    .removeIf(rest -> nowNanos - rest.sinceNanos() > CommandPipeline.FORWARD_TIMEOUT.toNanos());
        }
    }

    /** Collects the results of one forwarded batch, which may be spread over several log entries. */
    private final class ResultCollector {

        private final PeerTransport.PeerResponder response;

        private final List<CommandResult> commandResults;
        private final long[] logIndexes;
        private int remaining;
        private int notAppended;
        private boolean unknown;
        private boolean overloaded;

        ResultCollector(int size, PeerTransport.PeerResponder response) {
            this.response = response;
            this.commandResults = new ArrayList<>(Collections.nCopies(size, CommandResult.BARRIER_PASSED));
            this.logIndexes = new long[size];
            this.remaining = size;
        }

        CommandCallback callback(int position) {
            return new CommandCallback() {
                @Override
                public void completed(long index, CommandResult commandResult) {
                    ResultCollector.this.completed(position, index, commandResult);
                }

                @Override
                public void failed(CommandFailure commandFailure) {
                    ResultCollector.this.failed(commandFailure);
                }
            };
        }

        private synchronized void completed(int position, long index, CommandResult commandResult) {
            commandResults.set(position, commandResult);
            logIndexes[position] = index;
            countDown();
        }

        private synchronized void failed(CommandFailure commandFailure) {
            if (commandFailure.isRetrySafe()) {
                notAppended++;
                overloaded |= commandFailure == CommandFailure.OVERLOADED;
            } else {
                unknown = true;
            }
            countDown();
        }

        /** If only some commands of the batch have a result, the whole batch counts as unknown. */
        private void countDown() {
            remaining--;
            if (remaining > 0) {
                return;
            }
            if (unknown || (notAppended > 0 && notAppended < commandResults.size())) {
                response.send(ForwardResponseCodec.encode(new ForwardResponse.Unknown()));
            } else if (overloaded) {
                response.send(ForwardResponseCodec.encode(new ForwardResponse.Overloaded()));
            } else if (notAppended > 0) {
                response.send(ForwardResponseCodec.encode(new ForwardResponse.NotLeading()));
            } else if (commandResults.size() > MAX_RESULTS_ENCODED_INLINE) {
                encoder.execute(this::sendResults);
            } else {
                sendResults();
            }
        }

        private void sendResults() {
            ForwardResponse.Completed all =
                    new ForwardResponse.Completed(ImmutableLongArray.copyOf(logIndexes), commandResults, 0);
            sendPart(all, 0, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE), response);
        }
    }
}
