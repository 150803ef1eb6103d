package dev.coordinator.host.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.cli.CliRunner.Result;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code install --check-options}, on a machine without the members, the connection file and the cluster. */
final class CheckOptionsTest {

    private static Result check(String options) {
        return new CliRunner()
                .with("COORDCTL_ENDPOINTS", "unix:/dev/null/none")
                .run(("install missing.connection --timeout 100ms --check-options " + options).split(" "));
    }

    @Test
    void validOptionsPassInSilence() {
        Result result = check("--floating-ip 192.0.2.10/24 --unit missing --compose /missing --lease-ttl 5s"
                + " --start-timeout 1h --health-mode prefer --health-command missing");

        assertThat(result.out() + result.err()).isEmpty();
        assertThat(result.status()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    --floating-ip 192.0.2.10/24 --lease-ttl 2s | at least 3s, not 2s
                    --floating-ip 192.0.2.255/24               | one host of a network
                    --unit web --lease-ttl 10                  | --lease-ttl
                    --unit web --schedule @daily               | are for a program
                    --unit web --start-timeout 1h              | needs --compose
                    --unit web --container web                 | can't be used with --unit
                    --crontab nightly                          | coordctl cron --check
                    """)
    void aMistakeIsAnErrorOfUsage(String options, String message) {
        Result result = check(options);

        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(2);
    }
}
