# Completion of the tidemark command for fish. Link it into ~/.config/fish/completions/. The script itself comes from the
# command on PATH, so that it always fits it.
command -q tidemark; and tidemark completion fish | source
