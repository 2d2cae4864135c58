package io.tidemark.mapping;

import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.wire.v1.AlterMirrorRequest;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;

/** The messages of {@code mirror_change.proto} and their values. Pure. */
public final class MirrorChangeMapper {
    private MirrorChangeMapper() {}

    /** @throws IllegalArgumentException for {@link MirrorChange.AddTopic}, which only a link itself may ask for */
    public static AlterMirrorRequest toWire(MirrorChange change, boolean validateOnly) {
        AlterMirrorRequest.Builder wire =
                AlterMirrorRequest.newBuilder().setLink(change.link()).setValidateOnly(validateOnly);
        switch (change) {
            case MirrorChange.CreateLink create -> wire.setCreateLink(MirrorLinkMapper.toWire(create.wanted()));
            case MirrorChange.AlterLink alter -> {
                AlterMirrorRequest.AlterLink.Builder altered = wire.getAlterLinkBuilder();
                alter.scope().map(MirrorLinkMapper::toWire).ifPresent(altered::setScope);
                alter.bytesPerSecond().ifPresent(altered::setBytesPerSecond);
                alter.isPaused().ifPresent(altered::setPaused);
            }
            case MirrorChange.DeleteLink _ -> wire.setDeleteLink(AlterMirrorRequest.DeleteLink.getDefaultInstance());
            case MirrorChange.Resume resume ->
                wire.getResumeBuilder()
                        .addAllTopics(resume.topics())
                        .setAcceptsMissedTombstones(resume.acceptsMissedTombstones());
            case MirrorChange.Restart restart ->
                wire.getRestartBuilder().setTopic(restart.topic()).putAllOffsets(restart.offsets());
            case MirrorChange.Truncate truncate -> {
                AlterMirrorRequest.Truncate.Builder truncated = wire.getTruncateBuilder()
                        .setTopic(truncate.topic())
                        .putAllOffsets(truncate.offsets())
                        .putAllLogEnds(truncate.logEnds());
                truncate.sourceTopicId().map(UUID::toString).ifPresent(truncated::setSourceTopicId);
            }
            case MirrorChange.Switch switched ->
                wire.getSwitchTopicsBuilder()
                        .addAllTopics(switched.topics())
                        .setFailover(switched.isFailover())
                        .addAllProvenEpochs(CutoverMapper.epochsToWire(switched.provenEpochs()));
            case MirrorChange.CancelSwitch cancel ->
                wire.getCancelSwitchBuilder().addAllTopics(cancel.topics());
            case MirrorChange.Reverse reverse ->
                wire.getReverseBuilder()
                        .setTopic(reverse.topic())
                        .setSourceTopicId(reverse.sourceTopicId().toString())
                        .putAllOffsets(reverse.offsets())
                        .putAllLogEnds(reverse.logEnds());
            default -> throw new IllegalArgumentException("a link adds its topics itself: change its scope");
        }
        return wire.build();
    }

    /** @throws IllegalArgumentException if the request is malformed, or has a change of a newer version */
    public static MirrorChange fromWire(AlterMirrorRequest wire) {
        String link = wire.getLink();
        return switch (wire.getChangeCase()) {
            case CREATE_LINK -> {
                if (!wire.getCreateLink().getName().equals(link)) {
                    throw new IllegalArgumentException("create_link.name must equal link");
                }
                yield new MirrorChange.CreateLink(MirrorLinkMapper.fromWire(wire.getCreateLink()));
            }
            case ALTER_LINK -> fromWire(link, wire.getAlterLink());
            case DELETE_LINK -> new MirrorChange.DeleteLink(link);
            case RESUME ->
                new MirrorChange.Resume(
                        link, wire.getResume().getTopicsList(), wire.getResume().getAcceptsMissedTombstones());
            case RESTART ->
                new MirrorChange.Restart(
                        link,
                        wire.getRestart().getTopic(),
                        new TreeMap<>(wire.getRestart().getOffsetsMap()));
            case TRUNCATE -> fromWire(link, wire.getTruncate());
            case SWITCH_TOPICS ->
                new MirrorChange.Switch(
                        link,
                        wire.getSwitchTopics().getTopicsList(),
                        wire.getSwitchTopics().getFailover(),
                        CutoverMapper.epochsFromWire(wire.getSwitchTopics().getProvenEpochsList()));
            case CANCEL_SWITCH ->
                new MirrorChange.CancelSwitch(link, wire.getCancelSwitch().getTopicsList());
            case REVERSE -> fromWire(link, wire.getReverse());
            case CHANGE_NOT_SET ->
                throw new IllegalArgumentException("the request has no change that this version knows");
        };
    }

    private static MirrorChange fromWire(String link, AlterMirrorRequest.AlterLink wire) {
        return new MirrorChange.AlterLink(
                link,
                wire.hasScope() ? Optional.of(MirrorLinkMapper.fromWire(wire.getScope())) : Optional.empty(),
                wire.hasBytesPerSecond() ? OptionalLong.of(wire.getBytesPerSecond()) : OptionalLong.empty(),
                wire.hasPaused() ? Optional.of(wire.getPaused()) : Optional.empty());
    }

    private static MirrorChange fromWire(String link, AlterMirrorRequest.Truncate wire) {
        return new MirrorChange.Truncate(
                link,
                wire.getTopic(),
                new TreeMap<>(wire.getOffsetsMap()),
                wire.hasSourceTopicId() ? Optional.of(topicId(wire.getSourceTopicId())) : Optional.empty(),
                new TreeMap<>(wire.getLogEndsMap()));
    }

    private static MirrorChange fromWire(String link, AlterMirrorRequest.Reverse wire) {
        return new MirrorChange.Reverse(
                link,
                wire.getTopic(),
                topicId(wire.getSourceTopicId()),
                new TreeMap<>(wire.getOffsetsMap()),
                new TreeMap<>(wire.getLogEndsMap()));
    }

    private static UUID topicId(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("source_topic_id is not a UUID", e);
        }
    }
}
