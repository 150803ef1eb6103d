package dev.coordinator.gateway.http;

import com.google.protobuf.Message;
import dev.coordinator.gateway.http.HttpExchange.GatewayResponse;
import dev.coordinator.gateway.http.HttpExchange.PollingInstance;
import dev.coordinator.gateway.http.LongPolls.LongPoll;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.RoleReason;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Handler of check-ins, with optional long polling: the response is sent when the role of the instance or the primary
 * of the pool changes, when the requested time is over, or when the next check-in is due. A response with news is never
 * held. A client that has more to say <em>recalls</em> its long poll by the start of another request, and so keeps its connection.
 *
 * <p>The check-in itself is applied at once. Only its response waits, at this node alone, so a change of the leader
 * doesn't matter.
 */
final class CheckInHandler implements Route.Handler {

    private static final int MAX_JITTER_MILLIS = 450;

    /** A client that offers to wait this long has an interval in which {@link Patience#SHORT} doesn't matter. */
    private static final long PATIENT_MILLIS = 5_000;

    /** A delay this long, which varies by a tenth, shows a check-in interval of 15 s or more. */
    private static final long ROUTINE_DELAY_MILLIS = 16_500;

    /** Tells the client that its recall has reached a node, and not only a proxy. */
    private static final Map<String, String> RECALLED = Map.of("Long-Poll", "recalled");

    @SuppressWarnings("unchecked")
    private static final MethodDescriptor<Message, Message> GET_POOL =
            (MethodDescriptor<Message, Message>) (MethodDescriptor<?, ?>) PoolServiceGrpc.getGetPoolMethod();

    private final RpcRoute rpcRoute;
    private final Channel channel;
    private final LongPolls longPolls;
    private final LatestNews latestNews = new LatestNews();

    CheckInHandler(RpcRoute rpcRoute, Channel channel, LongPolls longPolls) {
        this.rpcRoute = rpcRoute;
        this.channel = channel;
        this.longPolls = longPolls;
    }

    @Override
    public void handle(GatewayRequest gatewayRequest, HttpExchange httpExchange) throws RequestRejectedException {
        RpcHandler.requireJson(gatewayRequest, true);
        Map<String, List<String>> parameters =
                new HashMap<>(gatewayRequest.requestTarget().parameters());
        long maxMillis = LongPollTimeout.parse(parameters.remove(LongPollTimeout.PARAMETER))
                .toMillis();
        CheckInRequest checkIn =
                (CheckInRequest) rpcRoute.parseRequest(gatewayRequest.path(), parameters, gatewayRequest.content());
        new PendingCheckIn(gatewayRequest, checkIn, httpExchange, maxMillis).begin();
    }

    /** A check-in whose response is pending. Used in the event loop of its connection. */
    private final class PendingCheckIn {

        private final GatewayRequest gatewayRequest;
        private final CheckInRequest checkIn;
        private final HttpExchange httpExchange;
        private final long maxWaitMillis;
        private final LongPoll longPoll;
        private Optional<Future<?>> timer = Optional.empty();
        private boolean isFinished;

        PendingCheckIn(
                GatewayRequest gatewayRequest, CheckInRequest checkIn, HttpExchange httpExchange, long maxMillis) {
            this.gatewayRequest = gatewayRequest;
            this.checkIn = checkIn;
            this.httpExchange = httpExchange;
            this.maxWaitMillis = maxMillis;
            this.longPoll = new LongPoll(checkIn.getPool(), checkIn.getInstanceId());
        }

        void begin() {
            if (maxWaitMillis > 0) {
                longPolls.add(longPoll);
            }
            Metadata headers = CallerHeaders.of(gatewayRequest);
            if (maxWaitMillis >= PATIENT_MILLIS && mayWait(checkIn) && !latestNews.mayBeAwaited(checkIn)) {
                headers.put(CallerHeaders.PATIENCE, patience().name());
            }
            Runnable cancel = RpcHandler.call(
                    channel,
                    rpcRoute.method(),
                    checkIn,
                    headers,
                    response -> httpExchange.runInEventLoop(() -> checkInAnswered((CheckInResponse) response)),
                    httpError -> httpExchange.runInEventLoop(() -> finish(GatewayResponse.of(httpError))));
            if (!isFinished) {
                httpExchange.onDisconnect(() -> {
                    stopWaiting();
                    cancel.run();
                });
            }
        }

        /** A changed report can end a lease or fill a vacancy, so a successor may wait for it. */
        private Patience patience() {
            PollingInstance present = instance();
            return httpExchange
                    .previousQuietPoll()
                    .filter(present::isSameProcess)
                    .map(previous -> previous.equals(present) ? Patience.ROUTINE : Patience.NONE)
                    .orElse(Patience.SHORT);
        }

        /** Whether a check-in may wait to share a commit: no handover, restart or write waits for it. */
        private static boolean mayWait(CheckInRequest checkIn) {
            return !checkIn.getRelease()
                    && !checkIn.hasCheckpointWrite()
                    && !checkIn.hasPlanJobs()
                    && checkIn.getSupersedesCount() == 0
                    && checkIn.getNonce() == 0;
        }

