package dev.coordinator.server.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolJobs.LabelledInstance;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupDifferencesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            members      | the group (10.0.0.1, a.service)  | the group (10.0.0.2, a.service)  | true
            members      | the group (10.0.0.1, a.service)  | a.service                        | true
            members      | the group (a.service, b.service) | the group (b.service, a.service) | false
            members      | the project /srv/shop            | the project /opt/shop            | false
            members      | the project /srv/shop            | the project /srv/blog            | true
            members      | a.service                        | ''                               | false
            floating-ips | 10.0.0.1 10.0.0.2                | 10.0.0.1                         | true
            images       | db=1 web=2                       | db=1 web=3                       | true
            images       | db=1 web=2                       | db=1                             | false
            images       | db=1                             | ''                               | false
            """)
    void onlyWhatBothHostsReportCanDiffer(String label, String one, String other, boolean differs) {
        List<LabelledInstance> hosts = List.of(host("a", label, one), host("b", label, other));

        assertThat(GroupDifferences.ofMembers(hosts).isPresent()).isEqualTo(differs && !label.equals("images"));
        assertThat(GroupDifferences.ofImages(hosts).isPresent()).isEqualTo(differs && label.equals("images"));
    }

    private static LabelledInstance host(String id, String label, String value) {
        return new LabelledInstance(new InstanceId(id), true, new TreeMap<>(Map.of("coordinator/" + label, value)));
    }
}
