#compdef tidemark
# Completion of the tidemark command for zsh.
typeset -g _tidemark_program=@PROGRAM@
typeset -g _tidemark_model=@MODEL@
_tidemark() {
  local found
  local -a candidates
  if found=$(print -rn -- "$_tidemark_model" | command bash -c "$_tidemark_program" tidemark "${(@Q)words[1,CURRENT-1]}" "$PREFIX"); then
    candidates=(${(f)found})
    candidates=(${${candidates%$'\t'}/$'\t'/:})
    _describe tidemark candidates
  else
    compset -P '-*='
    _files
  fi
}
compdef _tidemark tidemark
# A file in fpath is loaded by the first completion, which it must then perform.
if (( ${+compstate} )); then _tidemark "$@"; fi