        private void checkInAnswered(CheckInResponse response) {
            long millis = Math.min(maxWaitMillis, response.getNextCheckInMs());
            if (isFinished
                    || millis == 0
                    || LongPollResponse.isUrgent(response)
                    || latestNews.hasNews(checkIn, response)) {
                finish(json(response));
                return;
            }
            // The wait counts from the request: the time that the check-in has waited for its commit is part of it.
            long leftMillis = Math.max(0, millis - httpExchange.age().toMillis());
            timer = Optional.of(
                    httpExchange.loop().schedule(() -> waitEnded(response, millis), leftMillis, TimeUnit.MILLISECONDS));
            longPoll.wakeOnChangeFrom(
                    response.getLogIndex(), () -> httpExchange.runInEventLoop(() -> poolChanged(response)));
            httpExchange.whenNextRequestWaits(() -> recalled(response));
        }

        private void recalled(CheckInResponse response) {
            if (!isFinished) {
                long waitedMillis = httpExchange.age().toMillis();
                finish(json(LongPollResponse.afterTimeout(response, waitedMillis))
                        .with(RECALLED));
            }
        }

        private void waitEnded(CheckInResponse response, long waitedMillis) {
            if (response.getNextCheckInMs() >= ROUTINE_DELAY_MILLIS) {
                httpExchange.markAsQuietPollOf(instance());
            }
            finish(json(LongPollResponse.afterTimeout(response, waitedMillis)));
        }

        private PollingInstance instance() {
            return new PollingInstance(
                    checkIn.getPool(),
                    checkIn.getInstanceId(),
                    checkIn.getIncarnation(),
                    !checkIn.hasElectable() || checkIn.getElectable(),
                    checkIn.getHoldingEpoch());
        }

        /**
         * Reads the pool again after a change. This node has already applied that change, unless the node is stopping
         * or has missed changes. In that case the state may be older than the check-in, whose own response is then
         * sent; likewise if the pool can't be read or doesn't exist. A standby that is known to be designated needs no
         * read: its next check-in returns the state.
         */
        private void poolChanged(CheckInResponse response) {
            if (isFinished) {
                return;
            }
            if (response.getRole() == Role.ROLE_STANDBY && longPoll.wasDesignatedFrom(response.getLogIndex())) {
                finish(json(LongPollResponse.whenDesignated(response)));
                return;
            }
            stopWaiting();
            GetPoolRequest read = GetPoolRequest.newBuilder()
                    .setPool(checkIn.getPool())
                    .setConsistency(Consistency.CONSISTENCY_STALE)
                    .setWithoutDetails(true)
                    .build();
            Metadata headers = CallerHeaders.of(gatewayRequest);
            headers.put(CallerHeaders.LONG_POLL_INSTANCE, checkIn.getInstanceId());
            RpcHandler.call(
                    channel,
                    GET_POOL,
                    read,
                    headers,
                    pool -> httpExchange.respond(() -> longPollResponse(response, (GetPoolResponse) pool)),
                    httpError ->
                            httpExchange.respond(() -> json(LongPollResponse.whenUnknown(response, jitterMillis()))));
        }

        private GatewayResponse longPollResponse(CheckInResponse response, GetPoolResponse read) {
            return json(
                    read.getLogIndex() < response.getLogIndex()
                            ? LongPollResponse.whenUnknown(response, jitterMillis())
                            : LongPollResponse.afterChange(response, checkIn.getInstanceId(), read, jitterMillis()));
        }

        private static int jitterMillis() {
            return ThreadLocalRandom.current().nextInt(MAX_JITTER_MILLIS);
        }

        /** Every response to the check-in passes here. */
        private GatewayResponse json(CheckInResponse response) {
            latestNews.sent(checkIn, response);
            return GatewayResponse.json(GatewayJson.print(response));
        }

        private void finish(GatewayResponse gatewayResponse) {
            stopWaiting();
            httpExchange.respond(gatewayResponse);
        }

        private void stopWaiting() {
            isFinished = true;
            longPolls.remove(longPoll);
            timer.ifPresent(running -> running.cancel(false));
        }
    }

    /**
     * Response to a check-in that is sent after long polling. It never makes an instance primary that the check-in
     * itself did not (S3), and includes the current state of the pool.
     */
    static final class LongPollResponse {

        /** Minimum delay to the next check-in in any response. */
        static final long MIN_DELAY_MILLIS = 50;

        private LongPollResponse() {}

        /** Whether the response must be sent at once, because the instance needs to know it. */
        static boolean isUrgent(CheckInResponse response) {
            boolean waits = switch (response.getRole()) {
                case ROLE_PRIMARY -> response.getReason() == RoleReason.ROLE_REASON_RENEWED;
                case ROLE_STANDBY ->
                    switch (response.getReason()) {
                        case ROLE_REASON_PROVE_INCARNATION, ROLE_REASON_EPOCH_ENDED -> false;
                        default -> true;
                    };
                case ROLE_UNELECTABLE -> response.getReason() != RoleReason.ROLE_REASON_EPOCH_ENDED;
                default -> false;
            };
            return !waits || response.hasCheckpointWrite() || response.hasJobPlan();
        }

