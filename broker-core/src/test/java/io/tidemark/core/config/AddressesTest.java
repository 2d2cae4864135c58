package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AddressesTest {
    private static final Map<String, String> TLS =
            Map.of("security.protocol", "mtls", "tls.cert.file", "broker.pem", "tls.ca.file", "ca.crt");

    @ParameterizedTest
    @ValueSource(strings = {"app_broker_1", "3f4a9c", "a.example.net.", "10.0.0.1", "[fd00::1]", "[fe80::1%eth9]"})
    void shouldAcceptHostsThatCanWork(String host) {
        assertThat(parse(Map.of(), "advertised.listeners", "client://" + host + ":9092"))
                .isInstanceOf(ConfigOutcome.Valid.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "advertised.listeners | client://my host:9092 | is not a host name",
                "advertised.listeners | client://user@host:9092 | is not a host name",
                "advertised.listeners | client://a..b:9092 | is not a host name",
                "listeners | client://*:9092 | is not a host name",
                "advertised.listeners | client://10.0.0.256:9092 | is not an IP address",
                "advertised.listeners | client://[fd00:::1]:9092 | is not an IP address",
                "advertised.listeners | client://224.0.0.1:9092 | multicast",
                "advertised.listeners | client://[::0]:9092 | must name one address",
                "listeners | client://[0::0]:9092 | listens at all addresses",
                "http.listeners | http://0.0.0.0:9092 | both need port 9092",
                "peer.advertised.listeners | peer://127.0.0.1:9092 | are both 127.0.0.1:9092",
                "peer.endpoints.override | a:1=b:0 | port 0",
                "zookeeper.connect | zk1:2181,zk2:0/tidemark | port 0",
                "zookeeper.connect | zk1;zk2:2181 | is not a host name"
            })
    void shouldRefuseWhatCanNeverWorkAndSayWhy(String key, String value, String reason) {
        assertThat(((ConfigOutcome.Invalid<BrokerConfig>) parse(Map.of(), key, value)).message())
                .contains(key, reason);
    }

    @ParameterizedTest
    @CsvSource({"advertised.listeners, client://app_broker_1:1", "peer.advertised.listeners, peer://broker.1a:1"})
    void shouldRefuseANameThatTlsCannotVerify(String key, String value) {
        assertThat(((ConfigOutcome.Invalid<BrokerConfig>) parse(TLS, key, value)).message())
                .contains(key, "TLS cannot verify");
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker-1.example.net", "10.0.0.1", "[fd00::1]"})
    void shouldAcceptOtherHostsWithTls(String host) {
        assertThat(parse(TLS, "advertised.listeners", "client://" + host + ":9092"))
                .isInstanceOf(ConfigOutcome.Valid.class);
    }

    private static ConfigOutcome<BrokerConfig> parse(Map<String, String> more, String key, String value) {
        Map<String, String> file = new TreeMap<>(Map.of(
                "broker.id", "1", "log.dirs", "data", "zookeeper.connect", "zk:1", "security.protocol", "plaintext"));
        file.putAll(more);
        file.put(key, value);
        return BrokerConfig.parse(file);
    }
}
