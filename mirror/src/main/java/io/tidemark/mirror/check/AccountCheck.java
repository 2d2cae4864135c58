package io.tidemark.mirror.check;

import io.tidemark.kafka.wire.messages.DescribeClientQuotasMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.DescribeUserScramCredentialsMessages;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The source's users, logins and quotas, none of which a link copies. */
record AccountCheck(Inspection inspection) {
    private static final int BROKER_RESOURCE = 4;
    private static final int BUILT_IN = 5;

    CompletableFuture<Void> logins() {
        return CompletableFuture.allOf(
                inspection.orUnknown(Area.LOGINS, "the SCRAM users", users()),
                inspection.orUnknown(Area.LOGINS, "whether clients use Kerberos", mechanisms()));
    }

    private CompletableFuture<Void> users() {
        String text = "SCRAM passwords cannot be read; create these users here with tidemark user";
        return inspection
                .source()
                .callAny(
                        DescribeUserScramCredentialsMessages.API,
                        new DescribeUserScramCredentialsMessages.Request(null))
                .thenAccept(response -> {
                    Inspection.require(response.errorCode(), "DESCRIBE");
                    response.results()
                            .forEach(
                                    each -> inspection.findings().add(Verdict.WARNING, Area.LOGINS, text, each.user()));
                });
    }

    private CompletableFuture<Void> mechanisms() {
        int broker = inspection.metadata().brokers().firstKey();
        DescribeConfigsMessages.Request request = new DescribeConfigsMessages.Request(
                List.of(new DescribeConfigsMessages.Resource(BROKER_RESOURCE, Integer.toString(broker), null)),
                false,
                false);
        return inspection
                .source()
                .call(broker, DescribeConfigsMessages.API, request)
                .thenAccept(response -> {
                    if (response.results().isEmpty()) {
                        throw new SourceException(
                                SourceException.Kind.MALFORMED, "the source has not sent its broker's settings");
                    }
                    Inspection.require(response.results().getFirst().errorCode(), "DESCRIBE_CONFIGS");
                    judgeLogins(response.results().getFirst().configs());
                });
    }

    /** GSSAPI is Kafka's default mechanism, also on a broker without SASL. */
    private void judgeLogins(List<ConfigResult> settings) {
        List<String> mechanisms = given(settings, "sasl.enabled.mechanisms")
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(String::trim)
                .toList();
        boolean hasSasl = given(settings, "listeners").anyMatch(value -> value.contains("SASL_"));
        if (mechanisms.contains("GSSAPI") || (mechanisms.isEmpty() && hasSasl)) {
            warn("the source accepts Kerberos; give these brokers keytabs, and the source's"
                    + " sasl.kerberos.principal.to.local.rules, or copied ACLs name other principals");
        }
        if (mechanisms.contains("PLAIN")) {
            warn(
                    "the source accepts PLAIN, whose passwords cannot be read; create those users here with tidemark user");
        }
        if (mechanisms.contains("OAUTHBEARER")) {
            warn("the source accepts OAuth tokens; configure their issuer here");
        }
        if (given(settings, "ssl.principal.mapping.rules").anyMatch(value -> !value.equals("DEFAULT"))) {
            warn("the source has ssl.principal.mapping.rules; set them here, or copied ACLs name other principals");
        }
    }

    /** The values of the key that an operator has set, for the broker or for a listener. */
    private static Stream<String> given(List<ConfigResult> settings, String key) {
        return settings.stream()
                .filter(each -> each.configSource() != BUILT_IN)
                .filter(each -> each.name().equals(key) || each.name().endsWith("." + key))
                .flatMap(each -> Stream.ofNullable(each.value()));
    }

    private void warn(String message) {
        inspection.findings().add(Verdict.WARNING, Area.LOGINS, message);
    }

    CompletableFuture<Void> quotas() {
        return inspection.orUnknown(
                Area.QUOTAS,
                "the source's quotas",
                inspection
                        .source()
                        .callAny(
                                DescribeClientQuotasMessages.API,
                                new DescribeClientQuotasMessages.Request(List.of(), false))
                        .thenAccept(response -> {
                            Inspection.require(response.errorCode(), "DESCRIBE_CONFIGS");
                            Stream.ofNullable(response.entries())
                                    .flatMap(List::stream)
                                    .forEach(this::onQuota);
                        }));
    }

    private void onQuota(DescribeClientQuotasMessages.Entry quota) {
        String entity = quota.entity().stream()
                .map(part -> part.entityType() + "=" + Objects.requireNonNullElse(part.entityName(), "(default)"))
                .collect(Collectors.joining(" "));
        inspection
                .findings()
                .add(Verdict.WARNING, Area.QUOTAS, "quotas are not copied; set them here with tidemark quota", entity);
    }
}
