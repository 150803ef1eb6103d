package dev.coordinator.server.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.util.List;

/**
 * Answer to a question.
 *
 * @param records all have the name of the question
 */
record DnsAnswer(Result result, List<ResourceRecord> records) {

    DnsAnswer {
        records = List.copyOf(records);
    }

    /** Answer for a name that exists. */
    static DnsAnswer of(List<ResourceRecord> records) {
        return new DnsAnswer(records.isEmpty() ? Result.EMPTY : Result.ANSWERED, records);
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
