package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnitsOfPoolTest {

    @ParameterizedTest
    @CsvSource({"orders/shop, 1", "orders/shop-jobs, 0", "orders/shop/jobs, 0"})
    void aCrontabInThePoolOfAGroupIsReported(String poolOfCrontab, int reports, @TempDir Path root) throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("etc/coordinator/service")).resolve("orders.shop.env"),
                "COORDINATOR_POOL=orders/shop\nRUN_OPTIONS=--unit=nginx.service\n");
        Files.writeString(
                Files.createDirectories(root.resolve("etc/coordinator/cron")).resolve("shop.env"),
                "CRON_OPTIONS=\"--seconds --pool-prefix=" + poolOfCrontab + "\"\n");

        assertThat(UnitsOfPool.undeclared(root, "orders/shop")).hasSize(reports);
    }
}
