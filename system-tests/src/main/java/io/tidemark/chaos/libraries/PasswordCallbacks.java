package io.tidemark.chaos.libraries;

import io.tidemark.chaos.model.Login;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/**
 * Gives Kafka's client 2.8 the name and password of {@link JavaDriver}. That client's own handler calls {@code Subject.getSubject}, which
 * always throws since Java 24 (KAFKA-17078). Public because the client creates it by reflection.
 */
public final class PasswordCallbacks implements AuthenticateCallbackHandler {
    private final Login login = JavaDriver.login();

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {}

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> name.setName(login.account().toString());
                case PasswordCallback password ->
                    password.setPassword(login.password().toCharArray());
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}
}
