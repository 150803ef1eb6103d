package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.membership.RulesFloor;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.runtime.CoordinatorNode;
import dev.coordinator.server.node.runtime.ProcessFailStop;
import dev.coordinator.server.webhook.Receiver;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.PastRelease;
import dev.coordinator.testing.Timeouts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What each earlier release stored and said: the present release must read it and say the same. */
final class FirstFormatIT {

    private static final String FIXTURES = "/formats/";

    private static final Duration PATIENCE = Timeouts.PATIENCE;

    @TempDir
    Path folder;

    private final List<Integer> ports = FreePorts.draw(3);
    private final HttpClient client = HttpClient.newHttpClient();

    private void unpack(int release) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(fixture(release + "/files.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectory(file);
                } else {
                    Files.copy(zip, file);
                    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("dev.coordinator.testing.PastRelease#rulesVersions")
    void aNodeContinuesFromTheDataFolder(int release) throws Exception {
        unpack(release);
        try (Receiver pager = Receiver.answering(200)) {
            Path configuration = configuration("first-format", "data", pager.url());
            try (CoordinatorNode node = start(configuration)) {
                assertThat(node.httpPort()).hasValue(ports.get(2));
                assertResponses(release + "/started.json");
                await().atMost(PATIENCE).until(() -> grants(pager).equals(undeliveredGrants(release)));
                assertThat(get("/metrics").body().lines()).containsAll(lines(release + "/metrics.txt"));
                assertThat(writeCheckpoint()).doesNotContain("\"mayBeOld\":true");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("dev.coordinator.testing.PastRelease#rulesVersions")
    void aBackupIsRestored(int release) throws Exception {
        unpack(release);
        String backup = folder.resolve("state.backup").toString();
        String clusterId = run("new-cluster-id", "--restore", backup).strip();
        Path configuration = configuration(clusterId, "restored", URI.create("http://127.0.0.1:1/"));
        run("restore", "--config", configuration.toString(), backup);

        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            assertResponses(release + "/restored.json");
            post("/v1/pools/held:failOver", "{'to': 'b', 'unsafeNow': true}");
            assertThat(writeCheckpoint()).contains("\"mayBeOld\":true");
        }
    }

    @ParameterizedTest
    @MethodSource("dev.coordinator.testing.PastRelease#rulesVersions")
    void oldRulesAreRaisedWithoutARequestAndCheckWarnsOfThat(int release) throws Exception {
        unpack(release);
        Path configuration = configuration("first-format", "data", URI.create("http://127.0.0.1:1/"));

        CommandRun check = CommandRun.of("check", "--config", configuration.toString());

        assertThat(check.status()).as(check.output()).isEqualTo(ServerExitStatus.OK);
        assertThat(check.err().contains("ends the way back to 1.6.0")).isEqualTo(release < RulesFloor.VERSION.number());
        try (CoordinatorNode _ = start(configuration)) {
            String raised = "coordinator_rules_version " + Math.max(release, RulesFloor.VERSION.number()) + ".0";
            await("the raised rules").until(() -> get("/metrics").body().contains(raised));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void deadProcessesAndFailedRunsAreRecorded(int release) throws Exception {
        unpack(release);
        try (CoordinatorNode node = start(configuration("first-format", "data", URI.create("http://127.0.0.1:1/")))) {
            assertThat(node.httpPort()).hasValue(ports.get(2));

            assertThat(historyAfterDeath("after")).contains("CHANGE_CAUSE_PROCESS_DIED");
            assertThat(historyAfterFailedRun("jobs-after")).contains("CHANGE_KIND_JOB_FAILED");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void newProblemsOfHostsAreStored(int release) throws Exception {
        unpack(release);
        Path configuration = configuration("first-format", "data", URI.create("http://127.0.0.1:1/"));
        String checkIn = "/v1/pools/held/instances/new:checkIn";
        String report = "{'jobReport': {'problems': [{'kind': 'HOST_PROBLEM_KIND_START_FAILED', 'text': 'no disk'},"
                + " {'kind': 'HOST_PROBLEM_KIND_TERM_FAILED', 'text': 'crashed'},"
                + " {'kind': 'HOST_PROBLEM_KIND_START_REFUSED', 'text': 'no gate'},"
                + " {'kind': 'HOST_PROBLEM_KIND_PART_DOWN', 'text': 'no web'}]}}";
        String[] ofVersion8 = {"on new: crashed", "on new: no gate", "on new: no web"};
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));

            post(checkIn, report);
        }
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            assertThat(get("/v1/pools/held").body())
                    .contains("start-failed", "on new: no disk")
                    .contains(ofVersion8);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void theStateGetsABudgetAndKeepsItsPools(int release) throws Exception {
        unpack(release);
        Path configuration = configuration("first-format", "data", URI.create("http://127.0.0.1:1/"));
        String noBudget = "coordinator_state_budget_bytes 0.0";
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            String history = get("/v1/pools/held/history").body().replaceFirst("\"logIndex\":\"\\d+\".*\\s*$", "");
            assertThat(get("/metrics").body()).doesNotContain("coordinator_state_bytes 0.0");

            await("a budget").until(() -> !get("/metrics").body().contains(noBudget));
            assertThat(get("/v1/pools/held/history").body()).startsWith(history);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void aDoubtCountsAlsoAfterARestart(int release) throws Exception {
        unpack(release);
        Path configuration = configuration("first-format", "data", URI.create("http://127.0.0.1:1/"));
        String checkIn = "/v1/pools/doubted/instances/a:checkIn";
        String report = "{'jobReport': {'jobs': [{'name': 'j'}],"
                + " 'problems': [{'kind': 'HOST_PROBLEM_KIND_START_DOUBTED', 'text': 'no disk'}]}}";
        String keepsJob = "\"noStandbyWithoutDoubt\":true";
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            assertThat(post(checkIn, report)).contains("ROLE_PRIMARY", keepsJob);
        }
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            assertThat(post(checkIn, report)).contains(keepsJob);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void failedTermsCountAlsoAfterARestart(int release) throws Exception {
        unpack(release);
        Path configuration = configuration("first-format", "data", URI.create("http://127.0.0.1:1/"));
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            post("/v1/pools/crashing/instances/a:checkIn", "{'incarnation': '1', 'seq': '1', 'priority': 10}");
            post("/v1/pools/crashing/instances/b:checkIn", "{}");
            assertThat(restartAfterCrash(2)).contains("ROLE_PRIMARY");
        }
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            post("/v1/pools/crashing/instances/b:checkIn", "{}");
            assertThat(restartAfterCrash(3)).contains("ROLE_STANDBY");
            assertThat(post("/v1/pools/crashing/instances/b:checkIn", "{}")).contains("ROLE_PRIMARY");
        }
    }

    private String restartAfterCrash(int incarnation) throws Exception {
        return post(
                "/v1/pools/crashing/instances/a:checkIn",
                "{'incarnation': '%d', 'supersedes': ['%d'], 'seq': '1', 'priority': 10}"
                        .formatted(incarnation, incarnation - 1));
    }

    /** They appear only as findings, which the comparison of the responses leaves out. */
    @ParameterizedTest
    @MethodSource("releasesWithProblemsOfHosts")
    void theProblemsOfHostsAreReadFromTheSnapshotAndFromTheLog(int release) throws Exception {
        unpack(release);
        try (CoordinatorNode node = start(configuration("first-format", "data", URI.create("http://127.0.0.1:1/")))) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            for (String suffix : List.of("", "-in-log")) {
                assertThat(get("/v1/pools/troubled" + suffix).body())
                        .contains(
                                "on a: a daemon stays",
                                "on a: no native guard",
                                "on b: the user is unknown",
                                "on c: no such file");
                String doubled = get("/v1/pools/doubled" + suffix).body();
                if (release >= 7) {
                    assertThat(doubled).contains("ran-on-standby", "worker.service was running");
                }
                if (release >= 8) {
                    assertThat(doubled).contains("no web", "on c: crashed", "on c: no gate");
                }
            }
        }
    }

    static IntStream releasesWithProblemsOfHosts() {
        return PastRelease.rulesVersions().filter(release -> release >= 6);
    }

    /** They appear only as findings, and in the responses to check-ins. */
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("releasesWithReportsOfWork")
    void theReportsOfWorkAreReadFromTheSnapshotAndFromTheLog(int release) throws Exception {
        unpack(release);
        try (CoordinatorNode node = start(configuration("first-format", "data", URI.create("http://127.0.0.1:1/")))) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            String checkIn = "{'incarnation': 7, 'seq': 5000}";
            for (String suffix : List.of("", "-in-log")) {
                assertThat(get("/v1/pools/gave-way" + suffix).body()).contains("web.service keeps failing (status 5)");
                assertThat(post("/v1/pools/awaiting" + suffix + "/instances/a:checkIn", checkIn))
                        .contains("RUNS_AT_STOP_FINISH");
                assertThat(post("/v1/pools/insisting" + suffix + "/instances/a:checkIn", checkIn))
                        .contains("RUNS_AT_STOP_INTERRUPT");
            }
        }
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("releasesWithReportsOfWork")
    void aClusterOfContainersStillOutwaitsALostOne(int release) throws Exception {
        unpack(release);
        for (String data : List.of("automatic", "automatic-in-log")) {
            try (CoordinatorNode node = start(configuration("first-format", data, URI.create("http://127.0.0.1:1/")))) {
                assertThat(node.httpPort()).hasValue(ports.get(2));
                assertThat(post("/v1/pools/new/instances/a:checkIn", "{'leaseTtlMs': 600000}"))
                        .contains("ROLE_REASON_QUIET");
            }
        }
    }

    static IntStream releasesWithReportsOfWork() {
        return PastRelease.rulesVersions().filter(release -> release >= 10);
    }

    /** Creates a pool whose primary reports a failed run. */
    private String historyAfterFailedRun(String pool) throws Exception {
        String incident = "{'job': 'j', 'kind': 'JOB_INCIDENT_KIND_FAILED', 'due': '2026-01-01T00:00:00Z'}";
        assertThat(post(
                        "/v1/pools/" + pool + "/instances/a:checkIn",
                        "{'jobReport': {'incidents': [" + incident + "]}}"))
                .contains("ROLE_PRIMARY");
        return get("/v1/pools/" + pool + "/history").body();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aPolicyAppliesToOldPools(int release) throws Exception {
        unpack(release);
        Path configuration = configuration("first-format", "data", URI.create("http://127.0.0.1:1/"));
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            assertThat(get("/v1/policy").body()).contains("\"restoreWaitMs\":\"10800000\"");

            post("/v1/policy:preferSite", "{'site': 'ams'}");

            assertThat(send("/v1/policy:capLeaseTtl", "{'maxLeaseTtlMs': 1000}").body())
                    .contains("OUT_OF_RANGE", "pool");
        }
        try (CoordinatorNode node = start(configuration)) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            assertThat(get("/v1/pools/held").body()).contains("\"preferredSite\":\"ams\"");
            assertThat(get("/v1/policy").body()).contains("\"maxLeaseTtlMs\":\"10800000\"");
        }
    }

    /** Creates a pool, and reports that the process of its primary has died. */
    private String historyAfterDeath(String pool) throws Exception {
        String instance = "/v1/pools/" + pool + "/instances/a";
        assertThat(post(instance + ":checkIn", "{'incarnation': 7, 'seq': 1}")).contains("ROLE_PRIMARY");
        post(instance + ":leave", "{'incarnation': 7, 'seq': 2, 'processDied': true}");
        return get("/v1/pools/" + pool + "/history").body();
    }

    @Test
    void aStatedLeaseStaysTheChoiceOfTheApplication() throws Exception {
        unpack(3);
        try (CoordinatorNode node = start(configuration("first-format", "data", URI.create("http://127.0.0.1:1/")))) {
            assertThat(node.httpPort()).hasValue(ports.get(2));
            for (String pool : List.of("stated", "stated-in-log")) {
                assertThat(get("/v1/pools/" + pool).body()).contains("\"leaseTtlMs\":\"7200000\"");

                post(
                        "/v1/pools/" + pool + "/instances/a:checkIn",
                        "{'incarnation': 7, 'seq': 5000, 'leaseTtlMs': 9000000}");

                assertThat(get("/v1/pools/" + pool).body()).contains("\"leaseTtlMs\":\"9000000\"");
            }
        }
    }

    /** Of the log, the snapshots, the backups, the messages between nodes and the API. */
    @ParameterizedTest
    @MethodSource("dev.coordinator.testing.PastRelease#rulesVersions")
    void everyFieldKeepsItsNumberNameAndType(int release) throws IOException {
        unpack(release);
        try (InputStream present =
                Objects.requireNonNull(FirstFormatIT.class.getResourceAsStream("/dev/coordinator/protos.binpb"))) {
            Set<String> first = fields(FileDescriptorSet.parseFrom(Files.readAllBytes(folder.resolve("protos.binpb"))));

            assertThat(first).hasSizeGreaterThan(800);
            assertThat(fields(FileDescriptorSet.parseFrom(present))).containsAll(first);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls.yaml", "unix.yaml"})
    void everyConfigurationKeyIsAccepted(String name) throws Exception {
        Path file = Files.writeString(folder.resolve(name), text("1/" + name));

        assertThat(ConfigurationLoader.load(file, Map.of(), List.of()).cluster().id())
                .isEqualTo("first");
    }

    /** {@link LogEventsReferenceTest} makes sure that the page matches the source. */
    @Test
    void everyLogEventKeepsItsName() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "reference", "log-events.md"));

        assertThat(lines("1/log-events.txt"))
                .allSatisfy(event -> assertThat(page).contains("\n| `" + event + "` |"));
    }

    /** The addresses in the data directory are not free on every machine, so the node listens at others. */
    private Path configuration(String clusterId, String data, URI webhook) throws IOException {
        Path secret = Files.writeString(folder.resolve("secret"), "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw\n");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        return Files.writeString(folder.resolve("node.yaml"), """
                node: {id: n1, data_dir: "%s"}
                cluster:
                  id: %s
                  nodes: [{id: n1, raft: "127.0.0.1:7401", api: "127.0.0.1:7400"}]
                api: {listen: "127.0.0.1:%d"}
                raft: {listen: "127.0.0.1:%d"}
                http: {listen: "127.0.0.1:%d"}
                metrics: {max_pools: 100}
                webhooks: [{name: pager, url: "%s", secret_files: ["%s"]}]
                """.formatted(
                        folder.resolve(data), clusterId, ports.get(0), ports.get(1), ports.get(2), webhook, secret));
    }

    private CoordinatorNode start(Path configuration) throws Exception {
        CoordinatorNode node = CoordinatorNode.start(
                ConfigurationLoader.load(configuration, Map.of(), List.of()), new ProcessFailStop());
        await().atMost(PATIENCE).until(() -> get("/v1/pools").statusCode() == 200);
        return node;
    }

    /** Runs a command of the server that must succeed, and returns what it prints. */
    private static String run(String... arguments) {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.status()).as(run.output()).isEqualTo(ServerExitStatus.OK);
        return run.out();
    }

    private void assertResponses(String expected) throws Exception {
        List<String> differences = new ArrayList<>();
        for (Map.Entry<String, JsonElement> response : json(expected).entrySet()) {
            compare(
                    response.getKey(),
                    response.getValue(),
                    JsonParser.parseString(get(response.getKey()).body()),
                    differences);
        }
        assertThat(differences).isEmpty();
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(2) + path))
                        .timeout(PATIENCE)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /**
     * The primary of pool {@code held} writes a checkpoint.
     *
     * @return the checkpoints of the pool just before the write
     */
    private String writeCheckpoint() throws Exception {
        String checkIn = "/v1/pools/held/instances/b:checkIn";
        JsonObject primary = JsonParser.parseString(post(checkIn, "{'incarnation': 7, 'seq': 5000}"))
                .getAsJsonObject();
        String write = "{'incarnation': 7, 'seq': 5002, 'checkpointWrite': {'epoch': %s, 'values': {'cursor': '1'}}}"
                .formatted(primary.get("epoch"));

        String before =
                JsonParser.parseString(get("/v1/pools/held/checkpoints").body()).toString();
        assertThat(post(checkIn, write)).contains("ROLE_PRIMARY", "CHECKPOINT_OUTCOME_CONFIRMED");
        assertThat(get("/v1/pools/held/checkpoints").body()).contains("cursor");
        return before;
    }

