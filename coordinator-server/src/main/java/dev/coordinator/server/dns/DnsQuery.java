package dev.coordinator.server.dns;

import dev.coordinator.server.dns.DnsAnswer.ResourceRecord;
import dev.coordinator.server.dns.DnsAnswer.Result;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * DNS query. Netty's codec reads it; the response is written here, because that codec neither compresses names nor
 * truncates.
 *
 * @param question in wire format, to be repeated byte for byte; empty if it can't be read
 * @param name in lower case, without the final dot
 * @param edns if the query has an OPT record
 * @param error why the query can't be answered
 */
@SuppressWarnings("ArrayRecordComponent") // Not compared.
record DnsQuery(
        int id,
        int flags,
        byte[] question,
        String name,
        DnsRecordType type,
        int dnsClass,
        Optional<Edns> edns,
        Optional<Result> error) {

    /** Maximum size of a response over UDP: passes all usual networks in one piece, and bounds amplification. */
    static final int MAX_DATAGRAM_BYTES = 1_232;

    private static final int MIN_DATAGRAM_BYTES = 512;
    private static final int MAX_MESSAGE_BYTES = 65_535;
    private static final int HEADER_BYTES = 12;
    private static final int OPT_BYTES = 11;

    /** Size of a record with a compressed name, without its data. */
    private static final int RECORD_BYTES = 12;

    private static final int RESPONSE = 0x8000;
    private static final int OPCODE = 0x7800;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;

    /** Compressed name: refers to the question, which follows the header. */
    private static final int NAME_OF_QUESTION = 0xC000 | HEADER_BYTES;

    /**
     * Extension of the query (RFC 6891).
     *
     * @param maxBytes of a response over UDP
     * @param dnssecOk repeated in the response; there are no signatures
     */
    record Edns(int maxBytes, int version, boolean dnssecOk) {

        private static Edns of(DnsRecord opt) {
            long extension = opt.timeToLive();
            return new Edns(opt.dnsClass(), (int) (extension >> 16) & 0xff, (extension & 0x8000) != 0);
        }
    }

    /** Decodes a message; empty if it isn't a query and must not be answered. */
    static Optional<DnsQuery> parse(ByteBuf message) {
        ByteBuf in = message.slice();
        if (in.readableBytes() < HEADER_BYTES || (in.getUnsignedShort(2) & RESPONSE) != 0) {
            return Optional.empty();
        }
        int id = in.readUnsignedShort();
        int flags = in.readUnsignedShort();
        if ((flags & OPCODE) != 0) {
            return Optional.of(unreadable(id, flags, message, Result.UNSUPPORTED));
        }
        try {
            return Optional.of(parse(id, flags, in));
        } catch (Exception malformed) {
            return Optional.of(unreadable(id, flags, message, Result.MALFORMED));
        }
    }

    private static DnsQuery unreadable(int id, int flags, ByteBuf message, Result error) {
        return new DnsQuery(
                id,
                flags,
                new byte[0],
                "",
                DnsRecordType.ANY,
                DnsRecord.CLASS_NONE,
                ednsOf(message.slice()),
                Optional.of(error));
    }

    /** An error for a query with an OPT record has one, too. Otherwise the client concludes that EDNS is the problem. */
    private static Optional<Edns> ednsOf(ByteBuf in) {
        try {
            int questions = in.skipBytes(2 * Short.BYTES).readUnsignedShort();
            int records = in.readUnsignedShort() + in.readUnsignedShort() + in.readUnsignedShort();
            for (int i = 0; i < questions; i++) {
                var _ = DnsRecordDecoder.DEFAULT.decodeQuestion(in);
            }
            return readEdns(in, records);
        } catch (Exception malformed) {
            return Optional.empty();
        }
    }

    private static Optional<Edns> readEdns(ByteBuf in, int records) throws Exception {
        Optional<Edns> edns = Optional.empty();
        for (int i = 0; i < records; i++) {
            DnsRecord record = DnsRecordDecoder.DEFAULT.decodeRecord(in);
            require(record != null);
            ReferenceCountUtil.release(record);
            if (record.type().equals(DnsRecordType.OPT)) {
                require(edns.isEmpty());
                edns = Optional.of(Edns.of(record));
            }
        }
        return edns;
    }

    /** The decoder throws unspecified exceptions. */
    private static DnsQuery parse(int id, int flags, ByteBuf in) throws Exception {
        int questions = in.readUnsignedShort();
        int records = in.readUnsignedShort() + in.readUnsignedShort() + in.readUnsignedShort();
        DnsQuestion question = DnsRecordDecoder.DEFAULT.decodeQuestion(in);
        byte[] bytes = ByteBufUtil.getBytes(in, HEADER_BYTES, in.readerIndex() - HEADER_BYTES);
        String name = question.name().equals(".") ? "" : question.name();
        // Several questions have no defined answer (RFC 9619). Other lengths mean pointers or characters beyond ASCII.
        require(questions == 1 && bytes.length == name.length() + 1 + 4);
        Optional<Edns> edns = readEdns(in, records);
        boolean isUnsupported = edns.isPresent() && edns.get().version() != 0;
        return new DnsQuery(
                id,
                flags,
                bytes,
                name.isEmpty() ? "" : name.substring(0, name.length() - 1).toLowerCase(Locale.ROOT),
                question.type(),
                question.dnsClass(),
                edns,
                isUnsupported ? Optional.of(Result.UNSUPPORTED_EDNS) : Optional.empty());
    }

    /** Whether this is the query with which CoreDNS checks the health of a server. */
    boolean isHealthCheck() {
        return name.isEmpty() && type.equals(DnsRecordType.NS);
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw new CorruptedFrameException();
        }
    }

    /**
     * Encodes the response.
     *
     * @param soa record for negative answers, in wire format
     * @param isDatagram whether the client can repeat the query over TCP if not all records fit
     */
    ByteBuf respond(DnsAnswer answer, byte[] soa, boolean isDatagram) {
        int maxBytes = isDatagram ? maxDatagramBytes() : MAX_MESSAGE_BYTES;
        int end = maxBytes - (edns.isPresent() ? OPT_BYTES : 0);
        int code = answer.result().code();
        int header = RESPONSE
                | (flags & (OPCODE | RECURSION_DESIRED))
                | (answer.result().isAuthoritative() ? AUTHORITATIVE : 0)
                | (code & 0xf);
        ByteBuf out = Unpooled.buffer(MIN_DATAGRAM_BYTES, maxBytes);
        out.writeShort(id)
                .writeShort(header)
                .writeShort(question.length == 0 ? 0 : 1)
                .writeZero(6);
        out.writeBytes(question);
        int written = 0;
        for (ResourceRecord record : rotated(answer.records())) {
            if (out.writerIndex() + RECORD_BYTES + record.data().length > end) {
                out.setShort(2, header | TRUNCATED);
                break;
            }
            out.writeShort(NAME_OF_QUESTION)
                    .writeShort(record.type().intValue())
                    .writeShort(DnsRecord.CLASS_IN);
            out.writeInt(record.ttlSeconds()).writeShort(record.data().length).writeBytes(record.data());
            written++;
        }
        out.setShort(6, written);
        if (answer.result().isNegative() && out.writerIndex() + soa.length <= end) {
            out.writeBytes(soa).setShort(8, 1);
        }
        edns.ifPresent(extension -> {
            out.writeByte(0).writeShort(DnsRecordType.OPT.intValue()).writeShort(MAX_DATAGRAM_BYTES);
            out.writeInt(code >> 4 << 24 | (extension.dnssecOk() ? 0x8000 : 0)).writeShort(0);
            out.setShort(10, 1);
        });
        return out;
    }

    private int maxDatagramBytes() {
        int wanted = edns.map(Edns::maxBytes).orElse(MIN_DATAGRAM_BYTES);
        return Math.clamp(wanted, MIN_DATAGRAM_BYTES, MAX_DATAGRAM_BYTES);
    }

    /** Many clients use the first record, so each query gets another one. Ids are random. */
    private List<ResourceRecord> rotated(List<ResourceRecord> records) {
        List<ResourceRecord> rotated = new ArrayList<>(records);
        Collections.rotate(rotated, id);
        return rotated;
    }
}
