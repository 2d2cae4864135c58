package io.tidemark.mapping;

import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the enum values of responses, so that one value of a newer version does not cost the caller all other entries. */
final class NewerConstants {
    private static final System.Logger LOG = System.getLogger(NewerConstants.class.getName());
    private static final Set<Class<?>> REPORTED = ConcurrentHashMap.newKeySet();

    private NewerConstants() {}

    /**
     * The constant that the wire's names. An unknown one is logged, once for each type.
     *
     * @param standIn for an unknown one: a value that reports no success and permits no removal
     */
    static <E extends Enum<E>> E constant(Enum<?> wire, E standIn) {
        Class<E> type = standIn.getDeclaringClass();
        if (!wire.name().equals("UNRECOGNIZED")) {
            return AdminMapper.constant(type, wire);
        }
        if (REPORTED.add(type)) {
            LOG.log(
                    Level.WARNING,
                    "a broker sent a {0} that this client does not know; it is shown as {1}. Upgrade the client",
                    type.getCanonicalName(),
                    standIn);
        }
        return standIn;
    }
}
