package io.tidemark.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.internal.KerberosConfig;
import io.tidemark.core.config.internal.KerberosNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KerberosKeysTest {
    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule required ";

    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> file = new TreeMap<>(Map.of(
            "broker.id", "1",
            "log.dirs", "d",
            "zookeeper.connect", "z:1",
            "kafka.listeners", "A://127.0.0.1:1,B://127.0.0.1:2",
            "listener.security.protocol.map", "A:SASL_PLAINTEXT,B:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms", "GSSAPI",
            "sasl.kerberos.keytab.file", "all.keytab"));

    private ConfigOutcome<BrokerConfig> parse() {
        return BrokerConfig.parse(file, Optional::empty, warnings::add);
    }

    @Test
    void shouldTakeAListenersKeytabAndServiceFromKafkasEntry() {
        file.put(
                "listener.name.b.gssapi.sasl.jaas.config",
                MODULE + "useKeyTab=true keyTab=\"/b.keytab\" principal=\"bus/h@R\";");
        file.put("listener.name.b.sasl.kerberos.principal.to.local.rules", "RULE:[1:$1]");

        BrokerConfig config = ((ConfigOutcome.Valid<BrokerConfig>) parse()).config();

        assertThat(config.kafka().listeners())
                .map(listener -> config.kerberos(listener).orElseThrow())
                .containsExactly(
                        new KerberosConfig(Path.of("all.keytab"), "kafka", new KerberosNames("DEFAULT")),
                        new KerberosConfig(Path.of("/b.keytab"), "bus", new KerberosNames("RULE:[1:$1]")));
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldWarnOfAFileThatReliesOnKafkasDefaultMechanism() {
        file.remove("sasl.enabled.mechanisms");

        assertThat(parse()).isInstanceOf(ConfigOutcome.Valid.class);
        assertThat(warnings).singleElement().asString().contains("no SASL listener has GSSAPI");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sasl.kerberos.keytab.file               | ''                     | needs sasl.kerberos.keytab.file for GSSAPI on A
            sasl.kerberos.service.name              | kafka/host             | without a host or a realm
            listener.name.a.gssapi.sasl.jaas.config | M required a=hunter2;  | with the option keyTab
            sasl.kerberos.principal.to.local.rules  | DEFAULT,RULE:^CN=a/b/  | rule 2: expected DEFAULT or RULE:[
            sasl.kerberos.principal.to.local.rules  | RULE:[1:$2]            | only to $0 to $1
            sasl.kerberos.principal.to.local.rules  | RULE:[1:$1](*)         | Dangling meta character
            sasl.kerberos.principal.to.local.rules  | RULE:[1:$1]s/(a)/$2/   | No group 2
            """)
    void shouldRefuse(String key, String value, String error) {
        file.put(key, value);

        assertThat(((ConfigOutcome.Invalid<BrokerConfig>) parse()).errors())
                .singleElement()
                .asString()
                .contains(error)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT",
                "RULE:[1:$1]",
                "RULE:[1:$1@$0](.*@FAR)s/@.*//L",
                "RULE:[1:$1@$0]",
                "RULE:[2:$1/$2],DEFAULT",
                "RULE:[1:$1@$0](.*@FAR)s/@.*//,DEFAULT",
                "RULE:[1:$1](nn),RULE:[2:$2.$1]/U",
                "RULE:[1:$1]s/n/x/,RULE:[2:$1]s/p/x/g",
                "RULE:[1:$1](A.*)s/A(.*)/$1-B/g/L,RULE:[2:$1](App)s/App/X/L"
            })
    void shouldMapNamesAsKafkaDoes(String rules) {
        KerberosShortNamer kafkas = KerberosShortNamer.fromUnparsedRules("HOME", List.of(rules.split(",", -1)));
        KerberosNames ours = new KerberosNames(rules);

        for (String name : List.of(
                "Ann@HOME",
                "Ann@home",
                "Ann@FAR",
                "App/h@HOME",
                "App/h@FAR",
                "PC$@HOME",
                "a/b/c@HOME",
                "a\\@HOME@FAR")) {
            assertThat(outcome(() -> ours.principal(name, "HOME").name()))
                    .as(name)
                    .isEqualTo(outcome(() -> kafkas.shortName(KerberosName.parse(name))));
        }
    }

    @Test
    void shouldRefuseANameThatHasLostALetterInDecoding() {
        KerberosNames names = new KerberosNames("DEFAULT");
        String name = "jürgen@HOME";
        String garbled = new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);

        assertThat(names.principal(name, "HOME").name()).isEqualTo("jürgen");
        assertThat(outcome(() -> names.principal(garbled, "HOME").name())).isEmpty();
    }

    @Test
    void shouldTakeALastDefaultInAnyCase() {
        KerberosNames names = new KerberosNames("RULE:[2:$2], default");

        assertThat(names.principal("ann@HOME", "HOME").name()).isEqualTo("ann");
    }

    private static Optional<String> outcome(Callable<String> mapping) {
        try {
            return Optional.of(mapping.call());
        } catch (Exception e) {
            assertThat(e).isInstanceOfAny(IllegalArgumentException.class, IOException.class);
            return Optional.empty();
        }
    }
}
