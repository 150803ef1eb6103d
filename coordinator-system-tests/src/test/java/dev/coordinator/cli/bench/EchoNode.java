package dev.coordinator.cli.bench;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Echo server in its own process, which shows the throughput of gRPC alone. */
final class EchoNode {

    private EchoNode() {}

    /** The port to listen on. */
    public static void main(String[] arguments) throws Exception {
        MethodDescriptor<byte[], byte[]> stream = ComparisonProtocol.echo(MethodType.BIDI_STREAMING);
        MethodDescriptor<byte[], byte[]> call = ComparisonProtocol.echo(MethodType.UNARY);
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])))
                .directExecutor()
                .addService(ServerServiceDefinition.builder("Echo")
                        .addMethod(stream, ServerCalls.asyncBidiStreamingCall(Echo::new))
                        .addMethod(call, ServerCalls.asyncUnaryCall((message, answers) -> {
                            answers.onNext(message);
                            answers.onCompleted();
                        }))
                        .build())
                .build()
                .start();
        server.awaitTermination();
    }

    private record Echo(StreamObserver<byte[]> answers) implements StreamObserver<byte[]> {

        @Override
        public void onNext(byte[] message) {
            answers.onNext(message);
        }

        @Override
        public void onError(Throwable left) {
            // The caller has disconnected.
        }

        @Override
        public void onCompleted() {
            answers.onCompleted();
        }
    }
}
