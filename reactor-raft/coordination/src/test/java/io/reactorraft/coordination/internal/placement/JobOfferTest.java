package io.reactorraft.coordination.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobOfferTest {
    @Test
    void anyNameSurvivesAndLinesOfAnotherFormAreLeftOut() {
        JobOffer offer = JobOffer.of(Stream.of(new JobOffer.Item("", "a=b\nc"), new JobOffer.Item("ä %+", "x")));
        assertThat(JobOffer.decode(offer.encode() + "\nlater\na=b=c\n%=%")).isEqualTo(offer);
        assertThat(offer.encode()).as("the released format").isEqualTo("%C3%A4+%25%2B=x\n=a%3Db%0Ac");
    }
}
