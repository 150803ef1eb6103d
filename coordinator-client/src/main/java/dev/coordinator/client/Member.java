package dev.coordinator.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.coordinator.client.internal.DefaultInstanceId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Description of an instance that joins a pool: the name of the pool, the id of the instance, and options.
 *
 * <pre>{@code
 * Member member = Member.of("billing", "billing-1")
 *         .address("10.0.0.7:8080")
 *         .priority(10)
 *         .label("zone", "a");
 * }</pre>
 *
 * <p>Immutable: each method returns a changed copy.
 *
 * @param pool name of the pool, whose instances share one primary: 1 to 253 characters of {@code [A-Za-z0-9._:/-]}, no
 *     slash at either end
 * @param instanceId id of the instance, which stays the same after a restart: 1 to 128 of the same characters
 * @param address where the application can be reached; shown to others and not interpreted; at most 256 characters
 * @param priority instances with a higher priority are preferred as primary; -1000000 to 1000000
 * @param labels at most 16; keys of 1 to 63 characters of {@code [A-Za-z0-9._/-]}, values of at most 256 characters
 * @param leaseTtl the TTL that the application asks for, from 1 s to 3 h, or zero to ask for none. An operator's
 *     settings take precedence
 * @param spread whether each pool prefers a different instance, so that one host doesn't get all primaries; see
 *     {@link #effectivePriority()}. The priority must then be from -999 to 999
 * @param endsWithProcess whether the agent may end the lease when this process has exited; see {@link
 *     #endsWithProcess(boolean)}
 * @param stateDirectory where the client records the processes of this instance; see {@link #stateDirectory(Path)}
 */
public record Member(
        String pool,
        String instanceId,
        String address,
        int priority,
        Map<String, String> labels,
        Duration leaseTtl,
        boolean spread,
        boolean endsWithProcess,
        Optional<Path> stateDirectory) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:-]([A-Za-z0-9._:/-]*[A-Za-z0-9._:-])?");
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9._/-]{1,63}");
    private static final int MAX_TEXT = 256;
    private static final int SPREAD_RANGE = 1000;

    public Member {
        checkName("pool", pool, 253);
        checkName("instanceId", instanceId, 128);
        check(address.length() <= MAX_TEXT, "address", "at most 256 characters", address);
        check(Math.abs((long) priority) <= 1_000_000, "priority", "from -1000000 to 1000000", priority);
        check(!spread || Math.abs(priority) < SPREAD_RANGE, "priority", "from -999 to 999 with spread", priority);
        boolean isLease =
                leaseTtl.compareTo(Duration.ofSeconds(1)) >= 0 && leaseTtl.compareTo(Duration.ofHours(3)) <= 0;
        check(isLease || leaseTtl.isZero(), "leaseTtl", "from 1 s to 3 h", leaseTtl);
        check(labels.size() <= 16, "labels", "at most 16", labels.size());
        labels.forEach((key, value) -> {
            check(LABEL.matcher(key).matches(), "label", "named by 1 to 63 of [A-Za-z0-9._/-]", key);
            check(value.length() <= MAX_TEXT, "label " + key, "at most 256 characters", value);
        });
        stateDirectory.ifPresent(path -> check(!path.toString().isEmpty(), "stateDirectory", "a path", path));
        if (stateDirectory.isPresent() && DefaultInstanceId.matches(instanceId)) {
            throw new IllegalArgumentException(
                    "a state directory needs an instance id that stays the same after a restart: use Member.of(pool, id)");
        }
        labels = Collections.unmodifiableMap(new TreeMap<>(labels));
    }

    /** Creates a member without {@code endsWithProcess} and without a state directory. */
    public Member(
            String pool,
            String instanceId,
            String address,
            int priority,
            Map<String, String> labels,
            Duration leaseTtl,
            boolean spread) {
        this(pool, instanceId, address, priority, labels, leaseTtl, spread, false, Optional.empty());
    }

    /** Creates a member that asks for no TTL and doesn't use {@code spread}. */
    public Member(String pool, String instanceId, String address, int priority, Map<String, String> labels) {
        this(pool, instanceId, address, priority, labels, Duration.ZERO, false);
    }

    /**
     * Returns a member with these two names, no address, priority 0 and no labels.
     *
     * @throws IllegalArgumentException if a name is invalid; the message says which and why
     */
    public static Member of(String pool, String instanceId) {
        return new Member(pool, instanceId, "", 0, Map.of());
    }

    /**
     * Returns a member with a new id: the host name, two hyphens and six random hex digits. A {@linkplain
     * #stateDirectory(Path) state directory} needs an id of your own.
     *
     * @throws IllegalArgumentException if the name of the pool is invalid
     */
    public static Member of(String pool) {
        return of(pool, DefaultInstanceId.draw(DefaultInstanceId.placeOf(DefaultInstanceId.hostName(), "")));
    }

    /** Returns a copy with another address. */
    public Member address(String newAddress) {
        return new Member(
                pool, instanceId, newAddress, priority, labels, leaseTtl, spread, endsWithProcess, stateDirectory);
    }

    /** Returns a copy with another priority. */
    public Member priority(int newPriority) {
        return new Member(
                pool, instanceId, address, newPriority, labels, leaseTtl, spread, endsWithProcess, stateDirectory);
    }

    /** Returns a copy with these labels and no others. */
    public Member labels(Map<String, String> newLabels) {
        return new Member(
                pool, instanceId, address, priority, newLabels, leaseTtl, spread, endsWithProcess, stateDirectory);
    }

    /** Returns a copy with one more label, or with another value of a label. */
    public Member label(String key, String value) {
        Map<String, String> more = new TreeMap<>(labels);
        more.put(key, value);
        return labels(more);
    }

    /**
     * Returns a copy that asks for this lease TTL, from 1 s to 3 h. An operator's settings for the pool take
     * precedence.
     */
    public Member leaseTtl(Duration newLeaseTtl) {
        return new Member(
                pool, instanceId, address, priority, labels, newLeaseTtl, spread, endsWithProcess, stateDirectory);
    }

    /**
     * Returns a copy with spread turned on or off. With spread, each pool prefers a different instance, so that one
     * host doesn't get all primaries. Use it in all instances of a pool, with a priority from -999 to 999.
     */
    public Member spread(boolean newSpread) {
        return new Member(
                pool, instanceId, address, priority, labels, leaseTtl, newSpread, endsWithProcess, stateDirectory);
    }

    /**
     * Returns a copy that declares whether the work ends with this process. If it does, the agent on its host ends the
     * lease when the kernel confirms that the process has exited, and the next primary follows at once.
     *
     * <p><b>Don't declare it if child processes do the work</b>, because they can outlive this process. A write of the
     * dead process can also still be on its way, so protect resources with the fencing token.
     *
     * <p>The client must be connected to the agent's socket, such as {@code unix:/run/coordinator-agent/api.sock}. If
     * no agent watches the process, the client logs one warning, and after a crash the lease expires as usual.
     */
    public Member endsWithProcess(boolean ends) {
        return new Member(pool, instanceId, address, priority, labels, leaseTtl, spread, ends, stateDirectory);
    }

    /**
     * Returns a copy that records this process in a state directory. After a crash, the restarted process then ends the
     * lease of its dead predecessor, instead of waiting until that lease expires.
     *
     * <p><b>Don't use it if child processes do the work</b>, because they can outlive this process.
     *
     * <p>{@link Coordinator#join} creates the directory and locks the files of this instance in it. The lock ends with
     * the process, or when the membership is closed and its work has stopped. Until then, another process with the same
     * instance id and directory can't join.
     *
     * <p>This needs Linux and a local file system. Without them, after a reboot, and with a directory that is copied,
     * damaged or not writable, the client can't be sure that its predecessor is dead. It then logs a warning, joins, and
     * waits for the old lease to expire.
     */
    public Member stateDirectory(Path directory) {
        return new Member(
                pool, instanceId, address, priority, labels, leaseTtl, spread, endsWithProcess, Optional.of(directory));
    }

    /** Returns the same instance as a member of another pool. */
    public Member inPool(String otherPool) {
        return new Member(
                otherPool, instanceId, address, priority, labels, leaseTtl, spread, endsWithProcess, stateDirectory);
    }

    /**
     * Returns the priority that the cluster receives. With {@code spread}, that is
     * {@code 1000 * priority - hash % 1000}. The hash is the first four bytes of the SHA-256 of pool, a space and
     * instance id, as an unsigned big-endian number. So each pool prefers another instance, and a higher priority still
     * wins.
     */
    public int effectivePriority() {
        if (!spread) {
            return priority;
        }
        byte[] hash =
                Hashing.sha256().hashString(pool + " " + instanceId, UTF_8).asBytes();
        return priority * SPREAD_RANGE
                - Integer.remainderUnsigned(ByteBuffer.wrap(hash).getInt(), SPREAD_RANGE);
    }

    boolean isSameInstanceAs(Member other) {
        return pool.equals(other.pool) && instanceId.equals(other.instanceId);
    }

    private static void checkName(String field, String value, int limit) {
        boolean allowed = value.length() <= limit && NAME.matcher(value).matches();
        check(allowed, field, "1 to " + limit + " of [A-Za-z0-9._:/-] without a slash at either end", value);
    }

    private static void check(boolean allowed, String field, String rule, Object value) {
        if (!allowed) {
            throw new IllegalArgumentException(field + " must be " + rule + ", was '" + value + "'");
        }
    }
}
