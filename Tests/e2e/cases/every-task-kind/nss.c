// SPDX-License-Identifier: Apache-2.0
// A name service with one user and one group, as LDAP has them; nsswitch.conf(5) calls it `proof`.
#include <grp.h>
#include <nss.h>
#include <pwd.h>
#include <string.h>

static char name[] = "ldapper", password[] = "x", home[] = "/srv/proof", shell[] = "/bin/sh", *members[] = {NULL};

static enum nss_status user(int found, struct passwd *entry) {
    if (found) *entry = (struct passwd){name, password, 7702, 7702, home, home, shell};
    return found ? NSS_STATUS_SUCCESS : NSS_STATUS_NOTFOUND;
}

static enum nss_status group(int found, struct group *entry) {
    if (found) *entry = (struct group){name, password, 7702, members};
    return found ? NSS_STATUS_SUCCESS : NSS_STATUS_NOTFOUND;
}

#define UNUSED char *buffer __attribute__((unused)), size_t size __attribute__((unused)), int *error __attribute__((unused))

enum nss_status _nss_proof_getpwnam_r(const char *wanted, struct passwd *entry, UNUSED) {
    return user(strcmp(wanted, name) == 0, entry);
}
enum nss_status _nss_proof_getpwuid_r(uid_t wanted, struct passwd *entry, UNUSED) { return user(wanted == 7702, entry); }
enum nss_status _nss_proof_getgrnam_r(const char *wanted, struct group *entry, UNUSED) {
    return group(strcmp(wanted, name) == 0, entry);
}
enum nss_status _nss_proof_getgrgid_r(gid_t wanted, struct group *entry, UNUSED) { return group(wanted == 7702, entry); }
