package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SecurityConfigTest {
    private static ConfigOutcome<BrokerConfig> parse(String settings) {
        return BrokerConfig.parse(Stream.of(("broker.id=1 log.dirs=d zookeeper.connect=z:1/t " + settings).split(" "))
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    }

    @ParameterizedTest
    @CsvSource({
        "listeners=client://localhost:1, false, false",
        "listeners=client://10.0.0.1:1 security.protocol=plaintext, false, false",
        "tls.cert.file=c tls.ca.file=a, true, true",
        "tls.cert.file=c tls.ca.file=a security.protocol=tls, true, false"
    })
    void shouldChooseTheProtocol(String settings, boolean encrypted, boolean mutual) {
        SecurityConfig security =
                ((ConfigOutcome.Valid<BrokerConfig>) parse(settings)).config().security();

        assertThat(security.tls().isPresent()).isEqualTo(encrypted);
        assertThat(security.mutual()).isEqualTo(mutual);
    }

    @ParameterizedTest
    @CsvSource({
        "listeners=client://10.0.0.1:1, security.protocol=plaintext",
        "peer.listeners=peer://127.example.net:1, security.protocol=plaintext",
        "security.protocol=mtls, needs tls.cert.file",
        "tls.cert.file=c, needs tls.ca.file",
        "zookeeper.tls.cert.file=c, needs tls.ca.file",
        "acl.enable=true, needs security.protocol=mtls",
        "acl.enable=true tls.cert.file=c tls.ca.file=a, needs zookeeper.digest.file",
        "tls.cert.file=c tls.ca.file=a tls.key.file=-----sesame, not its content"
    })
    void shouldRefuseWhatProtectsLessThanItSeemsTo(String settings, String reason) {
        assertThat(((ConfigOutcome.Invalid<BrokerConfig>) parse(settings)).message())
                .contains(reason)
                .doesNotContain("sesame");
    }
}
