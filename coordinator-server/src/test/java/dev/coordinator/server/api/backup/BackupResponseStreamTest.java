package dev.coordinator.server.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.api.backup.BackupEndpoint.BackupResponseStream;
import dev.coordinator.server.api.call.ApiErrors;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.BackupRecord;
import dev.coordinator.v1.SaveBackupResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Flow control of a backup stream: the writer waits for the caller, and stops when the caller stalls or cancels. */
final class BackupResponseStreamTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ManualTime time = new ManualTime();
    private final Caller caller = new Caller();

    @Test
    void callerThatReadsNothingIsEndedAndTheWriterStops() {
        BackupResponseStream stream = new BackupResponseStream(caller, TIMEOUT.toNanos(), time);
        stream.start();
        var _ = CompletableFuture.runAsync(() -> {
            time.awaitTimer(TIMEOUT);
            time.advance(TIMEOUT);
        });

        assertThatThrownBy(() -> stream.accept(BackupRecord.getDefaultInstance(), 0))
                .isInstanceOf(IOException.class);
        stream.complete();

        assertThat(caller.reported).containsExactly("SLOW_READER");
    }

    @Test
    void writerContinuesWhenTheCallerReadsMore() throws Exception {
        BackupResponseStream stream = new BackupResponseStream(caller, TIMEOUT.toNanos(), time);
        stream.start();
        Thread reader = new Thread(() -> {
            time.awaitTimer(TIMEOUT);
            caller.ready = true;
            caller.onReady.run();
        });
        reader.start();

        stream.accept(BackupRecord.getDefaultInstance(), 3);
        stream.complete();
        reader.join();

        assertThat(caller.reported).containsExactly("3 pools", "completed");
    }

    @Test
    void cancelledCallStopsTheWriter() {
        BackupResponseStream stream = new BackupResponseStream(caller, TIMEOUT.toNanos(), time);
        stream.start();
        caller.onCancel.run();

        assertThatThrownBy(() -> stream.accept(BackupRecord.getDefaultInstance(), 0))
                .hasMessage("the client has cancelled the call");
        stream.fail(ApiErrors.nodeStopping());

        assertThat(caller.reported).isEmpty();
    }

    private static final class Caller extends ServerCallStreamObserver<SaveBackupResponse> {

        private final List<String> reported = new ArrayList<>();
        private Runnable onReady = () -> {};
        private Runnable onCancel = () -> {};
        private volatile boolean ready;

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public void onNext(SaveBackupResponse piece) {
            reported.add(piece.getPoolsSent() + " pools");
        }

        @Override
        public void onError(Throwable error) {
            reported.add(TestNode.info(TestNode.statusOf(error)).getReason());
        }

        @Override
        public void onCompleted() {
            reported.add("completed");
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }
}
