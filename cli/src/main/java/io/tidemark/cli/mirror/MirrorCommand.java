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
        footer = {"  tidemark mirror status", "  tidemark mirror status old --wait 1h"},
        subcommands = {
            MirrorStatusCommand.class,
            MirrorMoveGroup.class,
            MirrorVerify.class,
            MirrorPromote.class,
            MirrorFailover.class,
            MirrorReset.class,
            MirrorReverse.class,
        })
public final class MirrorCommand {}
