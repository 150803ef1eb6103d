package dev.coordinator.server.tls;

import dev.coordinator.common.io.BoundedTextFile;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ReloadedFiles;
import dev.coordinator.server.config.ReloadedFiles.FileReader;
import dev.coordinator.server.config.ReloadedFiles.ReloadStatus.Failure;
import dev.coordinator.time.Time;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCounted;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS of one listener, reloaded when its files change, by the rules of {@link ReloadedFiles}. Thread-safe. Open
 * connections are not closed; new ones use the new files.
 */
public final class ListenerTls {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);

    private final TlsFiles sources;
    private final Optional<HostPort> address;
    private final Time time;
    private final Map<ContextKey, ReloadingSslContext> contexts = new LinkedHashMap<>();
    private final ReloadedFiles<LoadedContexts> files;
    private final Map<CertificateEnd, Instant> lastExpiryWarnings = new HashMap<>();
    private @Nullable SslProvider loggedProvider;
    private Instant sessionsForgotten;
    private boolean isDistrustLogged;

    /**
     * Key of the contexts of one listener.
     *
     * @param prefersBoringSsl whether it uses BoringSSL if the keys in the files allow that
     */
    private record ContextKey(boolean server, List<String> protocols, boolean prefersBoringSsl) {}

    /**
     * What was made from the files.
     *
     * @param distrust why the other nodes reject the certificate; empty if they accept it, or for the API
     */
    private record LoadedContexts(
            TlsMaterial material, Optional<String> distrust, Map<ContextKey, SslContext> contexts) {}

    private ListenerTls(TlsFiles sources, Optional<HostPort> address, Time time) throws ConfigurationException {
        this.sources = sources;
        this.address = address;
        this.time = time;
        this.sessionsForgotten = time.instant();
        this.files = new ReloadedFiles<>(this::load, this::requireNoWorse, time);
    }

    private LoadedContexts load(FileReader reader) throws ConfigurationException {
        TlsMaterial material = TlsMaterial.parse(sources, reader, time.instant());
        // Builds a context even if none is used yet, to detect material that TLS rejects before anything listens.
        // With the JDK, because the folder for native libraries isn't known yet.
        SslContextFactory.server(sources, material, List.of(), SslProvider.JDK, time);
        Map<ContextKey, SslContext> fresh = new LinkedHashMap<>();
        for (ContextKey kind : contexts.keySet()) {
            fresh.put(kind, build(kind, material));
        }
        Optional<String> distrust = Optional.empty();
        if (sources.role().isPresent()) {
            distrust = material.findDistrust(time.instant())
                    .map(why -> "is not issued by an authority in "
                            + sources.authorities().orElseThrow() + ", so the other nodes reject it: " + why);
        }
        return new LoadedContexts(material, distrust, fresh);
    }

    /**
     * Rejects files with which nodes or clients could no longer connect. A node can start with such files, for example
     * if its clients use another name. So a flaw counts only if the files in use don't have it.
     */
    private void requireNoWorse(LoadedContexts inUse, LoadedContexts next) throws ConfigurationException {
        if (next.distrust().isPresent() && inUse.distrust().isEmpty()) {
            throw new ConfigurationException(
                    sources.certificate(), next.distrust().get());
        }
        if (address.isPresent() && isValidFor(inUse, address.get()) && !isValidFor(next, address.get())) {
            throw new ConfigurationException(
                    sources.certificate(),
                    "is for "
                            + String.join(
                                    ", ",
                                    SubjectAlternativeNames.list(next.material().certificate()))
                            + ", and no longer for " + address.get().host() + ", the " + sources.listener()
                            + " address of this node in cluster.nodes. If that is intended, restart the node");
        }
    }

    /**
     * Reads the files.
     *
     * @param address at which the listener is called. A reload must not remove it from the certificate
     * @throws ConfigurationException if they can't be used
     */
    public static ListenerTls open(TlsFiles sources, Optional<HostPort> address, Time time)
            throws ConfigurationException {
        ListenerTls opened = new ListenerTls(sources, address, time);
        if (BoundedTextFile.isWorldReadable(sources.key().path())) {
            LOG.warn(
                    "event=key-for-everyone file={} why=\"every user of this machine may read the private key: chmod"
                            + " 600\"",
                    sources.key().path());
        }
        opened.logLoaded();
        return opened;
    }

    /**
     * The context for incoming connections.
     *
     * @param protocols for ALPN, the preferred one first; empty: for the Raft port, without ALPN and with the JDK, which
     *     accepts whatever key another node has
     */
    public SslContext serverContext(List<String> protocols) {
        return context(new ContextKey(true, List.copyOf(protocols), !protocols.isEmpty()));
    }

    /** Whether a context uses BoringSSL at present. That can change when the files are reloaded. Never blocks. */
    public static boolean usesBoringSsl(SslContext context) {
        return context.sessionContext() instanceof OpenSslSessionContext;
    }

    /** The context for a connection from another node, with BoringSSL if the files allow that. */
    public SslContext boringSslServerContext() {
        return context(new ContextKey(true, List.of(), true));
    }

    /** Like {@link #clientContext}, with BoringSSL if the files allow that. It offers this name by ALPN. */
    public SslContext boringSslClientContext(String protocol) {
        return context(new ContextKey(false, List.of(protocol), true));
    }

    /**
     * The context for outgoing connections. The certificate of the server must name the host or address that was
     * called.
     */
    public SslContext clientContext() {
        return context(new ContextKey(false, List.of(), false));
    }

    /** The certificate in use, and whether the last change of the files was accepted. Never blocks. */
    public CertificateStatus status() {
        return CertificateStatus.of(
                sources.listener(), files.value().material(), files.status(), findDistrust(), time.instant());
    }

    /** Why nodes with the same authorities reject this listener's certificate; empty if they accept it, or for the API. */
    public Optional<String> findDistrust() {
        return files.value().distrust().map(why -> sources.certificate() + ": " + why);
    }

    /**
     * The last instant at which a client's certificate and the intermediates that it needs are valid.
     *
     * @param chain verified by TLS; the client's own certificate first
     */
    public Instant endOfClientChain(List<X509Certificate> chain) {
        return CertificateChain.end(chain, files.value().material().authorities());
    }

    /** Whether clients that connect to this address accept the certificate. */
    public boolean isValidFor(HostPort called) {
        return isValidFor(files.value(), called);
    }

    private static boolean isValidFor(LoadedContexts loaded, HostPort called) {
        return SubjectAlternativeNames.matchesHost(loaded.material().certificate(), called.certificateName());
    }

    /**
     * Reloads the files if they have changed; to be called about once a second, on a thread that may block on a disk.
     */
    public synchronized void tick() {
        switch (files.tick()) {
            case RELOADED -> {
                files.value().contexts().forEach((kind, next) -> {
                    ReloadingSslContext context = contexts.get(kind);
                    if (context != null) {
                        context.replace(next);
                    }
                });
                lastExpiryWarnings.clear();
                isDistrustLogged = false;
                logLoaded();
            }
            case REJECTED ->
                LOG.error(
                        "event=certificate-not-reloaded listener={} subject=\"{}\" why=\"{}\" then=\"the previous one"
                                + " remains in use\"",
                        sources.listener(),
                        status().subject(),
                        files.status().failure().map(Failure::why).orElse(""));
            case RESTORED -> LOG.info("event=certificate-as-before listener={}", sources.listener());
            case UNCHANGED -> {}
        }
        warnIfDistrusted();
        warnBeforeExpiry();
        Instant now = time.instant();
        if (Duration.between(sessionsForgotten, now).abs().toSeconds() >= SslContextFactory.SESSION_SECONDS) {
            sessionsForgotten = now;
            forgetSessions();
        }
    }

    /**
     * Replaces the contexts for incoming connections, so that every client must present its certificate again. The
     * timeout of sessions is not enough: BoringSSL ignores it, and with the JDK each resumption yields a new ticket.
     */
    private void forgetSessions() {
        contexts.forEach((kind, context) -> {
            if (kind.server()) {
                context.replace(buildFromFilesInUse(kind));
            }
            context.freeUnused();
        });
    }

    private void logLoaded() {
        CertificateStatus status = status();
        LOG.info(
                "event=certificate-loaded listener={} subject=\"{}\" names={} not-after={}",
                status.listener(),
                status.subject(),
                status.names(),
                status.notAfter());
        files.value().material().leftOut().stream()
                .limit(1)
                .forEach(spare -> LOG.warn(
                        "event=certificate-left-out listener={} subject=\"{}\" not-after={} why=\"it is not valid now;"
                                + " only clients that trust a certificate below it can connect\"",
                        status.listener(),
                        TlsMaterial.subject(spare),
                        spare.getNotAfter().toInstant()));
    }

    private void warnIfDistrusted() {
        if (!isDistrustLogged) {
            isDistrustLogged = true;
            findDistrust()
                    .ifPresent(why ->
                            LOG.warn("event=certificate-distrusted listener={} why=\"{}\"", sources.listener(), why));
        }
    }

    /** Logs each certificate that needs attention, once a day. */
    private void warnBeforeExpiry() {
        Instant now = time.instant();
        for (CertificateEnd end : status().ends()) {
            if (now.isAfter(end.warnFrom())
                    && now.isAfter(
                            lastExpiryWarnings.getOrDefault(end, Instant.EPOCH).plus(Duration.ofDays(1)))) {
                lastExpiryWarnings.put(end, now);
                LOG.warn(
                        "event=certificate-expires listener={} subject=\"{}\" not-after={}",
                        sources.listener(),
                        end.subject(),
                        end.notAfter());
            }
        }
    }

    private synchronized SslContext context(ContextKey kind) {
        return contexts.computeIfAbsent(kind, _ -> new ReloadingSslContext(buildFromFilesInUse(kind)));
    }

    private SslContext buildFromFilesInUse(ContextKey kind) {
        try {
            return build(kind, files.value().material());
        } catch (ConfigurationException e) {
            throw new IllegalStateException("TLS rejects material that was validated", e);
        }
    }

    private SslContext build(ContextKey kind, TlsMaterial from) throws ConfigurationException {
        if (!kind.prefersBoringSsl()) {
            return build(kind, from, SslProvider.JDK);
        }
        Optional<String> reasonForJdk = TlsProviders.reasonForJdk(from);
        if (reasonForJdk.isEmpty()) {
            try {
                SslContext context = build(kind, from, SslProvider.OPENSSL);
                logProviderIfChanged(Optional.empty());
                return context;
            } catch (ConfigurationException rejected) {
                // It parses keys and certificates more strictly than the JDK.
                reasonForJdk = Optional.of("BoringSSL rejects the key or a certificate");
            }
        }
        logProviderIfChanged(reasonForJdk);
        return build(kind, from, SslProvider.JDK);
    }

    private void logProviderIfChanged(Optional<String> reasonForJdk) {
        SslProvider provider = reasonForJdk.isPresent() ? SslProvider.JDK : SslProvider.OPENSSL;
        if (!provider.equals(loggedProvider)) {
            loggedProvider = provider;
            LOG.info(
                    "event=tls-provider listener={} provider={}",
                    sources.listener(),
                    reasonForJdk.map(why -> "JDK why=\"" + why + "\"").orElse("BoringSSL"));
        }
    }

    private SslContext build(ContextKey kind, TlsMaterial from, SslProvider provider) throws ConfigurationException {
        return kind.server()
                ? SslContextFactory.server(sources, from, kind.protocols(), provider, time)
                : SslContextFactory.client(sources, from, kind.protocols(), provider, time);
    }

    /**
     * SSL context that delegates to the latest one, which is replaced when the files change. A connection keeps the
     * context that was current when it began.
     *
     * <p>This way a key is never combined with the certificate of another key, and a session can't be resumed after the
     * trusted authorities have changed. Both could happen if only the keys inside one context were replaced.
     */
    static final class ReloadingSslContext extends SslContext {

        private volatile SslContext current;

        /** Earlier contexts of BoringSSL that are not freed yet. */
        private final List<ReferenceCounted> replaced = new ArrayList<>();

        ReloadingSslContext(SslContext first) {
            current = first;
        }

        synchronized void replace(SslContext next) {
            if (current instanceof ReferenceCounted inNativeMemory) {
                replaced.add(inNativeMemory);
            }
            current = next;
        }

        /**
         * Frees the replaced contexts that no connection uses. Otherwise only their finalizers would, after a full garbage
         * collection. One that is in use must keep this reference, which its finalizer would release a second time.
         */
        synchronized void freeUnused() {
            replaced.removeIf(context -> context.refCnt() == 1 && context.release());
        }

        synchronized int countReplaced() {
            return replaced.size();
        }

        @Override
        public boolean isClient() {
            return current.isClient();
        }

        @Override
        public List<String> cipherSuites() {
            return current.cipherSuites();
        }

        @Override
        @SuppressWarnings("deprecation") // Of the method that is to be overridden.
        public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return current.applicationProtocolNegotiator();
        }

        @Override
        public synchronized SSLEngine newEngine(ByteBufAllocator allocator) {
            return current.newEngine(allocator);
        }

        @Override
        public synchronized SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
            return current.newEngine(allocator, peerHost, peerPort);
        }

        /** The handler of BoringSSL's own context reads several records in one call. */
        @Override
        protected synchronized SslHandler newHandler(ByteBufAllocator allocator, boolean startTls) {
            return current.newHandler(allocator);
        }

        @Override
        protected synchronized SslHandler newHandler(
                ByteBufAllocator allocator, String peerHost, int peerPort, boolean startTls) {
            return current.newHandler(allocator, peerHost, peerPort);
        }

        @Override
        public SSLSessionContext sessionContext() {
            return current.sessionContext();
        }
    }

    /**
     * Status of a listener's certificate.
     *
     * @param listener its name
     * @param names the subject alternative names, {@code DNS:n1.example}
     * @param notAfter the last instant at which it is valid
     * @param ends of all certificates on which the listener depends, its own first
     * @param loaded when the certificate in use was read
     * @param failure why the present content of the files is not used; empty: it is
     * @param distrust why the other nodes reject the certificate in use; empty if they accept it, or for the API
     */
    public record CertificateStatus(
            String listener,
            String subject,
            List<String> names,
            Instant notBefore,
            Instant notAfter,
            List<CertificateEnd> ends,
            Instant loaded,
            Optional<Failure> failure,
            Optional<String> distrust) {

        static CertificateStatus of(
                String listener,
                TlsMaterial tlsMaterial,
                ReloadedFiles.ReloadStatus files,
                Optional<String> distrust,
                Instant now) {
            X509Certificate own = tlsMaterial.certificate();
            return new CertificateStatus(
                    listener,
                    TlsMaterial.subject(own),
                    SubjectAlternativeNames.list(own),
                    own.getNotBefore().toInstant(),
                    own.getNotAfter().toInstant(),
                    tlsMaterial.ends(now),
                    files.loaded(),
                    files.failure(),
                    distrust);
        }

        /** The earliest expiry among the trusted authorities; empty: there are none. */
        public Optional<Instant> authoritiesNotAfter() {
            return ends.stream()
                    .filter(end -> end.use().isAuthority())
                    .map(CertificateEnd::notAfter)
                    .min(Instant::compareTo);
        }

        /** The earliest of these times among all certificates. */
        public Instant earliest(Function<CertificateEnd, Instant> time) {
            return ends.stream().map(time).min(Instant::compareTo).orElseThrow();
        }
    }
}