        /**
         * Returns the response if nothing has changed. The delay to the next check-in is reduced by the time waited.
         */
        static CheckInResponse afterTimeout(CheckInResponse response, long waitedMillis) {
            return response.toBuilder()
                    .setNextCheckInMs(Math.max(MIN_DELAY_MILLIS, response.getNextCheckInMs() - waitedMillis))
                    .build();
        }

        /**
         * Returns the response if something may have changed and this node has no newer state. Requests another
         * check-in soon.
         *
         * @param jitterMillis additional delay, because many instances may get this response at the same time
         */
        static CheckInResponse whenUnknown(CheckInResponse response, int jitterMillis) {
            return response.toBuilder()
                    .setNextCheckInMs(Math.min(response.getNextCheckInMs(), MIN_DELAY_MILLIS + jitterMillis))
                    .build();
        }

        /** Returns the response to a standby that was designated, so that its pool has no primary. */
        static CheckInResponse whenDesignated(CheckInResponse response) {
            return response.toBuilder()
                    .setNextCheckInMs(MIN_DELAY_MILLIS)
                    .clearPrimary()
                    .clearReason()
                    .build();
        }

        /**
         * Returns the response after a change. Requests another check-in soon.
         *
         * @param read state of the pool, not older than the response
         * @param jitterMillis additional delay for instances that the change doesn't affect directly, because there may be
         *     many
         */
        static CheckInResponse afterChange(
                CheckInResponse response, String instance, GetPoolResponse read, int jitterMillis) {
            Pool pool = read.getPool();
            boolean isAffected = response.getRole() == Role.ROLE_PRIMARY
                    || pool.getDesignated().equals(instance);
            CheckInResponse.Builder delayed = response.toBuilder()
                    .setNextCheckInMs(MIN_DELAY_MILLIS + (isAffected ? 0 : jitterMillis))
                    .clearPrimary()
                    .clearNextInLine()
                    .addAllNextInLine(pool.getNextInLineList())
                    .setPaused(pool.getPaused())
                    .setLogIndex(Math.max(response.getLogIndex(), read.getLogIndex()));
            if (pool.hasPrimary()) {
                delayed.setPrimary(pool.getPrimary());
            }
            boolean stillHolds = pool.getPrimary().getInstanceId().equals(instance)
                    && pool.getPrimary().getEpoch() == response.getEpoch();
            if (response.getRole() == Role.ROLE_PRIMARY && !stillHolds) {
                delayed.setRole(Role.ROLE_STANDBY)
                        .setReason(RoleReason.ROLE_REASON_EPOCH_ENDED)
                        .setEpoch(0)
                        .setLeaseValidMs(0)
                        .clearSignedFencingToken()
                        .clearCheckpoints();
            } else if (response.getRole() == Role.ROLE_STANDBY) {
                delayed.setReason(reason(pool, instance));
            }
            return delayed.build();
        }

        private static RoleReason reason(Pool pool, String instance) {
            Primary primary = pool.getPrimary();
            if (!primary.getInstanceId().isEmpty()) {
                return primary.getInstanceId().equals(instance)
                        ? RoleReason.ROLE_REASON_PREDECESSOR_HOLDS
                        : RoleReason.ROLE_REASON_ANOTHER_HOLDS;
            }
            boolean another =
                    !pool.getDesignated().isEmpty() && !pool.getDesignated().equals(instance);
            return another ? RoleReason.ROLE_REASON_ANOTHER_DESIGNATED : RoleReason.ROLE_REASON_UNSPECIFIED;
        }
    }

    /** Parser of the parameter for long polling: {@code wait=25s}. */
    static final class LongPollTimeout {

        static final String PARAMETER = "wait";
        static final Duration MAX = Duration.ofMinutes(1);

        static final String PATTERN = "^([0-9]{1,6})(ms|s)$";

        private static final Pattern FORMAT = Pattern.compile(PATTERN);

        private LongPollTimeout() {}

        /** @param given values of the parameter; null if it is missing */
        static Duration parse(@Nullable List<String> given) throws RequestRejectedException {
            if (given == null) {
                return Duration.ZERO;
            }
            String text = String.join(", ", given);
            Matcher parts = FORMAT.matcher(text);
            if (parts.matches()) {
                long number = Long.parseLong(parts.group(1));
                Duration wait = parts.group(2).equals("s") ? Duration.ofSeconds(number) : Duration.ofMillis(number);
                if (wait.compareTo(MAX) <= 0) {
                    return wait;
                }
            }
            throw new RequestRejectedException(HttpError.invalidField(
                    "INVALID_FIELD",
                    HttpError.quoted(PARAMETER),
                    "must be a duration such as 500ms or 25s, at most 60s, once, not " + HttpError.quoted(text)));
        }
    }
}
