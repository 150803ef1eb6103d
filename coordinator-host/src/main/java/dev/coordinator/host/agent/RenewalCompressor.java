package dev.coordinator.host.agent;

import com.google.rpc.Code;
import dev.coordinator.host.agent.SharedSession.PendingRequest;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.Renewal;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compressor for check-ins: replaces a repeated one with a short renewal once the cluster has assigned a handle. Its
 * memory is limited; only the size of messages depends on it. Confined to the agent's event loop.
 */
final class RenewalCompressor {

    private static final int MAX_KNOWN = 10_000;

    /** The last full check-in of an instance, and the handle that its response assigned; 0: none. */
    private static final class FullCheckIn {

        private final CheckInRequest request;
        private long handle;

        private long jobReportRevision;

        FullCheckIn(CheckInRequest request) {
            this.request = request;
        }
    }

    private final SharedSession session;
    private final SequencedMap<InstanceRef, FullCheckIn> byInstanceRef = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Long, InstanceRef> byHandle = new HashMap<>();

    RenewalCompressor(SharedSession session) {
        this.session = session;
    }

    /** The instance of a handle, if it was assigned through this agent. */
    Optional<InstanceRef> instanceFor(long handle) {
        return Optional.ofNullable(byHandle.get(handle));
    }

    /**
     * Sends a check-in, as a renewal if possible.
     *
     * @param timeoutMillis how long the caller waits for the response; 0: unknown
     */
    PendingRequest send(CheckInRequest request, int timeoutMillis, Consumer<SessionResponse> onResponse) {
        FullCheckIn known = byInstanceRef.get(InstanceRef.of(request));
        if (known == null
                || known.handle == 0
                || needsFullCheckIn(request)
                || !withoutPerRequestFields(request).equals(known.request)) {
            return sendFull(request, timeoutMillis, onResponse);
        }
        return sendRenewal(request, known, timeoutMillis, onResponse);
    }

    PendingRequest sendFull(CheckInRequest request, int timeoutMillis, Consumer<SessionResponse> onResponse) {
        FullCheckIn full = new FullCheckIn(withoutPerRequestFields(request));
        remember(InstanceRef.of(request), full);
        return submit(new PendingRequest(
                SessionRequest.newBuilder()
                        .setCheckIn(request)
                        .setTimeoutMs(timeoutMillis)
                        .build(),
                response -> {
                    recordHandle(InstanceRef.of(request), full, response);
                    onResponse.accept(response);
                }));
    }

    /** Sends a renewal. If its handle is unknown, it was not applied, and the full check-in is sent. */
    private PendingRequest sendRenewal(
            CheckInRequest request, FullCheckIn known, int timeoutMillis, Consumer<SessionResponse> onResponse) {
        Renewal.Builder renewal = Renewal.newBuilder()
                .setHandle(known.handle)
                .setSeq(request.getSeq())
                .setFencingAudience(request.getFencingAudience());
        if (request.hasHoldingEpoch()) {
            renewal.setHoldingEpoch(request.getHoldingEpoch());
        }
        return submit(new PendingRequest(
                SessionRequest.newBuilder()
                        .setRenewal(renewal)
                        .setTimeoutMs(timeoutMillis)
                        .build(),
                response -> {
                    if (response.getError().getCode() == Code.NOT_FOUND_VALUE) {
                        sendFull(request, timeoutMillis, onResponse);
                    } else {
                        onResponse.accept(withReportRevision(response, known.jobReportRevision));
                    }
                }));
    }

    /** The client has sent a complete check-in, and would repeat its jobs if the response didn't confirm them. */
    private static SessionResponse withReportRevision(SessionResponse response, long revision) {
        if (revision == 0 || !response.hasCheckIn()) {
            return response;
        }
        return response.toBuilder()
                .setCheckIn(response.getCheckIn().toBuilder().setJobReportRevision(revision))
                .build();
    }

    private PendingRequest submit(PendingRequest pending) {
        session.send(pending);
        return pending;
    }

    private void recordHandle(InstanceRef ref, FullCheckIn full, SessionResponse response) {
        long handle = response.getCheckIn().getHandle();
        if (handle != 0 && byInstanceRef.get(ref) == full) {
            full.handle = handle;
            full.jobReportRevision = response.getCheckIn().getJobReportRevision();
            byHandle.put(handle, ref);
        }
    }

    private void remember(InstanceRef ref, FullCheckIn full) {
        forget(byInstanceRef.put(ref, full));
        if (byInstanceRef.size() > MAX_KNOWN) {
            forget(byInstanceRef.pollFirstEntry().getValue());
        }
    }

    private void forget(@Nullable FullCheckIn full) {
        if (full != null) {
            byHandle.remove(full.handle);
        }
    }

    /** Whether the check-in has fields that a renewal lacks. A client without an incarnation gets no handle. */
    private static boolean needsFullCheckIn(CheckInRequest request) {
        return request.getRelease()
                || request.hasCheckpointWrite()
                || request.hasPlanJobs()
                || request.getNonce() != 0
                || request.getSupersedesCount() != 0;
    }

    /** Removes the fields that differ in each check-in. */
    private static CheckInRequest withoutPerRequestFields(CheckInRequest request) {
        return request.toBuilder()
                .clearSeq()
                .clearHoldingEpoch()
                .clearNonce()
                .clearSupersedes()
                .clearRelease()
                .clearCheckpointWrite()
                .clearPlanJobs()
                .clearFencingAudience()
                .build();
    }

    /** Names of an instance and its pool, as a key. */
    record InstanceRef(String pool, String instance) {

        static final InstanceRef NONE = new InstanceRef("", "");

        static InstanceRef of(CheckInRequest request) {
            return new InstanceRef(request.getPool(), request.getInstanceId());
        }
    }
}
