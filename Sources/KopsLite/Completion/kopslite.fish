# The completions of kopslite for fish.
function __kopslite_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l found ($words[1] helpers complete -- $words[2..] "$current" 2> /dev/null)
    if test (count $found) -gt 0
        printf '%s\n' $found
    else
        __fish_complete_path "$current" ''
    end
end
complete -c kopslite -f -a '(__kopslite_complete)'