    /** Sends JSON that is written with single quotes; returns the body of the successful response. */
    private String post(String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = send(path, json);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private HttpResponse<String> send(String path, String json) throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(2) + path))
                        .timeout(PATIENCE)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /**
     * Accepts new fields. Findings are not stored, and depend on the age of the data. The text of a change is for people,
     * and is made from its other fields: it may have other words, but must not be missing.
     */
    private static void compare(String place, JsonElement expected, JsonElement actual, List<String> differences) {
        if (place.endsWith(".findings")) {
            return;
        }
        if (place.matches(".*\\.(lastChange|changes\\[\\d+])\\.text")
                && !actual.getAsString().isBlank()) {
            return;
        }
        if (expected instanceof JsonObject object && actual instanceof JsonObject present) {
            object.entrySet().forEach(field -> {
                if (present.has(field.getKey())) {
                    compare(place + "." + field.getKey(), field.getValue(), present.get(field.getKey()), differences);
                } else {
                    differences.add(place + "." + field.getKey() + " is missing");
                }
            });
        } else if (expected instanceof JsonArray array
                && actual instanceof JsonArray present
                && array.size() == present.size()) {
            for (int i = 0; i < array.size(); i++) {
                compare(place + "[" + i + "]", array.get(i), present.get(i), differences);
            }
        } else if (!expected.equals(actual)) {
            differences.add(place + " was " + expected + ", is " + actual);
        }
    }

    /**
     * By their epochs. While the release ran, nothing listened at the address of its webhook. The second release made
     * three grants before it registered the webhook.
     */
    private static Set<Integer> undeliveredGrants(int release) throws IOException {
        int last = json(release + "/started.json").asMap().entrySet().stream()
                .filter(response -> response.getKey().contains("/history"))
                .flatMap(response -> response.getValue().getAsJsonObject().getAsJsonArray("changes").asList().stream())
                .map(JsonElement::getAsJsonObject)
                .filter(FirstFormatIT::isGrant)
                .mapToInt(change -> change.get("epoch").getAsInt())
                .max()
                .orElseThrow();
        return IntStream.rangeClosed(release == 2 ? 4 : 1, last).boxed().collect(Collectors.toSet());
    }

    /** Epochs of the grants that the receiver was notified of. */
    private static Set<Integer> grants(Receiver receiver) {
        return receiver.requests().stream()
                .map(request -> JsonParser.parseString(request.body()).getAsJsonObject())
                .map(event -> event.getAsJsonObject("change"))
                .filter(FirstFormatIT::isGrant)
                .map(change -> change.get("epoch").getAsInt())
                .collect(Collectors.toSet());
    }

    private static boolean isGrant(JsonObject change) {
        return change.get("kind").getAsString().equals("CHANGE_KIND_GRANTED");
    }

    private static Set<String> fields(FileDescriptorSet protos) {
        Set<String> fields = new TreeSet<>();
        for (FileDescriptorProto file : protos.getFileList()) {
            String scope = "." + file.getPackage();
            file.getMessageTypeList().forEach(message -> addFields(scope, message, fields));
            file.getEnumTypeList().forEach(type -> addConstants(scope, type, fields));
            file.getServiceList()
                    .forEach(service -> service.getMethodList()
                            .forEach(method -> fields.add(scope + "." + service.getName() + " " + method)));
        }
        return fields;
    }

    private static void addFields(String scope, DescriptorProto message, Set<String> fields) {
        String name = scope + "." + message.getName();
        for (FieldDescriptorProto field : message.getFieldList()) {
            fields.add("%s %d %s %s %s %s"
                    .formatted(
                            name,
                            field.getNumber(),
                            field.getName(),
                            field.getLabel(),
                            field.getType(),
                            field.getTypeName()));
        }
        message.getNestedTypeList().forEach(nested -> addFields(name, nested, fields));
        message.getEnumTypeList().forEach(type -> addConstants(name, type, fields));
    }

    private static void addConstants(String scope, EnumDescriptorProto type, Set<String> fields) {
        type.getValueList()
                .forEach(value ->
                        fields.add(scope + "." + type.getName() + " " + value.getNumber() + " " + value.getName()));
    }

    private static JsonObject json(String name) throws IOException {
        return JsonParser.parseString(text(name)).getAsJsonObject();
    }

    private static List<String> lines(String name) throws IOException {
        return text(name).lines().toList();
    }

    private static String text(String name) throws IOException {
        try (InputStream file = fixture(name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static InputStream fixture(String name) {
        return Objects.requireNonNull(FirstFormatIT.class.getResourceAsStream(FIXTURES + name), name);
    }
}
