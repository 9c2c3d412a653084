package io.reactorraft.server.trace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.util.context.Context;

class TraceParentTest {

    private static final String ID = "0af7651916cd43dd8448eb211c80319c";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00-" + ID + "-b7ad6b7169203331-01",
                "00-" + ID + "-b7ad6b7169203331-00",
                "cc-" + ID + "-b7ad6b7169203331-01-what-comes-later"
            })
    void aValidHeaderNamesItsTrace(String text) {
        assertThat(TraceParent.parse(text)).isEqualTo(new TraceParent(text, ID));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "00-" + ID + "-b7ad6b7169203331",
                "00-" + ID + "-b7ad6b7169203331-01-more",
                "ff-" + ID + "-b7ad6b7169203331-01",
                "00-" + ID + "-0000000000000000-01",
                "00-00000000000000000000000000000000-b7ad6b7169203331-01",
                "00-0AF7651916CD43DD8448EB211C80319C-b7ad6b7169203331-01"
            })
    void aMalformedHeaderIsNoTrace(String text) {
        assertThat(TraceParent.parse(text)).isNull();
    }

    @Test
    void twoHeadersAreNoTrace() {
        String one = "00-" + ID + "-b7ad6b7169203331-01";
        assertThat(TraceParent.addTo(Context.empty(), List.of(one)).isEmpty()).isFalse();
        assertThat(TraceParent.addTo(Context.empty(), List.of(one, one)).isEmpty())
                .isTrue();
        assertThat(TraceParent.addTo(Context.empty(), List.of()).isEmpty()).isTrue();
    }
}
