# The completions of kopslite for fish. Where it offers nothing, fish completes file names.
function __kopslite_offers
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -g __kopslite_found ($words[1] helpers complete -- $words[2..] "$current" 2> /dev/null)
    set -q __kopslite_found[1]
end
complete -c kopslite -f -n __kopslite_offers -a '$__kopslite_found'
