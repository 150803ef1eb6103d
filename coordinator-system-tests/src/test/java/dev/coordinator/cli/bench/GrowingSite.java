package dev.coordinator.cli.bench;

import com.google.gson.Gson;
import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.time.Time;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Program that runs the instances of one cluster, which are added in steps. It reads a request per line, and responds
 * with a line of JSON. {@link SiteProcess} starts it.
 */
final class GrowingSite {

    static final Duration PATIENCE = Duration.ofSeconds(100);

    /** As the longest interval: instances check in when the cluster asks for it. */
    static final Duration AS_ASKED = Duration.ofHours(1);

    /** The instances of one step start over at least one check-in interval, so that their renewals are spread over it. */
    private static final int MIN_RAMP_SECONDS = 30;

    /** More would overload small nodes, which then hold the memory of failed connections. */
    private static final int MAX_STARTS_PER_SECOND = 85;

    private final SiteInstance.Connector connector;
    private final List<Site> steps = new ArrayList<>();
    private int instances;

    /** The {@link SiteTotals} of all steps together. */
    record InstanceCounts(
            int started,
            int served,
            int primaries,
            int lostLeases,
            int interruptions,
            int waiting,
            List<String> unexpected) {}

    /** The check-ins since the end of the previous phase. */
    record PhaseCheckIns(long responses, double p99Millis, Map<String, Long> failures) {}

    private GrowingSite(SiteInstance.Connector connector) {
        this.connector = connector;
    }

    /** Runs until the input ends. Arguments: the contender, the CA, the certificate, its key, and the nodes. */
    public static void main(String[] arguments) throws IOException {
        PrintStream responses = System.out;
        System.setOut(System.err); // For the log.
        ClientTls tls = ClientTls.trusting(Path.of(arguments[1])).showing(Path.of(arguments[2]), Path.of(arguments[3]));
        List<String> nodes = List.of(arguments).subList(4, arguments.length);
        SiteConnections connections = ComparedClusters.siteConnections(nodes, ComparedClusters.credentials(tls));
        GrowingSite site = new GrowingSite(Contender.valueOf(arguments[0]).clients(connections::channel));
        Gson gson = new Gson();
        try (BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            requests.lines().forEach(request -> responses.println(gson.toJson(site.respond(request))));
        }
    }

    private Record respond(String request) {
        String[] words = request.split(" ", -1);
        return switch (words[0]) {
            case "grow-to" -> growTo(Integer.parseInt(words[1]));
            case "count" -> count();
            case "end-phase" -> endPhase();
            default -> throw new IllegalArgumentException("unknown request " + request);
        };
    }

    private InstanceCounts growTo(int size) {
        int earlier = instances;
        if (size > earlier) {
            steps.add(Site.start(
                    Time.system(),
                    new Site.SitePlan(
                            "site-" + size + "-",
                            size - earlier,
                            ContenderNodes.COUNT,
                            Duration.ofSeconds(Math.max(MIN_RAMP_SECONDS, (size - earlier) / MAX_STARTS_PER_SECOND)),
                            AS_ASKED,
                            ConnectTurns.USUAL),
                    (instance, node, loop, listener) -> connector.connect(earlier + instance, node, loop, listener)));
            instances = size;
        }
        return count();
    }

    private InstanceCounts count() {
        return new InstanceCounts(
                instances,
                sum(SiteTotals::served),
                sum(SiteTotals::primaries),
                sum(SiteTotals::lostLeases),
                sum(SiteTotals::interruptions),
                sum(SiteTotals::waiting),
                steps.stream()
                        .flatMap(step -> step.totals().unexpected().stream())
                        .toList());
    }

    private int sum(ToIntFunction<SiteTotals> count) {
        return steps.stream().map(Site::totals).mapToInt(count).sum();
    }

    private PhaseCheckIns endPhase() {
        LatencyRecorder all = new LatencyRecorder();
        steps.forEach(step -> all.add(step.run(Duration.ZERO, totals -> true, part -> {})));
        return new PhaseCheckIns(all.responses(), all.percentile(99) / 1e6, all.failures());
    }
}
