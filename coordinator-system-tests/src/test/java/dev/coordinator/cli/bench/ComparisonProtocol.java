package dev.coordinator.cli.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import dev.coordinator.gateway.http.RawMarshaller;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/** Requests for the servers that benchmarks compare with, such as etcd. */
final class ComparisonProtocol {

    private static final int LEASE_ID = 1;
    private static final int GRANT_TTL = 1;
    private static final int GRANT_ID = 2;
    private static final int ANSWERED_TTL = 3;

    private ComparisonProtocol() {}

    /** A gRPC method without generated classes. */
    static MethodDescriptor<byte[], byte[]> method(MethodType type, String name) {
        return MethodDescriptor.newBuilder(RawMarshaller.INSTANCE, RawMarshaller.INSTANCE)
                .setType(type)
                .setFullMethodName(name)
                .build();
    }

    /** A call that only returns a response. */
    static MethodDescriptor<byte[], byte[]> echo(MethodType type) {
        return method(type, "Echo/" + type);
    }

    /** etcd's renewal of a lease; the server reads one message or many by the same method. */
    static MethodDescriptor<byte[], byte[]> keepAlive(MethodType type) {
        return method(type, "etcdserverpb.Lease/LeaseKeepAlive");
    }

    static MethodDescriptor<byte[], byte[]> grant() {
        return method(MethodType.UNARY, "etcdserverpb.Lease/LeaseGrant");
    }

    static byte[] keepAlive(long lease) {
        return message(LEASE_ID, lease);
    }

    static byte[] grant(long lease, long ttlSeconds) {
        return message(GRANT_TTL, ttlSeconds, GRANT_ID, lease);
    }

    /** etcd's committed write. The renewal of a Kubernetes lease is one. */
    static MethodDescriptor<byte[], byte[]> put() {
        return method(MethodType.UNARY, "etcdserverpb.KV/Put");
    }

    /** Fields: the key, and a short value. */
    static byte[] put(String key) {
        return UnknownFieldSet.newBuilder()
                .addField(1, text(key))
                .addField(2, text("holder"))
                .build()
                .toByteArray();
    }

    private static UnknownFieldSet.Field text(String value) {
        return UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8(value))
                .build();
    }

    static MethodDescriptor<byte[], byte[]> campaign() {
        return method(MethodType.UNARY, "v3electionpb.Election/Campaign");
    }

    /** Fields: the name of the election, and the lease. */
    static byte[] campaign(String election, long lease) {
        return UnknownFieldSet.newBuilder()
                .addField(1, text(election))
                .addField(2, UnknownFieldSet.Field.newBuilder().addVarint(lease).build())
                .build()
                .toByteArray();
    }

    static MethodDescriptor<byte[], byte[]> resign() {
        return method(MethodType.UNARY, "v3electionpb.Election/Resign");
    }

    /** Its only field is the leader's key, which is the second field of the campaign's response. */
    static byte[] resign(byte[] campaignResponse) {
        try {
            return UnknownFieldSet.newBuilder()
                    .addField(1, UnknownFieldSet.parseFrom(campaignResponse).getField(2))
                    .build()
                    .toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static MethodDescriptor<byte[], byte[]> range() {
        return method(MethodType.UNARY, "etcdserverpb.KV/Range");
    }

    /** The range of the keys that begin with the election's name and a slash. The character after the slash is 0. */
    static byte[] candidatesOf(String election) {
        return UnknownFieldSet.newBuilder()
                .addField(1, text(election + "/"))
                .addField(2, text(election + "0"))
                .build()
                .toByteArray();
    }

    static long keyCount(byte[] rangeResponse) {
        return number(rangeResponse, 4);
    }

    /** Whether a keep-alive has renewed the lease. */
    static boolean isKept(byte[] answer) {
        return number(answer, ANSWERED_TTL) > 0;
    }

    /** The number at a path of field numbers; 0 if it is absent. */
    static long number(byte[] message, int... path) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(message);
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) != path[0]) {
                    in.skipField(tag);
                } else if (path.length == 1) {
                    return in.readInt64();
                } else {
                    return number(in.readByteArray(), Arrays.copyOfRange(path, 1, path.length));
                }
            }
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Numbers of fields, each with its value. */
    private static byte[] message(long... fields) {
        byte[] bytes = new byte[64];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            for (int at = 0; at < fields.length; at += 2) {
                out.writeInt64((int) fields[at], fields[at + 1]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Arrays.copyOf(bytes, out.getTotalBytesWritten());
    }
}
