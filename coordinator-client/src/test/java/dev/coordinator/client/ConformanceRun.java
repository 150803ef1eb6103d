package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.coordinator.client.CheckpointQueue.PendingWrite;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.client.LocalLease.Intent;
import dev.coordinator.client.MembershipRequest.LeaseReport;
import dev.coordinator.client.MembershipStateMachine.Effect;
import dev.coordinator.client.internal.FailureText;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** One {@link ConformanceCase} with the Java client: its state machine and lease clock, and scripted nodes and clocks. */
final class ConformanceRun {

    private static final int UNKNOWN_ROLE = 99;

    private final JsonObject standardResponse;
    private ReportedState declared;
    private final MembershipStateMachine machine;
    private final List<Epoch> epochs = new ArrayList<>();
    private final List<PendingWrite> writes = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();
    /** The wall clock plays the uptime of the cases, which is exact. */
    private final ManualTime time = new ManualTime().withoutUptime();

    private final LeaseClock clock = LeaseClock.of(time);
    /** Number of requests that the case has named. */
    private int expected;

    private final Optional<ProcessDeclaration> declaration;
    private final List<String> unwatched = new ArrayList<>();
    private final List<StandbyReason> stops = new ArrayList<>();
    private int node;
    private long stop;
    private LeaseTime workBegin = clock.read();
    private boolean ended;
    private boolean rejected;

    /** @param node changes when the client selects another node */
    private record Sent(MembershipRequest request, int node) {

        /** Fields as in the HTTP API; absent ones are missing. */
        Map<String, String> fields() {
            if (!(request instanceof MembershipRequest.CheckInMessage checkIn)) {
                return ((MembershipRequest.LeaveMessage) request)
                        .failure()
                        .map(failure -> Map.of(
                                "leave",
                                "true",
                                "failedEpoch",
                                Long.toString(failure.getEpoch()),
                                "work",
                                failure.getReason()))
                        .orElse(Map.of("leave", "true"));
            }
            Map<String, String> lease = Map.of();
            if (checkIn.leaseReport() instanceof LeaseReport.Holding holding) {
                lease = Map.of("holdingEpoch", holding.epoch().toString());
            } else if (checkIn.leaseReport() instanceof LeaseReport.NotHolding) {
                lease = Map.of("holdingEpoch", "0");
            } else if (checkIn.leaseReport() instanceof LeaseReport.Released released) {
                lease = Map.of("holdingEpoch", released.epoch().toString(), "release", "true");
            }
            Map<String, String> fields = new HashMap<>(lease);
            if (checkIn.nonce() != 0) {
                fields.put("nonce", Long.toUnsignedString(checkIn.nonce()));
            }
            CheckInRequest message =
                    RequestProtoMapper.checkIn(new InstanceIncarnation("billing", "billing-1", 5), checkIn);
            if (message.hasCheckpointWrite()) {
                fields.put(
                        "checkpointWrite",
                        "{\"epoch\":\"%d\",\"values\":%s}"
                                .formatted(
                                        message.getCheckpointWrite().getEpoch(),
                                        new Gson()
                                                .toJson(message.getCheckpointWrite()
                                                        .getValuesMap())));
            }
            if (message.hasEndsWithProcess()) {
                fields.put(
                        "endsWithProcess",
                        "{\"pid\":%d,\"startTicks\":\"%d\",\"firstMountId\":%d}"
                                .formatted(
                                        message.getEndsWithProcess().getPid(),
                                        message.getEndsWithProcess().getStartTicks(),
                                        message.getEndsWithProcess().getFirstMountId()));
            }
            if (message.getSupersedesCount() > 0) {
                fields.put(
                        "supersedes",
                        new Gson()
                                .toJson(message.getSupersedesList().stream()
                                        .map(Long::toUnsignedString)
                                        .toList()));
            }
            fields.put("leaseTtlMs", Long.toString(message.getLeaseTtlMs()));
            Member member = checkIn.reportedState().member();
            fields.put("address", member.address());
            fields.put("priority", Integer.toString(member.priority()));
            fields.put("labels", new Gson().toJson(member.labels()));
            checkIn.reportedState()
                    .unelectableReason()
                    .ifPresent(reason -> fields.putAll(Map.of("electable", "false", "unelectableReason", reason)));
            return fields;
        }
    }

