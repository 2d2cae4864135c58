package io.tidemark.cli.quota;

import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say whom a quota is for. The methods throw {@link IllegalArgumentException} for a mistake in them. */
final class EntityOptions {
    @Option(names = "--user", paramLabel = "NAME", description = "this user, named as a principal; default: none")
    private @Nullable String user;

    @Option(names = "--default-user", description = "each user without an entry of its own; default: off")
    private boolean defaultUser;

    @Option(names = "--client-id", paramLabel = "ID", description = "this client id; default: none")
    private @Nullable String clientId;

    @Option(names = "--default-client-id", description = "each client id without an entry of its own; default: off")
    private boolean defaultClientId;

    @Option(names = "--ip", paramLabel = "ADDRESS", description = "this IP address; default: none")
    private @Nullable String ip;

    @Option(names = "--default-ip", description = "each IP address without an entry of its own; default: off")
    private boolean defaultIp;

    QuotaEntity entity() {
        if (isEmpty()) {
            throw new IllegalArgumentException(
                    "say whom the quota is for, with --user, --client-id, --ip or their --default-... forms");
        }
        return new QuotaEntity(
                part("user", user, defaultUser, Part::named),
                part("client-id", clientId, defaultClientId, Part::named),
                part("ip", ip, defaultIp, Part::address));
    }

    /** Accepts the entities that have all the given parts. */
    Predicate<QuotaEntity> filter() {
        if (isEmpty()) {
            return entity -> true;
        }
        QuotaEntity given = entity();
        return entity -> matches(given.user(), entity.user())
                && matches(given.clientId(), entity.clientId())
                && matches(given.ip(), entity.ip());
    }

    private boolean isEmpty() {
        return user == null && clientId == null && ip == null && !defaultUser && !defaultClientId && !defaultIp;
    }

    private static boolean matches(Part given, Part part) {
        return !given.isPresent() || given.equals(part);
    }

    private static Part part(String option, @Nullable String name, boolean isDefault, Function<String, Part> named) {
        if (name == null) {
            return isDefault ? Part.DEFAULT : Part.ABSENT;
        }
        if (isDefault) {
            throw new IllegalArgumentException("--" + option + " cannot be combined with --default-" + option);
        }
        return named.apply(name);
    }
}
