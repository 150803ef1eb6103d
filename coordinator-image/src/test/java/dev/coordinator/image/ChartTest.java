package dev.coordinator.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.AccessControl.AuthenticationResult.Authenticated;
import dev.coordinator.server.auth.Authentication;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/** The Helm chart renders objects that Kubernetes accepts, with settings that a node accepts. */
final class ChartTest {

    private static final Path DEPLOY = Path.of("..", "deploy");
    private static final Path CHART = DEPLOY.resolve("kubernetes/chart");
    private static final Path RENDERED = DEPLOY.resolve("kubernetes/coordinator.yaml");

    private static final Map<String, Class<? extends HasMetadata>> KINDS = Map.of(
            "StatefulSet", StatefulSet.class,
            "ConfigMap", ConfigMap.class,
            "Service", Service.class,
            "NetworkPolicy", NetworkPolicy.class,
            "PodDisruptionBudget", PodDisruptionBudget.class,
            "Issuer", Issuer.class,
            "Certificate", Certificate.class,
            "ServiceMonitor", ServiceMonitor.class);

    /** Rejects unknown fields, which the model classes would collect otherwise. */
    private static final ObjectMapper STRICT = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .annotationIntrospector(new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(MapperConfig<?> config, Annotated annotated) {
                    return false;
                }
            })
            .build();

    @Test
    void helmFindsNoMistake() {
        assertThat(new Helm(CHART).lint().call())
                .satisfies(result -> assertThat(result.isFailed())
                        .as(result.getMessages().toString())
                        .isFalse());
    }

    @Test
    void aClusterWithoutTlsMustBeIntended() {
        assertThatThrownBy(() -> template().call()).hasMessageContaining("insecure=true");
    }

    @Test
    void scalingNeedsThreeNodes() {
        assertThatThrownBy(() -> template()
                        .set("insecure", true)
                        .set("nodes", 1)
                        .set("replicas", 3)
                        .call())
                .hasMessageContaining("at least 3, not 1 and 3");
        assertThatThrownBy(() ->
                        template().set("insecure", true).set("replicas", 1).call())
                .hasMessageContaining("at least 3, not 3 and 1");
    }

    @Test
    void plainManifestsAreThoseOfTheChart() throws IOException {
        String header =
                "# Rendered from the chart, with insecure=true,spread=ScheduleAnyway. ChartTest writes it with -Dgolden=write.\n";
        String rendered = header
                + template()
                        .set("insecure", true)
                        .set("spread", "ScheduleAnyway")
                        .call();
        if ("write".equals(System.getProperty("golden"))) {
            Files.writeString(RENDERED, rendered);
        }

        assertThat(RENDERED).hasContent(rendered);
        assertThat(objects(rendered)).hasSize(5);
    }

    @Test
    void nodesAcceptTheirSettings() throws Exception {
        String rendered = template()
                .withName("ha")
                .set("tls.certManager", true)
                .set("serviceMonitor", true)
                .set("nodes", 5)
                .set("settings.raft\\.election_timeout", "1s")
                .call();

        List<HasMetadata> objects = objects(rendered);

        assertThat(objects).hasSize(12);
        NodeConfiguration configuration = configuration(objects);
        assertThat(configuration.cluster().nodes()).hasSize(5);
        assertThat(configuration.self().api()).hasToString("ha-0.ha-nodes.prod.svc:7400");
        assertThat(configuration.raft().electionTimeout()).contains(Duration.ofSeconds(1));
        assertThat(configuration.api().tls().certificate()).isPresent();
    }

    @Test
    void settingsKeepTheirFormAndReplaceThoseOfTheChart(@TempDir Path folder) throws Exception {
        List<HasMetadata> objects = render(folder, """
                tls: {secret: pki}
                settings:
                  raft.snapshot_entries: 2000000
                  api.tls.client_auth: optional
                  api.access: /etc/coordinator/files/access.yaml
                  webhooks: [{name: chat, url: "https://chat.example", secret_files: [/etc/coordinator/files/chat]}]
                """);

        assertThat(environment(objects))
                .containsEntry("COORDINATOR_RAFT_SNAPSHOT_ENTRIES", "2000000")
                .containsEntry("COORDINATOR_API_TLS_CLIENT_AUTH", "optional");
        assertThat(configuration(objects).webhooks()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {}                                     | ''
        {http.hosts: []}                       | ''
        {http.hosts: [a.example, b.example]}   | ,a.example,b.example
        {http.hosts: "a.example, b.example"}   | ,a.example,b.example
        """)
    void furtherHostNamesKeepThoseOfTheService(String settings, String further, @TempDir Path folder) throws Exception {
        List<HasMetadata> objects = render(folder, "{insecure: true, settings: " + settings + "}");

        assertThat(String.join(",", configuration(objects).http().hosts()))
                .isEqualTo("ha.prod,ha.prod.svc,ha.prod.svc.cluster.local" + further);
    }

    @FullTier("runs the pod's script with bash")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sites: [fra, 2, hel]                   | ha-0 | ''  | fra false
        sites: [fra, 2, hel]                   | ha-1 | ''  | 2 false
        sites: [fra, 2, hel]                   | ha-2 | ''  | hel true
        sites: ["no", se, hel]                 | ha-0 | ''  | no false
        sites: [fra, ams, hel]                 | ha-4 | ''  | none false
        siteLabel: topology.kubernetes.io/zone | ha-0 | hel | hel true
        siteLabel: topology.kubernetes.io/zone | ha-2 | ''  | none false
        """)
    void eachPodGetsItsSite(String value, String pod, String label, String expected, @TempDir Path folder)
            throws Exception {
        StatefulSet set =
                first(StatefulSet.class, render(folder, "insecure: true\nreplicas: 5\nwitnessSite: hel\n" + value));
        String script = set.getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .get(0)
                .getArgs()
                .get(0);
        String ofSites = script.substring(script.indexOf("start="), script.indexOf("if (("));
        ProcessBuilder bash = new ProcessBuilder(
                "bash",
                "-c",
                ofSites + "bash -c 'echo ${COORDINATOR_NODE_SITE-none} ${COORDINATOR_NODE_WITNESS-false}'");
        bash.environment().putAll(Map.of("COORDINATOR_NODE_ID", pod, "SITE", label));

        assertThat(bash.redirectErrorStream(true).start().inputReader().lines()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        sites: [fra, ams]                          | each of the 3 pods, not of 2
        sites: [no, se, dk]                        | Put it in quotes
        {siteLabel: zone, witnessSite: no}         | Put it in quotes
        sites: fra,ams,hel                         | must be a list
        sites: [fra, new york, hel]                | not "new york"
        {sites: [a, b, c], siteLabel: zone}        | not both
        {sites: [a, b, c], witnessSite: d}         | must be one of sites
        """)
    void wrongSitesAreRejected(String values, String message, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("values.yaml"), values);

        assertThatThrownBy(() ->
                        template().set("insecure", true).withValuesFile(file).call())
                .hasMessageContaining(message);
    }

    @Test
    void coordctlInAPodUsesTheCertificateOfItsNode(@TempDir Path folder) throws IOException {
        Map<String, String> environment = environment(render(folder, "tls: {secret: pki}"));

        assertThat(environment)
                .containsEntry("COORDCTL_CA", environment.get("COORDINATOR_RAFT_TLS_CA"))
                .containsEntry("COORDCTL_CERT", environment.get("COORDINATOR_API_TLS_CERTIFICATE"))
                .containsEntry("COORDCTL_KEY", environment.get("COORDINATOR_API_TLS_KEY"));
    }

    @Test
    void withoutClientsNoRuleAdmitsEveryAddress(@TempDir Path folder) throws IOException {
        NetworkPolicy policy = first(NetworkPolicy.class, render(folder, "{insecure: true, clients: []}"));

        assertThat(policy.getSpec().getIngress())
                .singleElement()
                .satisfies(rule -> assertThat(rule.getFrom()).isNotEmpty());
    }

    @Test
    void onlyTheStrictSpreadNeedsZoneLabels(@TempDir Path folder) throws IOException {
        PodSpec usual = pod(render(folder, "insecure: true"));
        PodSpec strict = pod(render(folder, "{insecure: true, spread: DoNotSchedule}"));
        PodSpec withoutZones = pod(render(folder, "{insecure: true, spread: DoNotSchedule, zones: false}"));

        assertThat(spreadKeys(usual)).isEmpty();
        assertThat(usual.getAffinity().getPodAntiAffinity().getPreferredDuringSchedulingIgnoredDuringExecution())
                .extracting(term -> term.getPodAffinityTerm().getTopologyKey())
                .containsExactly("topology.kubernetes.io/zone");
        assertThat(spreadKeys(strict)).containsExactly("topology.kubernetes.io/zone", "kubernetes.io/hostname");
        assertThat(spreadKeys(withoutZones)).containsExactly("kubernetes.io/hostname");
    }

    @Test
    void nodesShareAMachineOnlyOnRequest(@TempDir Path folder) throws IOException {
        PodSpec usual = pod(render(folder, "{insecure: true, zones: false}"));
        PodSpec trial = pod(render(folder, "{insecure: true, spread: ScheduleAnyway}"));

        assertThat(usual.getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .extracting(term -> term.getTopologyKey())
                .containsExactly("kubernetes.io/hostname");
        assertThat(trial.getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .isEmpty();
        assertThatThrownBy(() -> render(folder, "{insecure: true, spread: never}"))
                .hasMessageContaining("ScheduleAnyway, not never");
    }

    @ParameterizedTest
    @CsvSource({
        "URI:urn:coordinator:client:client, false",
        "DNS:orders.of.another.ca.example,  false",
        "URI:urn:coordinator:client:alice,  true",
        "URI:urn:coordinator:raft-peer,     true"
    })
    void onlyOperatorsAndNodesMayDoMoreThanCheckInAndRead(String certificate, boolean isOperator, @TempDir Path folder)
            throws Exception {
        List<HasMetadata> objects =
                render(folder, "{tls: {secret: pki}, operators: ['URI:urn:coordinator:client:alice']}");
        Path file = Files.writeString(
                folder.resolve("access.yaml"),
                first(ConfigMap.class, objects).getData().get("access.yaml"));

        assertThat(configuration(objects).api().access()).hasValue(Path.of("/etc/coordinator/access/access.yaml"));
        var credentials = new CallerCredentials(
                Optional.empty(), new PresentedCertificate(List.of(certificate), Long.MAX_VALUE), false, "127.0.0.1");
        Authentication caller = ((Authenticated)
                        AccessControl.open(file, new MetricsRegistry("test").access(), new ManualTime())
                                .authenticate(credentials))
                .authentication();
        assertThat(caller.isPermitted(RequiredPermission.checkIn("orders", "a")))
                .isTrue();
        for (Permission permission : Permission.values()) {
            assertThat(caller.isPermitted(RequiredPermission.ofAllPools(permission)))
                    .as(permission.name())
                    .isEqualTo(isOperator
                            || List.of(Permission.CHECK_IN, Permission.READ, Permission.SET_LEASE_TTL)
                                    .contains(permission));
        }
    }

    @Test
    void withoutTlsNodesKnowTheNamesOfTheirService(@TempDir Path folder) throws Exception {
        assertThat(configuration(render(folder, "insecure: true")).http().hosts())
                .containsExactly("ha.prod", "ha.prod.svc", "ha.prod.svc.cluster.local");
    }

    @Test
    void userIdsCanBeChangedAndRemoved(@TempDir Path folder) throws IOException {
        PodSpec pod = pod(render(folder, """
                insecure: true
                pod:
                  securityContext: {runAsUser: "", fsGroup: 1000680000}
                  terminationGracePeriodSeconds: 45
                """));

        assertThat(pod.getSecurityContext().getRunAsUser()).isNull();
        assertThat(pod.getSecurityContext().getFsGroup()).isEqualTo(1_000_680_000);
        assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
        assertThat(pod.getTerminationGracePeriodSeconds()).isEqualTo(45);
    }

    @Test
    void monitorGetsItsLabelsAndSecret(@TempDir Path folder) throws IOException {
        ServiceMonitor monitor = first(ServiceMonitor.class, render(folder, """
                {tls: {secret: pki}, serviceMonitor: true, serviceMonitorLabels: {release: stack}, serviceMonitorSecret: scraper}
                """));

        assertThat(monitor.getMetadata().getLabels()).containsEntry("release", "stack");
        assertThat(monitor.getSpec()
                        .getEndpoints()
                        .get(0)
                        .getTlsConfig()
                        .getKeySecret()
                        .getName())
                .isEqualTo("scraper");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dnsPort: 7453", "settings: {dns.listen: '0.0.0.0:7453'}"})
    void dnsIsReachableThroughServiceAndPolicy(String value, @TempDir Path folder) throws Exception {
        List<HasMetadata> objects = render(folder, "insecure: true\n" + value);

        assertThat(configuration(objects).dns().listen().orElseThrow()).hasToString("0.0.0.0:7453");
        assertThat(pod(objects).getContainers().get(0).getPorts())
                .filteredOn(port -> port.getContainerPort() == 7453)
                .extracting(port -> port.getName())
                .containsExactly("dns", "dns-tcp");
        assertThat(objects.stream()
                        .filter(object -> object instanceof Service
                                && object.getMetadata().getName().equals("ha"))
                        .flatMap(service -> ((Service) service).getSpec().getPorts().stream()))
                .filteredOn(port -> port.getPort() == 7453)
                .hasSize(2);
        assertThat(first(NetworkPolicy.class, objects)
                        .getSpec()
                        .getIngress()
                        .get(1)
                        .getPorts())
                .extracting(port -> port.getPort().getStrVal())
                .contains("dns", "dns-tcp");
    }

    @Test
    void privilegedDnsPortIsRejected() {
        assertThatThrownBy(() ->
                        template().set("insecure", true).set("dnsPort", 53).call())
                .hasMessageContaining("from 1024 to 65535, not 53");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            7453 | {spec: {ports: [{port: 7400}]}}                                                        | true
            7454 | {spec: {ports: [{port: 7453}, {port: 7453}]}}                                          | true
            7453 | {spec: {ports: [{port: 7400}, {port: 7453}, {port: 7453}]}}                            | false
            7453 | {metadata: {managedFields: [{manager: helm, operation: Update}]}, spec: {ports: []}}   | true
            7453 | {metadata: {managedFields: [{manager: helm, operation: Apply}]}, spec: {ports: []}}    | false
            7453 | {}                                                                                     | false
            """)
    void upgradeIsRefusedIfItWouldAddTheDnsPortForUdpOnly(
            int port, String service, boolean refused, @TempDir Path chart) throws IOException {
        Path templates = Files.createDirectories(chart.resolve("templates"));
        for (String file : List.of("Chart.yaml", "templates/_helpers.tpl")) {
            Files.copy(CHART.resolve(file), chart.resolve(file));
        }
        // Values stand in for the cluster. With a lookup, Helm would connect to that of the developer.
        String check = Files.readString(CHART.resolve("templates/upgrade-check.yaml"))
                .replace(".Release.IsUpgrade", "true")
                .replaceAll("lookup \"v1\" \"Service\"[^)]*", ".Values.running")
                .replaceAll("lookup \"[^|]*?(?= \\||\\) }})", "dict");
        assertThat(check).doesNotContain("lookup");
        Files.writeString(templates.resolve("check.yaml"), check);
        Files.writeString(chart.resolve("values.yaml"), "dnsPort: %d\nrunning: %s".formatted(port, service));

        if (refused) {
            assertThatThrownBy(() -> new Helm(chart).template().call())
                    .hasMessageContainingAll("DNS port " + port, "--force --set forcedUpgrade=1");
        }
        assertThat(new Helm(chart)
                        .template()
                        .set("forcedUpgrade", refused ? 1 : 0)
                        .call())
                .isBlank();
    }

    /** A letter for each pod: ready, unready, missing or terminating. */
    @ParameterizedTest
    @CsvSource({"rrr,", "urr,0", "rmr,1", "trr,0", "rru,", "rrruu,", "uuu,", "rurru,1"})
    void upgradeIsRefusedIfItWouldStopASecondNode(String states, String overlooked, @TempDir Path chart)
            throws IOException {
        Path templates = Files.createDirectories(chart.resolve("templates"));
        Files.copy(CHART.resolve("Chart.yaml"), chart.resolve("Chart.yaml"));
        Files.copy(CHART.resolve("templates/_helpers.tpl"), templates.resolve("_helpers.tpl"));
        Files.writeString(
                templates.resolve("result.yaml"), "pod: '{{ include \"coordinator.overlookedPod\" .Values.pods }}'");
        String status = "status: {conditions: [{type: PodScheduled, status: 'True'}, {type: Ready, status: '%s'}]}";
        Map<String, String> pods = Map.of(
                "r", "{" + status.replace("%s", "True") + "}",
                "u", "{" + status.replace("%s", "False") + "}",
                "m", "{}",
                "t", "{metadata: {deletionTimestamp: soon}, " + status.replace("%s", "True") + "}");
        Files.writeString(
                chart.resolve("values.yaml"),
                "pods: "
                        + states.chars()
                                .mapToObj(Character::toString)
                                .map(pods::get)
                                .toList());

        assertThat(new Helm(chart).template().call()).contains("pod: '" + Objects.toString(overlooked, "") + "'");
    }

    @ParameterizedTest
    @CsvSource({
        "v1.35.2-eks-1, true, False, ha-2",
        "v1.35.2-eks-1, true, True,",
        "v1.35.4, false, False,",
        "v1.37.0-gke.1, true, False,"
    })
    void upgradeIsRefusedIfKubernetesWouldNotReplaceABrokenPod(
            String version, boolean hasGate, String ready, String stuck, @TempDir Path chart) throws IOException {
        Path templates = Files.createDirectories(chart.resolve("templates"));
        Files.copy(CHART.resolve("Chart.yaml"), chart.resolve("Chart.yaml"));
        Files.copy(CHART.resolve("templates/_helpers.tpl"), templates.resolve("_helpers.tpl"));
        Files.writeString(templates.resolve("result.yaml"), "pod: '{{ include \"coordinator.stuckPod\" .Values.of }}'");
        Files.writeString(chart.resolve("values.yaml"), """
                of:
                  version: %s
                  set: {spec: {updateStrategy: {rollingUpdate: {%s}}}}
                  pods: [{}, {metadata: {name: ha-2}, status: {conditions: [{type: Ready, status: '%s'}]}}]
                """.formatted(
                        version, hasGate ? "maxUnavailable: 1" : "partition: 0", ready));

        assertThat(new Helm(chart).template().call()).contains("pod: '" + Objects.toString(stuck, "") + "'");
    }

    private static PodSpec pod(List<HasMetadata> objects) {
        return first(StatefulSet.class, objects).getSpec().getTemplate().getSpec();
    }

    private static List<String> spreadKeys(PodSpec pod) {
        return pod.getTopologySpreadConstraints().stream()
                .map(constraint -> constraint.getTopologyKey())
                .toList();
    }

    private static List<HasMetadata> render(Path folder, String values) throws IOException {
        Path file = Files.writeString(folder.resolve("values.yaml"), values);
        return objects(template().withName("ha").withValuesFile(file).call());
    }

    private static <T> T first(Class<T> kind, List<HasMetadata> objects) {
        return objects.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .findFirst()
                .orElseThrow();
    }

    private static TemplateCommand template() {
        return new Helm(CHART).template().withName("coordinator").withNamespace("default");
    }

    private static List<HasMetadata> objects(String yaml) {
        List<HasMetadata> objects = new ArrayList<>();
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(yaml)) {
            if (document instanceof Map<?, ?> fields) {
                String kind = String.valueOf(fields.get("kind"));
                assertThat(KINDS).containsKey(kind);
                objects.add(STRICT.convertValue(fields, KINDS.get(kind)));
            }
        }
        return objects;
    }

    /** Configuration of the first pod. */
    private static NodeConfiguration configuration(List<HasMetadata> objects) throws Exception {
        return ConfigurationLoader.load(DEPLOY.resolve("container/coordinator.yaml"), environment(objects), List.of());
    }

    private static Map<String, String> environment(List<HasMetadata> objects) {
        StatefulSet set = first(StatefulSet.class, objects);
        Container node = set.getSpec().getTemplate().getSpec().getContainers().get(0);
        assertThat(node.getEnv()).extracting(EnvVar::getName).doesNotHaveDuplicates();
        Map<String, String> environment = new TreeMap<>(Map.of("COORDINATOR_NODE_DATA_DIR", "/var/lib/coordinator"));
        Map<String, String> pod = Map.of("metadata.name", "ha-0", "metadata.namespace", "prod");
        for (EnvVar variable : node.getEnv()) {
            String value = variable.getValue() == null
                    ? pod.get(variable.getValueFrom().getFieldRef().getFieldPath())
                    : variable.getValue().replace("$(NAMESPACE)", "prod");
            environment.put(variable.getName(), value);
        }
        return environment;
    }
}
