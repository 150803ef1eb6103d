package dev.coordinator.server.dns;

import static dev.coordinator.testing.Timeouts.PATIENCE;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryEncoder;
import io.netty.handler.codec.dns.DatagramDnsResponseDecoder;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Locale;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/** DNS clients for tests: the JDK's, and one that encodes queries and prints responses with Netty's codec. */
public final class Dig {

    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 53);

    private Dig() {}

    /** Sends a query to this machine. */
    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // The JDK has no other DNS client. It reads no objects here.
    public static Attribute resolve(int port, String name, String type) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + port);
        // The default is one second, also for TCP. After that the client silently returns the truncated response.
        environment.put("com.sun.jndi.dns.timeout.initial", Long.toString(PATIENCE.toMillis()));
        environment.put("com.sun.jndi.dns.timeout.retries", "2");
        InitialDirContext context = new InitialDirContext(environment);
        try {
            return context.getAttributes(name, new String[] {type}).get(type);
        } finally {
            context.close();
        }
    }

    static byte[] query(String name, String type) {
        EmbeddedChannel encoder = new EmbeddedChannel(new DatagramDnsQueryEncoder());
        DatagramDnsQuery query = new DatagramDnsQuery(ANY, ANY, 0x1200);
        query.setRecursionDesired(true);
        query.addRecord(DnsSection.QUESTION, new DefaultDnsQuestion(name, DnsRecordType.valueOf(type)));
        encoder.writeOutbound(query);
        DatagramPacket packet = encoder.readOutbound();
        byte[] bytes = new byte[packet.content().readableBytes()];
        packet.content().readBytes(bytes);
        packet.release();
        return bytes;
    }

    static DnsResponse response(ByteBuf message) {
        EmbeddedChannel decoder = new EmbeddedChannel(new DatagramDnsResponseDecoder());
        decoder.writeInbound(new DatagramPacket(message, ANY, ANY));
        return decoder.readInbound();
    }

    /** Response code and records of the answer: {@code NOERROR, A 1 10.0.0.7}. */
    static String print(ByteBuf message) {
        DnsResponse response = response(message);
        List<String> parts = new ArrayList<>();
        parts.add(response.code().toString().replaceAll("\\(.*", "").toUpperCase(Locale.ROOT));
        for (int i = 0; i < response.count(DnsSection.ANSWER); i++) {
            DnsRawRecord record = response.recordAt(DnsSection.ANSWER, i);
            parts.add(record.type().name() + " " + record.timeToLive() + " " + data(record));
        }
        return String.join(", ", parts);
    }

    private static String data(DnsRawRecord record) {
        ByteBuf data = record.content();
        return switch (record.type().name()) {
            case "A", "AAAA" -> {
                byte[] ip = new byte[data.readableBytes()];
                data.readBytes(ip);
                yield NetUtil.bytesToIpAddress(ip);
            }
            case "SRV" ->
                data.readUnsignedShort() + " " + data.readUnsignedShort() + " " + data.readUnsignedShort() + " "
                        + DefaultDnsRecordDecoder.decodeName(data);
            default -> DefaultDnsRecordDecoder.decodeName(data);
        };
    }

    static ByteBuf bytes(byte[]... parts) {
        return Unpooled.wrappedBuffer(parts);
    }
}
