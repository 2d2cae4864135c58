package io.tidemark.tiering.format;

import io.tidemark.model.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys of one partition's objects. */
public record TierKeys(TopicId topicId, int partition) {
    private static final Pattern KEY = Pattern.compile("([0-9a-f]{32})/(0|[1-9]\\d{0,5})/(?:data|meta)/");

    /** The partition among whose objects the key is; empty for a foreign one. */
    public static Optional<TierKeys> holding(String key) {
        Matcher match = KEY.matcher(key);
        return match.lookingAt()
                ? Optional.of(new TierKeys(TopicId.parse(match.group(1)), Integer.parseInt(match.group(2))))
                : Optional.empty();
    }

    /** Sorts after the keys of this partition, and before those of the next. */
    public String afterAll() {
        return this + "/~";
    }

    public String metaPrefix() {
        return this + "/meta/";
    }

    public String dataPrefix() {
        return this + "/data/";
    }

    public String of(MetaName name) {
        return metaPrefix() + name;
    }

    public String of(DataName name) {
        return dataPrefix() + name;
    }

    /** Sorts before the keys of all data with this base offset, and after those with a lower one. */
    public String beforeData(long baseOffset) {
        return dataPrefix() + Digits.padded(baseOffset, 20);
    }

    /** The names among keys with {@link #metaPrefix()}. Foreign objects are left out, so nothing ever deletes them. */
    public List<MetaName> metaNames(List<String> keys) {
        int at = metaPrefix().length();
        return keys.stream()
                .flatMap(key -> MetaName.parse(key.substring(at)).stream())
                .toList();
    }

    /** The same for keys with {@link #dataPrefix()}. */
    public List<DataName> dataNames(List<String> keys) {
        int at = dataPrefix().length();
        return keys.stream()
                .flatMap(key -> DataName.parse(key.substring(at)).stream())
                .toList();
    }

    @Override
    public String toString() {
        return topicId + "/" + partition;
    }
}
