package io.tidemark.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CertificateNamesTest {
    private static String principal(String rules, String subject) {
        return new CertificateNames(rules)
                .principalOf(new X500Principal(subject))
                .name();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            '';                                          CN=Ann, O=Shop;            Ann
            DEFAULT;                                     CN=Ann, OU=Pay, O=Müller;  CN=Ann,OU=Pay,O=Müller
            DEFAULT;                                     UID=7, O=Shop;             UID=7,O=Shop
            DEFAULT;                                     CN=Ann\\, Jr.;             CN=Ann\\, Jr.
            RULE:^CN=(.*?),OU=Apps.*$/$1/ , DEFAULT;     CN=pay,OU=Apps,O=Shop;     pay
            RULE:^CN=(.*?),OU=Apps.*$/$1/ , DEFAULT;     CN=Ann,OU=Staff;           CN=Ann,OU=Staff
            RULE:^CN=(.*?),OU=(.*?)$/$1@$2/L,;           CN=Ann,OU=Pay;             ann@pay
            RULE:^CN=(.{1,3})\\/(.*)$/$2\\/$1/U;         CN=eu/pay;                 PAY/EU
            RULE:^CN=(.*)$/$1@$4/;                       CN=Ann;                    Ann@$4
            RULE:CN=A/first/,RULE:CN=Ann/second/,DEFAULT; CN=Ann;                   second
            DEFAULT;                                     CN=broker-1,O=Shop;        broker-1
            RULE:^.*$/everyone/;                         CN=broker-1;               broker-1
            RULE:^UID=(.*)$/$1/;                         CN=broker-1;               broker-1
            """)
    void shouldApplyTheFirstRuleThatMatchesExceptToABroker(String rules, String subject, String expected) {
        assertThat(principal(rules, subject)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            '';                          O=Shop;                 exactly one common name
            '';                          CN=a,CN=broker-1;       exactly one common name
            RULE:^CN=(.*)$/$1/L;         CN=BROKER-1;            reserved for a broker
            RULE:^.*OU=(.*)$/$1/;        CN=Ann,OU=broker-2;     reserved for a broker
            RULE:^CN=(.*?),.*$/$1/;      CN=broker-1,CN=a;       reserved for a broker
            RULE:^CN=(.*),O=Shop$/$1/;   CN=Ann;                 no rule
            DEFAULT;                     '';                     its subject is empty
            RULE:^CN=(.*)$/$1/;          CN=*;                   a principal is
            RULE:^.*$//;                 CN=Ann;                 a principal is
            DEFAULT,RULE:^CN=(.*)$/$1;   CN=Ann;                 rule 2 is neither
            RULE:a/b/X;                  CN=Ann;                 rule 1 is neither
            RULE:^CN=(.*$/$1/;           CN=Ann;                 rule 1 has an invalid pattern
            """)
    void shouldRefuse(String rules, String subject, String reason) {
        assertThatThrownBy(() -> principal(rules, subject))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }
}