    private ConformanceRun(ConformanceCase conformanceCase) {
        standardResponse = conformanceCase.response();
        declared = new ReportedState(
                Member.of("billing", "billing-1").leaseTtl(Duration.ofSeconds(conformanceCase.leaseTtlSeconds())),
                Optional.empty());
        declaration = Optional.of(new ProcessDeclaration(Optional.of(new LinuxProcess(7, 123, 45)), unwatched::add))
                .filter(any -> conformanceCase.endsWithProcess());
        machine = new MembershipStateMachine(
                declared, conformanceCase.supersedes(), new BackoffPolicy(Duration.ofSeconds(5), new Random(1)));
        perform(machine.start(clock.read()));
    }

    static void of(ConformanceCase conformanceCase) {
        ConformanceRun run = new ConformanceRun(conformanceCase);
        run.machine
                .progressDeadline()
                .setLimit(run.clock.read(), Duration.ofSeconds(conformanceCase.progressDeadlineSeconds()));
        for (JsonObject step : conformanceCase.steps()) {
            try {
                run.check(step);
            } catch (AssertionError e) {
                throw new AssertionError(conformanceCase + ", " + step + ": " + e.getMessage(), e);
            }
        }
    }

    private void check(JsonObject step) {
        if (step.has("only") && step.get("only").getAsString().equals("poll")) {
            return;
        }
        if (step.has("request")) {
            advance(step.has("within") ? seconds(step, "within") : Duration.ofMillis(100), true);
            assertThat(sent).as("requests").hasSizeGreaterThan(expected);
            compare(step.getAsJsonObject("request"), sent.get(expected++));
        } else if (step.has("atMost")) {
            long end = time.nanoTime() + seconds(step, "for").toNanos();
            int before = sent.size();
            while (time.nanoTime() < end) {
                expected = sent.size();
                assertThat(expected - before)
                        .as("requests")
                        .isLessThanOrEqualTo(step.get("atMost").getAsInt());
                outcome(step, sent.size());
                advance(Duration.ofNanos(end - time.nanoTime()), true);
            }
            expected = sent.size();
        } else if (step.has("respond") || step.has("body") || step.has("status") || step.has("fail")) {
            outcome(step, step.has("to") ? step.get("to").getAsInt() : sent.size());
        } else if (step.has("works")) {
            assertThat(workingEpoch()).isEqualTo(step.get("works").getAsLong());
        } else if (step.has("pass")) {
            advance(seconds(step, "pass"), false);
            expected = sent.size();
        } else if (step.has("silent")) {
            advance(seconds(step, "silent"), false);
            assertThat(sent).hasSize(expected);
        } else if (step.has("suspend") || step.has("setUptime")) {
            time.setWallClock(time.instant().plus(seconds(step, step.has("suspend") ? "suspend" : "setUptime")));
        } else if (step.has("unelectable")) {
            declare(declared.withUnelectableReason(text(step.get("unelectable"))));
        } else if (step.has("update")) {
            declare(declared.withMember(updated(declared.member(), step.getAsJsonObject("update"))));
        } else if (step.has("progress")) {
            machine.progressDeadline().progress(clock.read());
            perform(machine.tick(clock.read()));
        } else if (step.has("write")) {
            PendingWrite write =
                    new PendingWrite(epochs.get(0), texts(step.getAsJsonObject("write")), new CompletableFuture<>());
            writes.add(write);
            written.add("PENDING");
            perform(machine.write(clock.read(), write));
        } else if (step.has("written")) {
            assertThat(new Gson().toJson(written)).isEqualTo(step.get("written").toString());
        } else if (step.has("shows")) {
            perform(machine.tick(clock.read()));
            compare(step.getAsJsonObject("shows"), shown());
        } else if (step.has("stopped")) {
            perform(machine.tick(clock.read()));
            if (workingEpoch() != 0) {
                Duration lasted = Duration.ofNanos(clock.read().latestNanos() - workBegin.latestNanos());
                Optional<String> failure = Optional.ofNullable(step.get("failure"))
                        .map(text -> FailureText.of(new IOException(text.getAsString())));
                perform(machine.workEnded(
                        clock.read(), new WorkEnd(new Epoch(workingEpoch()), lasted, false, failure)));
            }
            perform(machine.applicationStopped(clock.read(), stop));
        } else if (step.has("unwatched")) {
            assertThat(unwatched).hasSize(step.get("unwatched").getAsInt());
        } else if (step.has("stops")) {
            // A new constant of StandbyReason would break the switches of applications, so Java has no NO_PROGRESS.
            assertThat(stops.get(0).name())
                    .isEqualTo(step.get("stops").getAsString().replace("NO_PROGRESS", "UNELECTABLE"));
        } else if (step.has("leave")) {
            perform(machine.leave(clock.read()));
        } else if (step.get("over").getAsString().equals("rejected")) {
            assertThat(rejected).isTrue();
        } else {
            assertThat(ended).isTrue();
            assertThat(machine.snapshot().status().role())
                    .isEqualTo(
                            step.get("over").getAsString().equals("left") ? MemberRole.CLOSED : MemberRole.SUPERSEDED);
        }
    }

