package dev.coordinator.cli.certs;

import com.google.protobuf.Struct;
import dev.coordinator.cli.certs.CertificateAuthority.CertificateSubject;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.common.text.DurationText;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "certs",
        description = {
            "Create certificates for nodes and clients, and their authority.",
            "",
            "The authority is created once and reused. For each node and client, NAME.crt and NAME.key "
                    + "are written (ECDSA on P-256), readable by their owner only. Existing files are only "
                    + "replaced with --renew; the authority is never replaced.",
        },
        footer = {
            "",
            "  coordctl certs pki --node n1=10.0.0.1,n1.example --node n2=10.0.0.2 \\",
            "    --node n3=10.0.0.3 --client ops",
            "  coordctl certs pki --renew",
            "",
            "Copy ca.crt, NAME.crt and NAME.key to the machine of each node and client. Keep ca.key off these machines:"
                    + " it can issue a certificate for any node and any client.",
        })
public final class CertsCommand extends CliCommand {

    private static final int DAYS_A_YEAR = 365;
    private static final int MAX_DAYS = 100 * DAYS_A_YEAR;

    @Parameters(paramLabel = "DIR", description = "Directory of the files; created if it does not exist.")
    private Path path = Path.of("");

    @Option(
            names = "--node",
            paramLabel = "NAME=HOST,...",
            order = 1,
            description = "A node, with the host names and addresses of its api and raft ports. May be repeated.")
    private List<String> nodes = List.of();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            order = 2,
            description = "A client: a person or an application. May be repeated.")
    private List<String> clients = List.of();

    @Option(
            names = "--renew",
            order = 3,
            description = "Replace existing certificates and keys; without --node and --client, those of all nodes and "
                    + "clients.")
    private boolean renew;

    @Option(
            names = "--days",
            paramLabel = "N",
            order = 4,
            description =
                    "Validity of certificates in days, at most until the authority ends. Default: ${DEFAULT-VALUE}.")
    private int days = DAYS_A_YEAR;

    @Option(
            names = "--ca-days",
            paramLabel = "N",
            order = 5,
            description = "Validity of a new authority in days. Default: ${DEFAULT-VALUE}.")
    private int authorityDays = 10 * DAYS_A_YEAR;

    @Option(
            names = "--ca-name",
            paramLabel = "TEXT",
            order = 6,
            description = "Name of a new authority. Default: ${DEFAULT-VALUE}.")
    private String authorityName = "Coordinator authority";

    @Override
    public Integer call() {
        CommonOptions.requireRange("--days", days, 1, MAX_DAYS);
        CommonOptions.requireRange("--ca-days", authorityDays, 1, MAX_DAYS);
        if (authorityName.isBlank() || authorityName.length() > 64) {
            throw new UsageException("--ca-name must have 1 to 64 characters, and not only spaces.");
        }
        if (path.toString().equals("-")) {
            throw new UsageException("DIR must be a directory, not standard output.");
        }
        CertificateDirectory directory = new CertificateDirectory(path);
        try {
            List<CertificateSubject> subjects = subjects(directory);
            if (renew) {
                directory.requireAuthority();
            } else {
                requireNew(directory, subjects);
            }
            issue(directory, subjects);
            return ExitStatus.OK.code();
        } catch (FileAlreadyExistsException exists) {
            context.printError(exists.getFile() + " already exists. Nothing was changed. Use --renew to replace it.");
        } catch (IOException | GeneralSecurityException failed) {
            context.printError("Certificates could not be created: " + failed.getMessage() + ".");
        }
        return ExitStatus.FAILED.code();
    }

    private List<CertificateSubject> subjects(CertificateDirectory directory) throws IOException {
        List<CertificateSubject> subjects = new ArrayList<>();
        try {
            nodes.forEach(text -> subjects.add(CertificateSubject.node(text)));
            clients.forEach(name -> subjects.add(CertificateSubject.client(name)));
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage() + ".");
        }
        Set<String> names = new HashSet<>();
        for (CertificateSubject subject : subjects) {
            if (!names.add(subject.name())) {
                throw new UsageException("'" + subject.name() + "' is given twice.");
            }
        }
        if (subjects.isEmpty() && renew) {
            directory.requireAuthority();
            return directory.subjects();
        }
        if (subjects.isEmpty()) {
            throw new UsageException("Choose at least one of --node NAME=HOST,..., --client NAME or --renew.");
        }
        return subjects;
    }

    private static void requireNew(CertificateDirectory directory, List<CertificateSubject> subjects)
            throws FileAlreadyExistsException {
        for (CertificateSubject subject : subjects) {
            if (directory.has(subject.name())) {
                throw new FileAlreadyExistsException(
                        directory.certificate(subject.name()).toString());
            }
        }
    }

    private void issue(CertificateDirectory directory, List<CertificateSubject> subjects)
            throws IOException, GeneralSecurityException {
        Instant now = context.time().instant();
        Path authorityFile = directory.certificate(CertificateDirectory.AUTHORITY);
        for (CertificateSubject subject : subjects) {
            directory.requireRegularFiles(subject.name());
        }
        directory.requireRegularFiles(CertificateDirectory.AUTHORITY);
        directory.create();
        CertificateAuthority authority;
        if (directory.has(CertificateDirectory.AUTHORITY)) {
            authority = directory.validAuthority(now);
        } else {
            authority = CertificateAuthority.create(authorityName, now, Duration.ofDays(authorityDays));
            directory.write(CertificateDirectory.AUTHORITY, authority.certificate(), authority.key(), false);
            context.printUnlessJson("Authority " + authorityFile + ", valid for " + authorityDays + " days; keep "
                    + directory.key(CertificateDirectory.AUTHORITY) + " off the nodes.");
        }
        Instant wanted = now.plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.SECONDS);
        boolean isShortened = wanted.isAfter(authority.end());
        Instant end = isShortened ? authority.end() : wanted;
        String validity = isShortened ? "until " + end + ", when the authority ends" : "for " + days + " days";
        for (CertificateSubject subject : subjects) {
            CertificateAuthority.Issued issued = authority.issue(subject, now, end);
            directory.write(subject.name(), issued.certificate(), issued.key(), renew);
            context.printUnlessJson((subject.isNode() ? "Node " : "Client ") + directory.certificate(subject.name())
                    + (subject.hosts().isEmpty() ? "" : " for " + String.join(", ", subject.hosts())) + ", valid "
                    + validity + ".");
        }
        directory.updateBrowserRoot(directory.subjects().stream()
                .flatMap(subject -> subject.hosts().stream())
                .toList());
        if (isShortened) {
            context.printNotice("The authority ends in "
                    + DurationText.rough(Duration.between(now, end).toMillis())
                    + ", and so do these certificates. Replace it before then: see docs/operate/tls.md.");
        }
        List<Struct> created =
                subjects.stream().map(each -> json(directory, each)).toList();
        JsonObjectBuilder result = new JsonObjectBuilder()
                .with("authority", authorityFile.toString())
                .with("made", created);
        if (isShortened) {
            result.with("shortenedTo", end.toString());
        }
        context.printIfJson(result.build());
    }

    private static Struct json(CertificateDirectory directory, CertificateSubject subject) {
        return new JsonObjectBuilder()
                .with("name", subject.name())
                .with("node", subject.isNode())
                .withTexts("hosts", subject.hosts())
                .with("certificate", directory.certificate(subject.name()).toString())
                .with("key", directory.key(subject.name()).toString())
                .build();
    }
}
