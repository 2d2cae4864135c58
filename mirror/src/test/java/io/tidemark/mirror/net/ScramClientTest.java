package io.tidemark.mirror.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.ScramMechanism;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScramClientTest {
    @Test
    void shouldMatchTheExampleOfRfc7677() {
        ScramClient client = new ScramClient(ScramMechanism.SCRAM_SHA_256, "user", "rOprNGfwEbeRWgbNEkqO", false);
        String nonce = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";

        ScramClient.Proof proof =
                client.prove((nonce + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096").getBytes(UTF_8), "pencil");

        assertThat(proof.message())
                .asString(UTF_8)
                .isEqualTo("c=biws," + nonce + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
        proof.verify("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=".getBytes(UTF_8));
        assertThatThrownBy(() -> proof.verify(new byte[0])).isInstanceOf(SourceException.class);
    }

    @Test
    void shouldEscapeTheUserAndNameADelegationToken() {
        assertThat(new ScramClient(ScramMechanism.SCRAM_SHA_512, "CN=a,O=é", "n", true).first())
                .asString(UTF_8)
                .isEqualTo("n,,n=CN=3Da=2CO=3Dé,r=n,tokenauth=true");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            r=ours2,s=c2FsdA==,i=4095        | asks for 4095 SCRAM iterations
            r=ours2,s=c2FsdA==,i=100001      | asks for 100001 SCRAM iterations
            r=ours2,s=c2FsdA==,i=99999999999 | malformed
            r=other,s=c2FsdA==,i=4096        | malformed
            r=ours2,s=*,i=4096               | malformed
            m=x,r=ours2,s=c2FsdA==,i=4096    | malformed
            """)
    void shouldRefuseAChallenge(String challenge, String cause) {
        ScramClient client = new ScramClient(ScramMechanism.SCRAM_SHA_256, "user", "ours", false);

        assertThatThrownBy(() -> client.prove(challenge.getBytes(UTF_8), "pencil"))
                .isInstanceOf(SourceException.class)
                .hasMessageContaining(cause);
    }
}
