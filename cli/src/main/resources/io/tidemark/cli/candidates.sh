# shellcheck shell=bash
# usage: bash candidates.sh COMMAND WORD... <MODEL
# Prints the completions of the last word as CANDIDATE<tab>DESCRIPTION. Exits with 3 if the shell should complete a file name.
# A row of the model is COMMAND:WORD:VALUES:DESCRIPTION. WORD is a subcommand, an option, or a position (#0, #*).
# VALUES is empty for a flag, a list of choices, or one of @command, @file, @text, @topic, @group, @txn, @broker, @mirror and @profile.
program=${1/#\~\//$HOME/} current=${!#} model=$(cat) path=tidemark position=0 option='' prefix='' connection=()

load() { rows=$'\n'$(grep "^$path:" <<<"$model"); }

# lookup WORD: sets values, or fails if the command has no such word.
lookup() {
  values=''
  [[ $rows == *$'\n'"$path:$1:"* ]] || return
  values=${rows#*$'\n'"$path:$1:"}
  values=${values%%:*}
}

# Options that select the cluster are passed on when names are fetched.
remember() {
  case $1 in
    -b | --bootstrap | --profile | --tls-*) connection+=("$1" "${2/#\~\//$HOME/}") ;;
  esac
}

# names KIND: waits for at most one second, and asks a cluster at most every 30 seconds.
names() {
  local cache now asked verb=list
  if [[ $1 == profile ]]; then
    timeout 1 "$program" profile list -o name
    return
  fi
  if [[ $1 == mirror ]]; then verb=status; fi
  cache=$({ echo "${connection[*]}"; env | grep ^TIDEMARK_; cat "${XDG_CONFIG_HOME:-$HOME/.config}/tidemark/current-profile"; } | cksum)
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/tidemark/${1}s-${cache%% *}
  printf -v now '%(%s)T' -1
  asked=$(stat -c %Y "$cache" || echo 0)
  if ((now - asked > 30)); then
    (umask 077 && mkdir -p "${cache%/*}") || return
    timeout 1 "$program" "$1" "$verb" -o name "${connection[@]}" >"$cache.$$" || : >"$cache.$$"
    mv -f "$cache.$$" "$cache"
  fi
  cat "$cache"
}

# Names come from a broker and may be anything. They are never expanded, and only those that need no quoting are offered.
offer() {
  local name
  while IFS= read -r name; do
    if [[ $name == "$current"* && $name =~ ^[A-Za-z0-9._-]+$ ]]; then printf '%s%s\t\n' "$prefix" "$name"; fi
  done
}

load
for word in "${@:2:$#-2}"; do
  if [[ -n $option ]]; then
    remember "$option" "$word"
    option=''
  elif [[ $word == -*=* ]]; then
    remember "${word%%=*}" "${word#*=}"
  elif [[ $word == -* ]]; then
    if lookup "$word" && [[ -n $values ]]; then option=$word; fi
  elif lookup "$word" && [[ $values == @command ]]; then
    path+=" $word"
    load
  else
    position=$((position + 1))
  fi
done

[[ ${word:-} != *[\<\>] ]] || exit 3
if [[ -z $option && $current == -*=* ]]; then
  option=${current%%=*} prefix=${current%%=*}= current=${current#*=}
fi
if [[ -n $option ]]; then
  lookup "$option"
elif [[ $current == -* ]] || ! { lookup "#$position" || lookup '#*'; }; then
  while IFS=: read -r _ word values description; do
    if [[ $word == "$current"* && ($current == -* || $values == @command) ]]; then printf '%s\t%s\n' "$word" "$description"; fi
  done <<<"$rows"
  exit 0
fi
case $values in
  @file) exit 3 ;;
  @topic | @group | @txn | @broker | @mirror | @profile) names "${values#@}" </dev/null 2>/dev/null | offer ;;
  *) offer <<<"${values// /$'\n'}" ;;
esac