    private void declare(ReportedState changed) {
        declared = changed;
        perform(machine.updateReportedState(clock.read(), changed));
    }

    private static Member updated(Member member, JsonObject update) {
        Member result = member;
        if (update.has("address")) {
            result = result.address(update.get("address").getAsString());
        }
        if (update.has("priority")) {
            result = result.priority(update.get("priority").getAsInt());
        }
        if (update.get("labels") instanceof JsonObject labels) {
            result = result.labels(texts(labels));
        }
        return result;
    }

    private static Map<String, String> texts(JsonObject json) {
        Map<String, String> values = new HashMap<>();
        json.asMap().forEach((key, value) -> values.put(key, value.getAsString()));
        return values;
    }

    private Map<String, String> shown() {
        MembershipSnapshot snapshot = machine.snapshot();
        MemberStatus status = snapshot.status();
        Map<String, String> shown = new HashMap<>();
        shown.put("role", status.role().name());
        shown.put("reason", status.reason());
        shown.put("fails", Boolean.toString(status.failure().isPresent()));
        status.primary().ifPresent(primary -> shown.put("primary", primary.address()));
        snapshot.held()
                .flatMap(held -> snapshot.signedToken().forEpoch(held.epoch()))
                .ifPresent(token -> shown.put("signedToken", token));
        shown.put(
                "checkpoints", new Gson().toJson(snapshot.checkpoints().known().values()));
        shown.put("mayBeOld", Boolean.toString(snapshot.checkpoints().known().mayBeOld()));
        return shown;
    }

    private void compare(JsonObject request, Sent actual) {
        Map<String, String> fields = new HashMap<>(actual.fields());
        fields.put("node", actual.node() == sent.get(0).node() ? "same" : "other");
        if (request.has("lacks")) {
            assertThat(fields.toString()).doesNotContain(request.get("lacks").getAsString());
            fields.put("lacks", request.get("lacks").getAsString());
        }
        if (request.has("reasonBegins")) {
            fields.put("reasonBegins", request.get("reasonBegins").getAsString());
            assertThat(fields.get("unelectableReason"))
                    .startsWith(fields.get("reasonBegins"))
                    .hasSizeLessThanOrEqualTo(256);
        }
        compare(request, fields);
    }

    private static void compare(JsonObject expectedFields, Map<String, String> actual) {
        expectedFields
                .asMap()
                .forEach((name, value) -> assertThat(Optional.ofNullable(actual.get(name)))
                        .as(name)
                        .isEqualTo(text(value)));
    }

    private static Optional<String> text(JsonElement value) {
        return value.isJsonNull()
                ? Optional.empty()
                : Optional.of(value.isJsonPrimitive() ? value.getAsString() : value.toString());
    }

    /** Lets time pass and runs due timers, optionally only until the next request. */
    private void advance(Duration duration, boolean untilRequest) {
        long end = time.nanoTime() + duration.toNanos();
        while (time.nanoTime() < end && !(untilRequest && sent.size() > expected)) {
            long wake = machine.nextWake().nanos() - clock.read().latestNanos();
            long passed = Math.min(Math.max(wake, 1), end - time.nanoTime());
            time.advance(Duration.ofNanos(passed));
            perform(machine.tick(clock.read()));
        }
    }

