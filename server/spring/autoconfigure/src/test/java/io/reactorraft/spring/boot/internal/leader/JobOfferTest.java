package io.reactorraft.spring.boot.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class JobOfferTest {
    @Test
    void anyNameSurvivesAndLinesOfAnotherFormAreLeftOut() {
        JobOffer offer = new JobOffer(Set.of(new JobOffer.Item("", "a=b\nc"), new JobOffer.Item("ä %+", "x")));
        assertThat(JobOffer.decode(offer.encode() + "\nlater\na=b=c\n%=%")).isEqualTo(offer);
    }
}
