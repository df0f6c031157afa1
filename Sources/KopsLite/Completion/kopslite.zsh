#compdef kopslite
# The completions of kopslite for zsh.
_kopslite() {
    local line word
    local -a whole partial
    for line in ${(f)"$(${~words[1]} helpers complete -- "${(@Q)words[2,CURRENT]}" 2> /dev/null)"}; do
        word=${line%%$'\t'*}
        if [[ $word = *[.=] ]]; then
            partial+=("$word")
        else
            whole+=("${word//:/\\:}${${line#*$'\t'}:+:${line#*$'\t'}}")
        fi
    done
    if (( ${#whole} + ${#partial} == 0 )); then
        compset -P '--*='
        _files
        return
    fi
    _describe kopslite whole -- partial -S ''
}
if [[ ${funcstack[1]} = _kopslite ]]; then _kopslite "$@"; else compdef _kopslite kopslite; fi
