package io.tidemark.cli.mirror;

import picocli.CommandLine.Command;

/** {@code tidemark mirror}. */
@Command(
        name = "mirror",
        description = {
            "Copy topics from Kafka or another Tidemark, with their offsets.",
            "A link NAME copies from the source that NAME.properties in each broker's mirror.sources.dir describes."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark mirror create old --topics '.*'", "  tidemark mirror status old --wait 1h"},
        subcommands = {
            MirrorCheckCommand.class,
            MirrorCreate.class,
            MirrorAdd.class,
            MirrorStatusCommand.class,
            MirrorPause.class,
            MirrorResume.class,
            MirrorThrottle.class,
            MirrorDelete.class,
            MirrorMoveGroup.class,
            MirrorVerify.class,
            MirrorPromote.class,
            MirrorFailover.class,
            MirrorReset.class,
            MirrorReverse.class,
        })
public final class MirrorCommand {}
