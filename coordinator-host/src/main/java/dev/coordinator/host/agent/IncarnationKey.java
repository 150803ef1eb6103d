package dev.coordinator.host.agent;

import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaveRequest;
import java.util.regex.Pattern;

/** One incarnation of an instance, as a key. */
record IncarnationKey(String pool, String instance, long incarnation) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:/-]{1,253}");

    static IncarnationKey of(CheckInRequest request) {
        return new IncarnationKey(request.getPool(), request.getInstanceId(), request.getIncarnation());
    }

    static IncarnationKey of(LeaveRequest request) {
        return new IncarnationKey(request.getPool(), request.getInstanceId(), request.getIncarnation());
    }

    /** Whether the names are safe to store and to log. The cluster rejects all others. */
    boolean hasPlainNames() {
        return NAME.matcher(pool).matches() && NAME.matcher(instance).matches();
    }

    @Override
    public String toString() {
        return "instance " + instance + " of pool " + pool;
    }
}
