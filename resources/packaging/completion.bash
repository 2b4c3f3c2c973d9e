# Bash completion for stopline. Commands, options and their values come from its --help.
_stopline() {
    local program=$1 current=$2 previous=$3 help words
    help=$("$program" --help 2>/dev/null) || return
    words=$(sed -nE 's/^  ([a-z]+) .*  [a-z].*/\1/p' <<<"$help")
    if ((COMP_CWORD > 1)) && grep -qxF -- "${COMP_WORDS[1]}" <<<"$words"; then
        help=$("$program" "${COMP_WORDS[1]}" --help)
    fi
    local choices=" <([a-z0-9-]+[|][a-z0-9|-]+)>"
    if [[ $previous == --* && $help =~ "$previous"$choices ]]; then
        words=${BASH_REMATCH[1]//|/ }
    elif [[ $current == -* ]]; then
        words=$(grep -oE '^  -[a-z-]+(, -[a-z-]+)*' <<<"$help" | tr , ' ')
    elif ((COMP_CWORD > 1)) && [[ $previous != help ]]; then
        words=
    fi
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
}
complete -o default -F _stopline stopline
