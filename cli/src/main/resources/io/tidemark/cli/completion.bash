# shellcheck shell=bash
# Completion of the tidemark command for bash.
_tidemark() {
  local line=${COMP_LINE:0:COMP_POINT} words found candidate
  # COMP_WORDS is also split at : and =, which addresses and options contain.
  read -ra words <<<"$line"
  [[ $line != *[[:space:]] ]] || words+=('')
  COMPREPLY=()
  if found=$(printf %s "$_tidemark_model" | bash -c "$_tidemark_program" tidemark "${words[@]}"); then
    while IFS=$'\t' read -r candidate _; do
      [[ -z $candidate ]] || COMPREPLY+=("${candidate#*=}")
    done <<<"$found"
  else
    compopt -o default
  fi
}
complete -F _tidemark tidemark
_tidemark_program=@PROGRAM@
_tidemark_model=@MODEL@
