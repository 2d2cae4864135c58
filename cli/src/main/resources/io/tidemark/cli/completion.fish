# Completion of the tidemark command for fish.
function __tidemark_complete
    set -l current (commandline -ct)
    printf %s $__tidemark_model | command bash -c $__tidemark_program tidemark (commandline -opc) "$current"
    or begin
        set -l parts (string match -r -- '^(-[^=]*=|)(.*)' "$current")
        printf '%s\n' "$parts[2]"(__fish_complete_path "$parts[3]")
    end
end
complete -c tidemark -e
complete -c tidemark -f -a '(__tidemark_complete)'
set -g __tidemark_program @PROGRAM@
set -g __tidemark_model @MODEL@
