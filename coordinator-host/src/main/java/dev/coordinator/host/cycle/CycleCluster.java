package dev.coordinator.host.cycle;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import java.util.List;
import java.util.Optional;

/** Calls to the cluster, with the token of a program. Each makes one attempt, blocks, and throws {@link CycleException}. */
interface CycleCluster {

    CheckInResponse checkIn(String token, CheckInRequest request);

    /** Returns empty if the pool doesn't exist. */
    Optional<Pool> pool(String token, String pool);

    /** Returns none if the pool doesn't exist. */
    List<Instance> instances(String token, String pool);

    /** Returns the only instance that the token may check in for. */
    CycleIdentity identify(String token);
}
