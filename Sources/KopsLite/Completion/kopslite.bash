# The completions of kopslite for bash. Where it offers nothing, bash completes file names.
# shellcheck shell=bash
_kopslite() {
    local line=${COMP_LINE:0:COMP_POINT} words word
    # COMP_WORDS is also split at the colon of a URL and at an equals sign.
    read -r -a words <<< "$line"
    [[ $line != *[[:space:]] ]] || words+=('')
    local current=${words[${#words[@]} - 1]}
    local kept=${current%"${current##*[=:]}"}
    COMPREPLY=()
    while IFS=$'\t' read -r word _; do
        COMPREPLY+=("${word#"$kept"}")
    done < <("${words[0]/#\~/$HOME}" helpers complete -- "${words[@]:1}" 2> /dev/null)
    if [[ ${#COMPREPLY[@]} = 1 && ${COMPREPLY[0]} = *[.=] ]]; then compopt -o nospace 2> /dev/null || true; fi
}
complete -o default -F _kopslite kopslite
