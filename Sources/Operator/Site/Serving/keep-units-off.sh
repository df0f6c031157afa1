#!/bin/sh
# Keeps upgrades of nginx and fcgiwrap from starting their own units where the packages were installed for a state store.
# It enables, disables, starts and stops nothing. It is also the preinst of the package kopslite, so that it comes before
# the postinst of an nginx that the same run of apt upgrades.
set -e
[ -z "${DPKG_ROOT:-}" ] || exit 0
export DPKG_MAINTSCRIPT_PACKAGE=kopslite

# A package that was configured while its unit was masked has no record of the unit's links. Without one, each upgrade
# enables the unit as a first installation does.
lacks_record() { # PACKAGE UNIT
    # shellcheck disable=SC2016 # dpkg-query expands these
    case $(dpkg-query --show --showformat '${db:Status-Status} ${Config-Version}' "$1" 2> /dev/null) in
        'installed '* | *' '?*) ;;
        *) return 1 ;;
    esac
    [ -f "/lib/systemd/system/$2" ] && ! deb-systemd-helper debian-installed "$2"
}

# Whether kopslite is installing fcgiwrap, or has installed it and nobody has put its units to use since.
is_fcgiwrap_idle() {
    [ ! -e /var/lib/kopslite-installing-fcgiwrap ] || return 0
    grep -qrsx store-package-fcgiwrap /var/lib/kopslite/lists &&
        [ ! -L /etc/systemd/system/sockets.target.wants/fcgiwrap.socket ] && ! systemctl is-active --quiet fcgiwrap.socket
}

# The postinst of fcgiwrap 1.1.0-12, which Ubuntu 22.04 has, starts the service unless that is masked, even if it is disabled.
if [ ! -e /etc/systemd/system/fcgiwrap.service ] && is_fcgiwrap_idle; then systemctl mask --quiet fcgiwrap.service; fi
for pair in nginx-common:nginx.service fcgiwrap:fcgiwrap.socket fcgiwrap:fcgiwrap.service; do
    if lacks_record "${pair%:*}" "${pair#*:}"; then deb-systemd-helper update-state "${pair#*:}"; fi
done
