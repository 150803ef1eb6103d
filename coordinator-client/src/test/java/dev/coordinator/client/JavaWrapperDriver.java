package dev.coordinator.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.client.internal.SimulatedClient;
import dev.coordinator.client.internal.StateStore;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.LeaveResponse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.SessionRequest;
import dev.coordinator.v1.SessionResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** Driver of the Java client. Wrapper 0 is {@code runIfPrimary}, and wrapper 1 is {@code primaryOnly}. */
final class JavaWrapperDriver extends Handler implements WrapperDriver {

    private static final ThreadLocal<String> CALL_ID = new ThreadLocal<>();

    private final Logger logger = Logger.getLogger(Membership.class.getPackageName());
    private final List<String> events = new CopyOnWriteArrayList<>();
    private Optional<Application> application = Optional.empty();

    JavaWrapperDriver() {
        logger.addHandler(this);
        logger.setUseParentHandlers(false);
    }

    @Override
    public List<String> perform(String command) {
        events.clear();
        if (command.equals("start")) {
            application = Optional.of(new Application());
        } else {
            application.orElseThrow().perform(command.split(" ", -1));
        }
        application.orElseThrow().settle();
        flush();
        return List.copyOf(events);
    }

    @Override
    public boolean hasAsynchronousCalls() {
        return false;
    }

    @Override
    public void publish(LogRecord line) {
        if (line.getLevel().equals(Level.WARNING)) {
            events.add("warning " + new SimpleFormatter().formatMessage(line));
        }
    }

    @Override
    public void flush() {
        BackgroundLog.flush().join();
    }

    @Override
    public void close() {
        logger.removeHandler(this);
        logger.setUseParentHandlers(true);
    }

    private final class Application implements SimulatedClient.Network {

        private final ManualTime time = new ManualTime();
        private final TurnTakingLoop loop = new TurnTakingLoop(time);
        /** The commands for each call that has begun. */
        private final Map<String, Queue<String[]>> inboxes = new TreeMap<>();

        private Consumer<JsonObject> responder = response -> {};
        private int round;
        private final Coordinator client = SimulatedClient.connect(
                new SimulatedClient.SimulationContext(time, loop, loop, Thread::new, this, StateStore.NONE, 1));
        private final Membership membership = client.join(Member.of("billing", "a"));
        private final Runnable wrapped = membership.primaryOnly(this::work);

        void perform(String[] words) {
            switch (words[0]) {
                case "call" -> loop.startThread(() -> call(words[1], words[2]));
                case "inner", "end", "fail" ->
                    Objects.requireNonNull(inboxes.get(words[1])).add(words);
                case "pass" -> time.advance(Duration.ofSeconds(1));
                case "respond" ->
                    responder.accept(JsonParser.parseString(words[1]).getAsJsonObject());
                case "unelectable" -> membership.unelectable("disk full");
                case "electable" -> membership.electable();
                case "close" ->
                    loop.startThread(() -> {
                        client.close();
                        events.add("closed");
                    });
                default -> throw new IllegalArgumentException(words[0]);
            }
        }

        void settle() {
            loop.settle();
            round++; // Each job then looks for an interrupt.
            loop.settle();
            flush(); // A shutdown waits for its warning.
            loop.settle();
        }

        private void call(String id, String wrapper) {
            CALL_ID.set(id);
            try {
                if (wrapper.equals("0")) {
                    membership.runIfPrimary(this::work);
                } else {
                    wrapped.run();
                }
            } catch (Exception failedOrRefused) {
                // The caller handles it, and continues.
            }
            if (!inboxes.containsKey(id)) {
                events.add("skipped " + id);
            }
        }

        private void work(Epoch epoch) throws IOException {
            String id = Objects.requireNonNull(CALL_ID.get());
            Queue<String[]> inbox = new ArrayDeque<>();
            inboxes.put(id, inbox);
            events.add("began " + id + " " + epoch);
            for (String[] words = next(id, inbox); !words[0].equals("end"); words = next(id, inbox)) {
                if (words[0].equals("fail")) {
                    throw new IOException("disk full");
                }
                call(words[2], words[3]);
            }
        }

        private String[] next(String id, Queue<String[]> inbox) {
            while (inbox.isEmpty()) {
                int seen = round;
                loop.blockUntil(() -> round != seen);
                if (Thread.interrupted()) {
                    events.add("interrupted " + id);
                }
            }
            return inbox.remove();
        }

        @Override
        public Call open(String method, Responses responses) {
            return new Call() {
                private long seq;

                @Override
                public void send(byte[] bytes) {
                    try {
                        SessionRequest request = parse(method, bytes);
                        seq = request.getCheckIn().getSeq();
                        events.add("request "
                                + (request.hasLeave() ? ":leave {}" : ":checkIn " + json(request.getCheckIn())));
                        responder = json -> deliver(method, response(request, json), responses);
                    } catch (InvalidProtocolBufferException e) {
                        throw new UncheckedIOException(e);
                    }
                }

                @Override
                public void cancel() {
                    events.add("cancelled " + seq);
                }
            };
        }
    }

    /** After a timeout of its stream, the client makes single calls. */
    private static SessionRequest parse(String method, byte[] bytes) throws InvalidProtocolBufferException {
        SessionRequest.Builder request = SessionRequest.newBuilder();
        return switch (method.substring(method.indexOf('/') + 1)) {
            case "Session" -> SessionRequest.parseFrom(bytes);
            case "CheckIn" ->
                request.setCheckIn(CheckInRequest.parseFrom(bytes)).build();
            case "Leave" -> request.setLeave(LeaveRequest.parseFrom(bytes)).build();
            default -> throw new IllegalArgumentException(method);
        };
    }

    private static void deliver(String method, SessionResponse response, SimulatedClient.Network.Responses responses) {
        if (method.endsWith("/Session")) {
            responses.received(response.toByteArray());
        } else {
            responses.received((response.hasLeave() ? response.getLeave() : response.getCheckIn()).toByteArray());
            responses.ended(new byte[0]); // The status OK.
        }
    }

    private static JsonObject json(CheckInRequest request) {
        JsonObject json = new JsonObject();
        json.addProperty("seq", request.getSeq());
        json.addProperty("holdingEpoch", request.getHoldingEpoch());
        json.addProperty("release", request.getRelease());
        json.addProperty("electable", request.getElectable());
        return json;
    }

    private static SessionResponse response(SessionRequest request, JsonObject json) {
        SessionResponse.Builder response = SessionResponse.newBuilder().setId(request.getId());
        if (request.hasLeave()) {
            return response.setLeave(LeaveResponse.getDefaultInstance()).build();
        }
        response.getCheckInBuilder()
                .setSeq(json.get("seq").getAsLong())
                .setRole(Role.valueOf(json.get("role").getAsString()))
                .setEpoch(json.get("epoch").getAsLong())
                .setLeaseValidMs(json.get("leaseValidMs").getAsLong())
                .setNextCheckInMs(json.get("nextCheckInMs").getAsLong());
        return response.build();
    }
}