    /** @param number of the request, from 1 */
    private void outcome(JsonObject step, int number) {
        LeaseTime now = clock.read();
        MembershipRequest request = sent.get(number - 1).request();
        if (step.has("status")) {
            int status = step.get("status").getAsInt();
            Duration retryAfter = Duration.ofSeconds(
                    step.has("retryAfter") ? step.get("retryAfter").getAsLong() : 0);
            boolean invalidField = step.toString().contains("INVALID_FIELD");
            perform(machine.handleFailure(
                    now,
                    request.seq(),
                    status == 403 || status == 404 || invalidField
                            ? new RequestFailure.PermanentRejection(
                                    Integer.toString(status), invalidField, status == 403)
                            : new RequestFailure.RetryLater(Integer.toString(status), retryAfter)));
        } else if (step.has("firstFails") && sent.get(number - 1).node() == 0) {
            throw new AssertionError("a check-in went to the node that is down");
        } else if (!step.has("respond")) {
            node++; // The connection manager does that.
            perform(machine.handleFailure(now, request.seq(), new RequestFailure.Unreachable("no usable response")));
        } else if (request instanceof MembershipRequest.LeaveMessage) {
            perform(machine.leaveConfirmed(request.seq()));
        } else {
            JsonObject response = standardResponse.deepCopy();
            response.addProperty("seq", request.seq());
            step.getAsJsonObject("respond").entrySet().forEach(field -> response.add(field.getKey(), field.getValue()));
            declaration.ifPresent(each -> each.responseReceived(request.seq(), message(response)));
            perform(machine.handleResponse(now, request.seq(), message(response)));
        }
    }

    private static CheckInResponse message(JsonObject json) {
        CheckInResponse.Builder response = CheckInResponse.newBuilder()
                .setReason(RoleReason.valueOf(json.get("reason").getAsString()))
                .setEpoch(number(json, "epoch"))
                .setLeaseValidMs(number(json, "leaseValidMs"))
                .setNextCheckInMs(number(json, "nextCheckInMs"))
                .setNonce(number(json, "nonce"))
                .setSeq(number(json, "seq"));
        if (json.has("signedFencingToken")) {
            response.setSignedFencingToken(json.get("signedFencingToken").getAsString());
        }
        if (json.get("primary") instanceof JsonObject primary) {
            response.setPrimary(Primary.newBuilder()
                    .setInstanceId(primary.get("instanceId").getAsString())
                    .setEpoch(number(primary, "epoch"))
                    .setAddress(primary.has("address") ? primary.get("address").getAsString() : ""));
        }
        if (json.get("checkpoints") instanceof JsonObject checkpoints) {
            response.getCheckpointsBuilder()
                    .putAllValues(checkpoints.get("values") instanceof JsonObject values ? texts(values) : Map.of())
                    .setMayBeOld(checkpoints.has("mayBeOld"));
        }
        if (json.get("checkpointWrite") instanceof JsonObject result) {
            response.getCheckpointWriteBuilder()
                    .setOutcome(CheckpointOutcome.valueOf(result.get("outcome").getAsString()));
        }
        if (json.get("processWatch") instanceof JsonObject watch) {
            response.getProcessWatchBuilder().setWatching(watch.get("watching").getAsBoolean());
        }
        String role = json.get("role").getAsString();
        return role.equals("ROLE_OF_A_LATER_RELEASE")
                ? response.setRoleValue(UNKNOWN_ROLE).build()
                : response.setRole(Role.valueOf(role)).build();
    }

    /** The epoch in which the application should work; 0: none. */
    private long workingEpoch() {
        return machine.snapshot()
                .heldAt(clock.read())
                .filter(held -> held.intent() == Intent.STAY)
                .map(held -> held.epoch().number())
                .orElse(0L);
    }

    private void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send) {
                assertThat(sent)
                        .allMatch(earlier ->
                                earlier.request().seq() < send.message().seq());
                sent.add(new Sent(
                        declaration
                                .map(each -> each.addTo(send.message(), true))
                                .orElse(send.message()),
                        node));
            } else if (effect instanceof Effect.SwitchEndpoint) {
                node++;
            } else if (effect instanceof Effect.StartApplication start) {
                epochs.add(start.epoch());
                workBegin = clock.read();
            } else if (effect instanceof Effect.StopApplication stopApplication) {
                stops.add(stopApplication.reason());
                stop = stopApplication.number();
            } else if (effect instanceof Effect.WriteEnded end) {
                written.set(
                        writes.indexOf(end.write()),
                        end.failure().map(failure -> failure.reason().name()).orElse("CONFIRMED"));
            } else if (effect instanceof Effect.NeverAccepted) {
                rejected = true;
            } else if (effect instanceof Effect.Ended) {
                ended = true;
            }
        }
    }

    private static long number(JsonObject json, String field) {
        return Long.parseUnsignedLong(json.get(field).getAsString());
    }

    private static Duration seconds(JsonObject step, String field) {
        return Duration.ofMillis((long) (step.get(field).getAsDouble() * 1000));
    }
}
