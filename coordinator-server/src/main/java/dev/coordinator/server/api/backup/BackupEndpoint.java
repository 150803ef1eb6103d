package dev.coordinator.server.api.backup;

import com.google.rpc.Status;
import dev.coordinator.common.net.ListenerLimits.LimitKind;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.ApiServerConfig;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.StateReader;
import dev.coordinator.time.Time;
import dev.coordinator.v1.BackupRecord;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.ConfirmBackupRequest;
import dev.coordinator.v1.ConfirmBackupResponse;
import dev.coordinator.v1.SaveBackupRequest;
import dev.coordinator.v1.SaveBackupResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * gRPC service for backups of the running cluster. Makes few at a time: a snapshot keeps old versions of changed data
 * in memory, and each backup occupies a thread that may have to wait for its client.
 * That is a platform thread, because encoding a large state would block a carrier of virtual threads for seconds.
 */
public final class BackupEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(BackupEndpoint.class);
    private static final int MAX_AT_ONCE = 2;
    private static final int IDLE_SECONDS = 10;
    private static final long LONGEST_MAX_AGE_MILLIS = TimeUnit.DAYS.toMillis(3650);
    private static final long CLIENT_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ApiServerConfig settings;
    private final QueryExecutor queries;
    private final Supplier<LogStatus> log;
    private final BackupContext context;
    private final LimitMeter meter;
    private final Semaphore slots = new Semaphore(MAX_AT_ONCE);
    private final Set<BackupResponseStream> open = ConcurrentHashMap.newKeySet();
    private final ThreadPoolExecutor writers;
    private final Time time;

    public BackupEndpoint(
            ApiServerConfig settings,
            QueryExecutor queries,
            Supplier<LogStatus> log,
            BackupContext context,
            LimitMeter meter,
            Time time) {
        this.context = context;
        this.time = time;
        this.settings = settings;
        this.queries = queries;
        this.log = log;
        this.meter = meter;
        this.writers = new ThreadPoolExecutor(
                MAX_AT_ONCE,
                MAX_AT_ONCE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("api-backup").factory());
        writers.allowCoreThreadTimeOut(true);
    }

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(BackupServiceGrpc.getServiceDescriptor())
                .addMethod(BackupServiceGrpc.getConfirmBackupMethod(), calls.blocking(this::confirmBackup))
                .addMethod(
                        BackupServiceGrpc.getSaveBackupMethod(), ServerCalls.asyncServerStreamingCall(this::saveBackup))
                .build();
    }

    private void saveBackup(SaveBackupRequest request, StreamObserver<SaveBackupResponse> observer) {
        BackupResponseStream stream = new BackupResponseStream(
                (ServerCallStreamObserver<SaveBackupResponse>) observer, CLIENT_TIMEOUT_NANOS, time);
        stream.start();
        FieldViolations violations = new FieldViolations();
        ReadConsistency consistency = ReadConsistency.parse(request.getConsistencyValue(), violations);
        if (!violations.isEmpty()) {
            stream.fail(ApiErrors.invalidFields(violations));
            return;
        }
        if (!slots.tryAcquire()) {
            meter.reached(LimitKind.BACKUPS);
            stream.fail(tooManyBackups());
            return;
        }
        open.add(stream);
        try {
            writers.execute(() -> send(consistency, stream));
        } catch (RejectedExecutionException _) {
            release(stream, ApiErrors.nodeStopping());
        }
    }

    /** Needs a slot, because it waits for the disk on a thread of the backups. */
    private ConfirmBackupResponse confirmBackup(ConfirmBackupRequest request) {
        long maxAge = request.getMaxAgeMs();
        FieldViolations violations = new FieldViolations();
        violations.require(
                Long.compareUnsigned(maxAge, LONGEST_MAX_AGE_MILLIS) <= 0,
                "max_age_ms",
                "at most " + LONGEST_MAX_AGE_MILLIS,
                Long.toUnsignedString(maxAge));
        violations.throwIfAny();

        if (!slots.tryAcquire()) {
            throw new ApiException(tooManyBackups());
        }
        try {
            return BlockingCalls.runOn(
                    writers, () -> confirm(request.hasMaxAgeMs() ? OptionalLong.of(maxAge) : OptionalLong.empty()));
        } finally {
            slots.release();
        }
    }

    private ConfirmBackupResponse confirm(OptionalLong maxAgeMillis) {
        try {
            context.last().confirm(time.millis(), maxAgeMillis);
            return ConfirmBackupResponse.getDefaultInstance();
        } catch (IOException failed) {
            LOG.error("event=backup-not-recorded why=\"{}\"", failed.toString());
            throw new ApiException(ApiErrors.internalError());
        }
    }

    private static Status tooManyBackups() {
        return ApiErrors.limitReached("backups", "backups at one node at a time", MAX_AT_ONCE);
    }

    private BackupMetadata metadata(ReadConsistency consistency, long logIndex) {
        return new BackupMetadata(
                settings.clusterId(),
                settings.self(),
                consistency == ReadConsistency.STALE
                        ? BackupMetadata.BackupOrigin.NODE
                        : BackupMetadata.BackupOrigin.QUORUM,
                logIndex,
                log.get().term(),
                time.millis(),
                settings.version());
    }

    private void send(ReadConsistency consistency, BackupResponseStream stream) {
        Status failure = ApiErrors.internalError();
        long logIndex = 0;
        try {
            // The copy follows this read, so it has every entry that the read has seen.
            if (queries.read(consistency, LeaseStateMachine::time).logIndex() == 0) {
                // A new node has no state until a leader has reached it.
                throw new ApiException(queries.toError(CommandFailure.NO_LEADER));
            }
            StateReader.StateCopy copy = queries.reader().copyState();
            logIndex = copy.logIndex();
            Backup backup = new Backup(
                    metadata(consistency, logIndex),
                    copy.snapshot(),
                    context.tokens().get());
            BackupRecordWriter.write(backup, stream);
            stream.complete();
            LOG.info(
                    "event=backup-sent index={} pools={}",
                    logIndex,
                    backup.snapshot().pools().size());
        } catch (ApiException unreadable) {
            failure = unreadable.status();
        } catch (IOException ended) {
            failure = ApiErrors.nodeStopping();
            LOG.info("event=backup-not-sent index={} why=\"{}\"", logIndex, ended.getMessage());
        } catch (RuntimeException broken) {
            LOG.error("event=backup-not-made", broken);
        } finally {
            release(stream, failure);
        }
    }

    /** @param otherwise status for a stream that has not ended yet */
    private void release(BackupResponseStream stream, Status otherwise) {
        stream.fail(otherwise);
        open.remove(stream);
        slots.release();
    }

    /** Ends all backups, so that clients continue at another node at once. */
    public void close() {
        writers.shutdown();
        open.forEach(stream -> stream.fail(ApiErrors.nodeStopping()));
    }

    /**
     * Response stream of one backup. The writer blocks while the client doesn't read, so only a few parts are in
     * memory.
     */
    static final class BackupResponseStream implements BackupRecordWriter.Sink {

        private final ServerCallStreamObserver<SaveBackupResponse> observer;
        private final long timeoutNanos;
        private final Time time;
        private boolean ended;

        /** @param timeoutNanos how long the client may read nothing */
        BackupResponseStream(ServerCallStreamObserver<SaveBackupResponse> observer, long timeoutNanos, Time time) {
            this.time = time;
            this.observer = observer;
            this.timeoutNanos = timeoutNanos;
        }

        /** Must be called on the thread that starts the call. */
        void start() {
            observer.setOnReadyHandler(this::readyToSend);
            observer.setOnCancelHandler(this::cancelled);
        }

        private synchronized void readyToSend() {
            notifyAll();
        }

        private synchronized void cancelled() {
            ended = true;
            notifyAll();
        }

        /** @throws IOException if the call has ended, or the client reads nothing for too long */
        @Override
        public synchronized void accept(BackupRecord record, int poolsWritten) throws IOException {
            awaitReady();
            if (ended) {
                throw new IOException("the client has cancelled the call");
            }
            observer.onNext(SaveBackupResponse.newBuilder()
                    .setRecord(record)
                    .setPoolsSent(poolsWritten)
                    .build());
        }

        private void awaitReady() throws IOException {
            long giveUp = time.nanoTime() + timeoutNanos;
            while (!ended && !observer.isReady()) {
                long left = giveUp - time.nanoTime();
                if (left <= 0) {
                    fail(ApiErrors.tooSlow(
                            "SLOW_READER",
                            "the client read nothing of the backup for " + TimeUnit.NANOSECONDS.toSeconds(timeoutNanos)
                                    + " s; save it again"));
                    return;
                }
                try {
                    time.waitOn(this, Duration.ofNanos(left));
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("the node is stopping");
                }
            }
        }

        synchronized void complete() {
            if (!ended) {
                ended = true;
                observer.onCompleted();
            }
        }

        synchronized void fail(Status status) {
            if (!ended) {
                ended = true;
                observer.onError(ApiErrors.toException(status));
                notifyAll();
            }
        }
    }
}
