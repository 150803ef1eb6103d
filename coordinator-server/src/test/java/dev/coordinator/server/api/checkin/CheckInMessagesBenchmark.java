package dev.coordinator.server.api.checkin;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.common.net.ListenerLimits.LimitMeter;
import dev.coordinator.lease.BenchmarkInstances;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.checkin.CheckInProtoMapper.CheckInJitter;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Renewal;
import java.util.List;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Benchmarks of encoding and decoding check-ins and their responses. */
@State(Scope.Thread)
public class CheckInMessagesBenchmark {

    private final CheckInRequestParser checkIns = new CheckInRequestParser(true, LimitMeter.NONE);
    private final CheckInProtoMapper checkInProtoMapper =
            new CheckInProtoMapper("8f14e45f", new CheckInJitter(new SplittableRandom(1)));
    private final CommandResult.CheckInResult checkInResult = responseToARenewal();
    private final byte[] writtenCheckIn = checkInIsWritten();
    private final byte[] writtenRenewal = renewalIsWritten();
    private final byte[] writtenResponse = responseIsWritten();

    private static CommandResult.CheckInResult responseToARenewal() {
        BenchmarkInstances benchmarkInstances = new BenchmarkInstances(3);
        return (CommandResult.CheckInResult) benchmarkInstances
                .apply(30_000, List.of(benchmarkInstances.renewal(0, 2)))
                .get(0);
    }

    @Benchmark
    public final byte[] checkInIsWritten() {
        return CheckInRequest.newBuilder()
                .setPool("team/service-17")
                .setInstanceId("host-51")
                .setIncarnation(0x5bd1e995_9d1b54a3L)
                .setSeq(4_711)
                .setElectable(true)
                .setAddress("host-51.example.org:8080")
                .putLabels("zone", "eu-1")
                .setHoldingEpoch(1_234)
                .build()
                .toByteArray();
    }

    @Benchmark
    public Validated<Command.CheckIn> checkInIsRead() throws InvalidProtocolBufferException {
        return checkIns.parse(CheckInRequest.parseFrom(writtenCheckIn));
    }

    @Benchmark
    public final byte[] renewalIsWritten() {
        return Renewal.newBuilder()
                .setHandle(51)
                .setSeq(4_711)
                .setHoldingEpoch(1_234)
                .build()
                .toByteArray();
    }

    @Benchmark
    public Validated<Command.Renewal> renewalIsRead() throws InvalidProtocolBufferException {
        return CheckInRequestParser.parse(Renewal.parseFrom(writtenRenewal));
    }

    @Benchmark
    public final byte[] responseIsWritten() {
        return checkInProtoMapper
                .toCheckInResponse(123_456, 1_234, checkInResult, FencingTokenIssuer.IssuedToken.NONE)
                .toByteArray();
    }

    @Benchmark
    public CheckInResponse responseIsRead() throws InvalidProtocolBufferException {
        return CheckInResponse.parseFrom(writtenResponse);
    }
}
