package io.tidemark.chaos.disk;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.machine.UndoJournal;
import java.nio.file.Path;

/** An ext4 file system of 2 GiB in a sparse file, mounted on a log directory. Needs root. For one thread at a time. */
final class Volume implements AutoCloseable {
    private static final String MOUNT = "mount -o loop,errors=remount-ro,noinit_itable \"$dir.img\" \"$dir\"\n";
    private static final String CREATE = """
            truncate -s 2G "$dir.img"
            mkfs.ext4 -q -m 0 -E lazy_journal_init=1 "$dir.img"
            """ + MOUNT + "rmdir \"$dir/lost+found\"";

    /** Leaves the content in place as plain files; if they cannot be copied, the image stays. */
    private static final String REMOVE = """
            if mountpoint -q "$dir"; then
              copied=true
              mkdir -p "$dir.copy" || copied=false
              find "$dir" -mindepth 1 -maxdepth 1 ! -name .filler -exec cp -a -t "$dir.copy" {} + || copied=false
              umount --lazy "$dir"
              $copied
              mv -T "$dir.copy" "$dir"
            fi
            rm -f "$dir.img"
            """;

    /** Both commands end when no space is left. The first takes nearly all, and writes nothing to the machine's disk. */
    private static final String FILL = """
            fallocate -l 2G "$dir/.filler" || true
            head -c 64M /dev/zero >>"$dir/.filler" || true
            """;

    private final String variables;
    private final Runnable removal;
    private boolean aborted;

    Volume(Path directory, UndoJournal journal) {
        variables = "dir=" + Shell.quote(directory) + "\n";
        removal = journal.apply(variables + CREATE, variables + REMOVE);
    }

    void fill() {
        runMounted(FILL);
    }

    /** What ext4 does after an I/O error: all writes fail from now on, and what it had not written back is lost. */
    void abort() {
        runMounted("mount -o remount,abort \"$dir\"");
        aborted = true;
    }

    /** After {@link #abort} nobody may use the volume meanwhile. */
    void heal() {
        if (aborted) {
            runMounted("umount \"$dir\"\n" + MOUNT);
            aborted = false;
        }
        runMounted("rm -f \"$dir/.filler\"");
    }

    /** Without the mount the script would strike the machine's own disk. */
    private void runMounted(String script) {
        Shell.run(variables + "mountpoint \"$dir\"\n" + script);
    }

    @Override
    public void close() {
        removal.run();
    }
}
