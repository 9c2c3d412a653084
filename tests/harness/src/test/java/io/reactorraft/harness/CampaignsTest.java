package io.reactorraft.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CampaignsTest {
    @ParameterizedTest
    @CsvSource({
        "-Dunrelated, full: 200 seeds",
        "-Dcampaign.percent=5, sample: 10 seeds",
        "-Dcampaign.percent=0, sample: 3 seeds",
        "-Dcampaign.percent=300, full: 600 seeds",
        "-Dcampaign.percent=5%, campaign.percent must be a whole number"
    })
    void thePropertySetsTheSize(String flag, String expected) throws IOException {
        Process campaign = new ProcessBuilder(Java.quick().with(flag).running(PrintsItsSize.class))
                .redirectErrorStream(true)
                .start();

        assertThat(campaign.getInputStream()).asString(StandardCharsets.UTF_8).contains(expected);
    }

    static final class PrintsItsSize {
        public static void main(String[] arguments) {
            System.out.println((Campaigns.areFull() ? "full: " : "sample: ") + Campaigns.share(200, 3) + " seeds");
        }
    }
}
