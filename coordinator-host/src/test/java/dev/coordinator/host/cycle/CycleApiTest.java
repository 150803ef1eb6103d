package dev.coordinator.host.cycle;

import static dev.coordinator.host.cycle.CycleHttp.errorOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Timestamp;
import dev.coordinator.common.net.UnixListenAddress;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests and responses on the socket of a sidecar, in front of a cluster that grants every check-in. */
final class CycleApiTest implements CycleCluster {

    private static final Duration TICK = Duration.ofMillis(50);
    private static final String BODY = "{\"electable\": true, \"priority\": 7}";

    @TempDir
    Path folder;

    private final ManualTime time = new ManualTime().skippingSleeps();
    private final List<CheckInRequest> checkIns = new CopyOnWriteArrayList<>();
    private final List<Instance> members = new CopyOnWriteArrayList<>();
    private volatile Optional<Pool> pool = Optional.empty();
    private volatile long validMillis = 540_000;
    private CycleServer server;
    private CycleHttp http;

    @BeforeEach
    void start() throws IOException {
        Path socket = folder.resolve("api.sock");
        CycleIdentity sidecar = new CycleIdentity("jobs", "b", "box");
        server = CycleServer.start(
                time,
                new UnixListenAddress(socket, PosixFilePermissions.fromString("rw-------")),
                new CycleApi(time, Optional.of(sidecar), this, message -> {}),
                message -> {});
        http = new CycleHttp(socket, "secret");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void bothRoutesCheckIn() throws IOException {
        for (String path : List.of("/v1/ha/election/checkin", "/v1/ha/checkin")) {
            JsonObject data = http.send("POST " + path, "\uFEFF{\"electable\":true,\"priority\":7.0,\"more\":[]}\r\n")
                    .getAsJsonObject("data");

            assertThat(data.get("primary_instance_id").getAsString()).isEqualTo("b");
            assertThat(Instant.parse(data.get("time").getAsString())).isEqualTo(ManualTime.START);
        }
        assertThat(checkIns).extracting(CheckInRequest::getPriority).containsExactly(7, 7);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                            | 400.invalid-syntax the body must be a JSON object
            [1]                                           | 400.invalid-syntax the body must be a JSON object
            {electable: true}                             | 400.invalid-syntax the body is not valid JSON
            {"electable": true, "priority": 1} x          | 400.invalid-syntax the body is not valid JSON
            {"priority": 1}                               | 422.missing-argument electable is required
            {"electable": true}                           | 422.missing-argument priority is required
            {"electable": "false", "priority": 1}         | 422.invalid-argument electable must be true or false, not "false"
            {"electable": null, "priority": 1}            | 422.invalid-argument electable must be true or false, not null
            {"electable": true, "priority": "1"}          | 422.invalid-argument priority must be a whole number
            {"electable": true, "priority": 1.5}          | 422.invalid-argument priority must be a whole number
            {"electable": true, "priority": 2147483648}   | 422.invalid-argument priority must be a whole number
            {"electable": true, "priority": 1e999999999}  | 422.invalid-argument priority must be a whole number
            """)
    void wrongBodyIsAnErrorAndChangesNothing(String body, String error) throws IOException {
        assertThat(errorOf(http.checkIn(body))).startsWith(error);
        assertThat(checkIns).isEmpty();
    }

    @Test
    void otherMistakesAreErrorsAndChangeNothing() throws IOException {
        CycleHttp anonymous = new CycleHttp(http.socket(), "");

        assertThat(errorOf(anonymous.checkIn(BODY))).startsWith("401.auth-invalid the header X-CYCLE-TOKEN");
        assertThat(errorOf(anonymous.get("/v1/container"))).startsWith("401.auth-invalid");
        assertThat(errorOf(http.get("/v1/ha/checkin"))).startsWith("404.uri");
        assertThat(errorOf(http.get("/v1/container?container-id=other"))).startsWith("404.container");
        assertThat(errorOf(http.get("/v1/%zz"))).startsWith("400.invalid-syntax");
        assertThat(errorOf(http.send("nonsense", ""))).startsWith("400.invalid-syntax");
        assertThat(errorOf(http.checkIn(" ".repeat(20_000) + BODY))).startsWith("422.max-exceeded");
        assertThat(checkIns).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @FullTier("needs Linux, which reports unread data on a socket")
    void leaseIsReleasedAfterADenialThatDirectlyFollowsANaming() throws IOException {
        validMillis = 10_000;

        http.checkIn(BODY);
        awaitEndOfConnection();
        http.checkIn("{\"electable\": false, \"priority\": 7}");
        awaitEndOfConnection();
        assertThat(isReleased()).isFalse();

        time.advance(Duration.ofMillis(validMillis / 10));
        await().until(() -> {
            time.advance(TICK);
            return isReleased();
        });
    }

    /** Until then, the connection has a timeout that is longer than the server's tick. */
    private void awaitEndOfConnection() {
        await().until(() -> time.timers().stream().allMatch(left -> left.compareTo(TICK) <= 0));
    }

    private boolean isReleased() {
        return checkIns.stream().anyMatch(request -> request.hasHoldingEpoch() && request.getHoldingEpoch() == 0);
    }

    @Test
    void everyPriorityFitsAndKeepsItsOrder() {
        List<Integer> mapped = IntStream.of(
                        Integer.MIN_VALUE,
                        Integer.MIN_VALUE + 1,
                        -5_000_000,
                        -1,
                        0,
                        900_000,
                        900_001,
                        1_000_000,
                        2_000_000,
                        2_000_000_000,
                        Integer.MAX_VALUE - 1,
                        Integer.MAX_VALUE)
                .mapToObj(priority -> new CycleReport("", true, priority).clusterPriority())
                .toList();

        assertThat(mapped).isSorted().doesNotHaveDuplicates().allMatch(priority -> Math.abs(priority) <= 1_000_000);
    }

    @Test
    void programFindsItsIdBeforeThePoolExists() throws IOException {
        assertThat(http.get("/v1/container/instances").get("data"))
                .hasToString("[{\"ha\":null,\"id\":\"b\",\"container_id\":\"jobs\",\"hostname\":\"box\","
                        + "\"last_checkin\":null,\"elected_primary\":null}]");
        assertThat(ha()).hasToString("{\"primary\":null,\"enable\":true}");
    }

    @Test
    void noOtherInstanceHasTheHostNameOfTheCaller() throws IOException {
        primaryIs("a");

        JsonArray list = http.get("/v1/container/instances").getAsJsonArray("data");

        assertThat(list)
                .extracting(each -> each.getAsJsonObject().get("hostname").getAsString() + " "
                        + each.getAsJsonObject().getAsJsonObject("ha").get("elected_primary"))
                .containsExactly("box null", "a@box \"1970-01-01T00:01:00Z\"");
    }

    @Test
    void containerNamesTheCallerOnlyAfterItsOwnCheckIn() throws IOException {
        primaryIs("b");
        assertThat(ha().get("primary").isJsonNull()).isTrue();

        http.checkIn(BODY);

        assertThat(ha().get("primary").toString())
                .startsWith("{\"instance_id\":\"b\",\"priority\":2000000000,\"elected\":\"1970-01-01T00:01:00Z\","
                        + "\"last_checkin\":\"2");
        assertThat(http.get("/v1/container").toString()).contains("{\"stale_primary_deadline\":\"600s\"}");
    }

    private JsonObject ha() throws IOException {
        return http.get("/v1/container").getAsJsonObject("data").getAsJsonObject("ha");
    }

    private void primaryIs(String id) {
        for (String member : List.of("a", "b")) {
            members.add(Instance.newBuilder()
                    .setInstanceId(member)
                    .putLabels(CycleInstance.HOSTNAME_LABEL, "box")
                    .putLabels(CycleInstance.PRIORITY_LABEL, "2000000000")
                    .build());
        }
        pool = Optional.of(Pool.newBuilder()
                .setName("jobs")
                .setSettings(PoolSettings.newBuilder().setLeaseTtlMs(600_000))
                .setPrimary(Primary.newBuilder()
                        .setInstanceId(id)
                        .setSince(Timestamp.newBuilder().setSeconds(60)))
                .build());
    }

    @Override
    public CheckInResponse checkIn(String token, CheckInRequest request) {
        checkIns.add(request);
        if (request.hasHoldingEpoch() && request.getHoldingEpoch() == 0) {
            return CheckInResponse.newBuilder()
                    .setRole(Role.ROLE_UNELECTABLE)
                    .setNextCheckInMs(60_000)
                    .build();
        }
        return CheckInResponse.newBuilder()
                .setRole(request.getElectable() ? Role.ROLE_PRIMARY : Role.ROLE_DRAINING)
                .setEpoch(1)
                .setLeaseValidMs(validMillis)
                .build();
    }

    @Override
    public Optional<Pool> pool(String token, String name) {
        return pool;
    }

    @Override
    public List<Instance> instances(String token, String name) {
        return members;
    }

    @Override
    public CycleIdentity identify(String token) {
        throw new AssertionError("a sidecar knows its instance");
    }
}
