package io.tidemark.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.QuotaEntity.Part;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class QuotaChangeTest {
    private static final QuotaEntity APP = QuotaEntity.ofClient(Part.named("app"), Part.ABSENT);

    @ParameterizedTest
    @CsvSource({
        "PRODUCER_BYTE_RATE, 0, above 0",
        "PRODUCER_BYTE_RATE, 0.5, whole number",
        "CONSUMER_BYTE_RATE, 1e19, at most",
        "REQUEST_PERCENTAGE, NaN, finite",
        "CONTROLLER_MUTATION_RATE, Infinity, finite",
        "CONNECTION_CREATION_RATE, 1, IP addresses only"
    })
    void shouldRefuseAValueThatAUserCannotHave(QuotaKey key, double value, String why) {
        assertThatThrownBy(() -> new QuotaChange(APP, Map.of(key, value), Set.of()))
                .hasMessageContainingAll(key.key(), why);
    }

    @ParameterizedTest
    @CsvSource({"::1, 0:0:0:0:0:0:0:1", "[2001:DB8::1], 2001:db8:0:0:0:0:0:1", "::ffff:192.0.2.7, 192.0.2.7"})
    void shouldWriteAnAddressAsAConnectionHasIt(String given, String stored) {
        QuotaChange change = new QuotaChange(QuotaEntity.ofIp(Part.named(given)), Map.of(), Set.of());

        assertThat(change.entity().ip().name()).isEqualTo(stored);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[", "localhost", "192.0.2.0/24", "192.0.2", "192.0.2.256", "fe80::1%1"})
    void shouldRefuseWhatIsNotOneAddress(String text) {
        assertThatThrownBy(() -> Part.address(text)).hasMessageContaining("is not an IP address");
    }

    // KAFKA-18808
    @Test
    void shouldShowNoNameAsTheDefaultOrWithControlCharacters() {
        assertThat(QuotaEntity.ofClient(Part.named("(default)"), Part.DEFAULT))
                .hasToString("user=\"(default)\" client-id=(default)");
        assertThat(Part.named("a\"\n")).hasToString("\"a\\\"\\u" + "000a\"");
    }
}
