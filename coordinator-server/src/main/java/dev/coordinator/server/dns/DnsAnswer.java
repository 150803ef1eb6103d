package dev.coordinator.server.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Answer to a question.
 *
 * @param records all have the name of the question
 */
record DnsAnswer(Result result, List<ResourceRecord> records) {

    DnsAnswer {
        records = List.copyOf(records);
    }

    /** Answer for a name that exists. Equal records appear once (RFC 2181, section 5). */
    static DnsAnswer of(List<ResourceRecord> records) {
        Set<List<Object>> seen = new HashSet<>();
        List<ResourceRecord> distinct = new ArrayList<>();
        for (ResourceRecord record : records) {
            if (seen.add(List.of(record.type(), ByteBuffer.wrap(record.data())))) {
                distinct.add(record);
            }
        }
        return new DnsAnswer(distinct.isEmpty() ? Result.EMPTY : Result.ANSWERED, distinct);
    }

    static DnsAnswer without(Result result) {
        return new DnsAnswer(result, List.of());
    }

    /**
     * Record without its name.
     *
     * @param ttlSeconds how long a resolver may keep it
     * @param data the wire format of its data
     */
    @SuppressWarnings("ArrayRecordComponent") // Not compared.
    record ResourceRecord(DnsRecordType type, int ttlSeconds, byte[] data) {}

    /** Result of a query, as the metric counts it. */
    enum Result {
        ANSWERED(DnsResponseCode.NOERROR),
        /** The name exists, without such records. */
        EMPTY(DnsResponseCode.NOERROR),
        UNKNOWN_NAME(DnsResponseCode.NXDOMAIN),
        OTHER_ZONE(DnsResponseCode.REFUSED),
        /** The access rules don't let anonymous callers read the pool. */
        DENIED(DnsResponseCode.REFUSED),
        /** The source sends too many queries. */
        LIMITED(DnsResponseCode.REFUSED),
        /** No quorum, or overload. */
        FAILED(DnsResponseCode.SERVFAIL),
        MALFORMED(DnsResponseCode.FORMERR),
        UNSUPPORTED(DnsResponseCode.NOTIMP),
        UNSUPPORTED_EDNS(DnsResponseCode.BADVERS_OR_BADSIG);

        private final int code;

        Result(DnsResponseCode code) {
            this.code = code.intValue();
        }

        int code() {
            return code;
        }

        /** Whether resolvers may remember that there is nothing. */
        boolean isNegative() {
            return this == EMPTY || this == UNKNOWN_NAME;
        }

        boolean isAuthoritative() {
            return this == ANSWERED || isNegative();
        }
    }
}
