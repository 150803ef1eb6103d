package dev.coordinator.gateway.http;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.JobRequests;
import dev.coordinator.v1.Role;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * What the latest responses have told their instances. A change between two check-ins ends no long poll, so the second one
 * must find it by comparison. The gap is short, so older responses are forgotten. Thread-safe.
 */
final class LatestNews {

    private static final int MAX_INSTANCES = 4096;

    private record News(Role role, long epochOfPrimary, JobRequests jobRequests) {

        /** The time for which runs are held counts down, so only its presence is news. */
        static News of(CheckInResponse response) {
            JobRequests requests = response.getJobRequests();
            return new News(
                    response.getRole(),
                    response.getPrimary().getEpoch(),
                    requests.getHoldForMs() == 0
                            ? requests
                            : requests.toBuilder().setHoldForMs(1).build());
        }
    }

    private final SequencedMap<List<String>, News> byPoolAndInstance = new LinkedHashMap<>();

    synchronized void sent(CheckInRequest checkIn, CheckInResponse response) {
        byPoolAndInstance.putLast(key(checkIn), News.of(response));
        if (byPoolAndInstance.size() > MAX_INSTANCES) {
            byPoolAndInstance.pollFirstEntry();
        }
    }

    /** Whether this response differs from the previous one to that instance. */
    boolean hasNews(CheckInRequest checkIn, CheckInResponse response) {
        return latest(checkIn).filter(known -> !known.equals(News.of(response))).isPresent();
    }

    /** Whether the instance is a standby of a pool without a primary, which may wait for this check-in. */
    boolean mayBeAwaited(CheckInRequest checkIn) {
        return latest(checkIn)
                .filter(known -> known.role() == Role.ROLE_STANDBY && known.epochOfPrimary() == 0)
                .isPresent();
    }

    private synchronized Optional<News> latest(CheckInRequest checkIn) {
        return Optional.ofNullable(byPoolAndInstance.get(key(checkIn)));
    }

    private static List<String> key(CheckInRequest checkIn) {
        return List.of(checkIn.getPool(), checkIn.getInstanceId());
    }
}
