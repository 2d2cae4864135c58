package io.tidemark.tiering.guard;

import io.tidemark.tiering.store.StoreException;
import java.util.Locale;

/**
 * What a broker knows of its store.
 *
 * @param reason for people; empty while the store is ok
 */
public record StoreStatus(State state, String reason) {
    static final StoreStatus OK = new StoreStatus(State.OK, "");

    /** From {@link #DOWN} on, as in {@link StoreException.Kind}. */
    public enum State {
        /** No store is configured. */
        NONE,
        /** The broker has not read the marker yet. */
        CHECKING,
        OK,
        DOWN,
        SLOW,
        FULL,
        DENIED,
        WRONG_BUCKET;

        /** Its name in metrics and commands. */
        public String label() {
            return StoreStatus.label(this);
        }

        /** Whether an operator should know. */
        public boolean isFailure() {
            return this != NONE && this != CHECKING && this != OK;
        }
    }

    static StoreStatus of(StoreException failure) {
        State state = switch (failure.kind()) {
            case SLOW -> State.SLOW;
            case FULL -> State.FULL;
            case DENIED -> State.DENIED;
            case WRONG_BUCKET -> State.WRONG_BUCKET;
            case DOWN, NOT_FOUND, DAMAGED, CONTENT_GONE -> State.DOWN;
        };
        return new StoreStatus(state, String.valueOf(failure.getMessage()));
    }

    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
