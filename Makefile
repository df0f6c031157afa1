# One word per chore. `make demo` and `make test` are all a newcomer needs; each fetches what it lacks.
SHELL := /bin/bash
MAKEFLAGS += --no-print-directory
environment = $(shell KOPSLITE_CACHE='$(KOPSLITE_CACHE)'; . packaging/environment && echo "$$$(1)")
override KOPSLITE_CACHE := $(call environment,KOPSLITE_CACHE)
PATH := $(call environment,PATH)
export KOPSLITE_CACHE PATH

# Other projects' files, which some tests read, once `make corpus` has fetched them.
FETCHED_CORPUS := $(KOPSLITE_CACHE)/corpus/kops
ifneq ($(wildcard $(FETCHED_CORPUS)),)
export KOPS_CORPUS ?= $(FETCHED_CORPUS)
endif

# For the remedies that repeat the command.
GOALS := $(or $(GOALS),$(MAKECMDGOALS)$(if $(AREA), AREA=$(AREA)))
export GOALS

LAST_RELEASE := $(file < Tests/releases/last)
# The releases with a fixture in a folder of Tests/releases; the last one has to be among them.
releases_in = $(sort $(LAST_RELEASE) $(patsubst %.tar.xz,%,$(notdir $(wildcard Tests/releases/$(1)/*))))

export KOPSLITE_COMMIT ?= $(shell git rev-parse --short=12 HEAD 2> /dev/null || echo unknown)

# Package.swift then takes exactly the versions that it names; KOPSLITE_PINNED=0 and `swift package update` try newer ones.
export KOPSLITE_PINNED ?= 1

# Where the project lives, for the packages, the image and the notes of a release; they name no address without it.
export REPOSITORY_URL ?=

SCHEDULES ?= 100000
# Debug information takes long to compile; for a debugger, set DEBUG_INFO=-g.
DEBUG_INFO ?= -gnone
# Another toolchain or a newer package may warn, so only .ci/run sets WARNINGS=errors.
STRICT := $(if $(filter errors,$(WARNINGS)),-Xswiftc -warnings-as-errors)
# Both builds link the Swift runtime statically, so that machines can run their programs.
STATIC := --static-swift-stdlib --disable-index-store -Xswiftc -use-ld=lld $(STRICT) -Xswiftc $(DEBUG_INFO) \
	-Xcc $(patsubst -gnone,-g0,$(DEBUG_INFO))
# The one build of `make demo` and `make test`. The tests are linked dynamically, but name libraries that only exist as archives.
SWIFT_RESOURCES := $(shell PATH='$(PATH)'; swiftc -print-target-info 2> /dev/null | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
export SWIFT_SHARED_MODULES := $(SWIFT_RESOURCES)/linux
# Unoptimised, the C code of swift-crypto would take a tenth of the tests' time.
DEBUG := $(STATIC) -Xcc -O1 -Xlinker -L$(SWIFT_RESOURCES)_static/linux
# For incremental code generation, each object would carry a hash that depends on the directory of the build.
RELEASE := -c release $(STATIC) -Xswiftc -Osize -Xswiftc -Xfrontend -Xswiftc -function-sections \
	-Xswiftc -Xfrontend -Xswiftc -disable-incremental-llvm-codegen \
	-Xcc -ffunction-sections -Xcc -fdata-sections -Xcc -ffile-prefix-map=$(CURDIR)/.build/= \
	-Xlinker --gc-sections -Xlinker --no-export-dynamic -Xlinker -znow -Xlinker -s
# Package.swift then has no test code. The other targets stay as they are, so no build makes another compile them again.
COMPILE_PROGRAMS := KOPSLITE_PROGRAMS_ONLY=1 packaging/compile
PREFIX ?= /usr/local
# Only bash expands a tilde in PREFIX=~/…
override PREFIX := $(patsubst ~/%,$(HOME)/%,$(PREFIX))
# With ARCH=arm64 on the command line, `release`, `install`, `deb` and `apt-repo` cross-compile on amd64.
HOST_ARCH := $(if $(filter aarch64,$(shell uname -m)),arm64,amd64)
ARCH := $(HOST_ARCH)
ifeq ($(ARCH),$(HOST_ARCH))
OPTIMISED := .build/release
COMPILE_OPTIMISED := $(COMPILE_PROGRAMS) "kopslite, nodeup and protokube, optimised" $(RELEASE)
else ifeq ($(ARCH),arm64)
OPTIMISED := .build/arm64/release
# Another compiler has other warnings.
COMPILE_OPTIMISED := SWIFT_BUILD=packaging/cross/swift-build $(COMPILE_PROGRAMS) "kopslite, nodeup and protokube for arm64" \
	$(subst -Xswiftc -warnings-as-errors,,$(RELEASE))
else
$(error ARCH=$(ARCH) cannot be built on $(HOST_ARCH); use ARCH=arm64, or leave it out for this host)
endif

WITH_YAML = "$$(Tests/tools/python-environment corpus-venv PyYAML==6.0.3)/bin/python"

SOAK := soak-releases soak-swift soak-servers soak-rules soak-packages soak-e2e soak-docker soak-long soak-conformance
SMOKE := demo validate-deep offline-no-op worker-replaced

.PHONY: help build release install deb apt-repo image dist draft-release test-image test-dist test-defaults list-areas \
	test test-packages test-scripts test-releases check-and-scripts test-build test-servers unit component swift-tests e2e rules soak soak-status $(SOAK) \
	emulation reproducible corpus \
	smoke e2e-changed test-tools system-tools host demo-fetch \
	all-assets check check-pins fuzz simulator sim bench fmt demo demo-down assets prerequisites clean

build: prerequisites
	@$(COMPILE_PROGRAMS) "kopslite, nodeup and protokube" $(DEBUG)
	@packaging/baseline/check .build/debug

help:
	@printf '%-24s%s\n' \
		'make demo' 'starts a cluster on this host; it needs root' \
		'make demo-down' 'removes that cluster' \
		'make build' 'compiles the three programs into .build/debug' \
		'make install' 'compiles them optimised, and installs them below PREFIX' \
		'make deb' 'builds the Debian packages into .build/dist' \
		'make fmt' 'formats the Swift code' \
		'make check' 'runs the linters and the checks of the tree' \
		'make test' 'runs the checks, and the tests that need no machine' \
		'make smoke' 'runs the short tests on real machines; it needs root' \
		'make e2e AREA=NAME' 'runs the long tests of an area in Tests/areas' \
		'make e2e-changed' 'runs those of the areas that your changes touch' \
		'make soak' 'runs all tests, for hours; make soak-status shows how far it is' \
		'make bench' 'runs the benchmarks' \
		'make dist' 'builds a whole release; make test-dist tests it' \
		'make clean' 'deletes .build'

release: prerequisites
	@$(COMPILE_OPTIMISED)
	@packaging/baseline/check $(OPTIMISED)
	@packaging/publish $(OPTIMISED) $(KOPSLITE_CACHE)/assets

# It publishes nothing to the cache, so that a prefix of one's own needs no root.
install: prerequisites
	@packaging/install --check "$(DESTDIR)$(PREFIX)"
	@$(COMPILE_OPTIMISED)
	@packaging/baseline/check $(OPTIMISED)
	@packaging/install $(OPTIMISED) "$(DESTDIR)$(PREFIX)"

# The packages for the other architecture stay, so that one repository can have both.
deb: release
	@packaging/tools python3 jq xz
	@mkdir -p .build/dist && find .build/dist -type f ! -name '*$(filter-out $(ARCH),amd64 arm64)*' -delete
	@packaging/deb/build $(OPTIMISED) .build/dist
	@packaging/tarball $(OPTIMISED) .build/dist
	@packaging/agents $(OPTIMISED) .build/dist
	@SWIFT_BUILD_DIR=$(OPTIMISED) packaging/sbom Package.resolved .build/dist/*$(ARCH)*

apt-repo: deb
	@packaging/apt-repo .build/dist

image: deb
	@packaging/image/build .build/dist

# A whole release. What would stop it is checked before the two builds.
dist:
	@packaging/release-notes "$${TAG:-}" > /dev/null
	@[ $$EUID = 0 ] && [ $(HOST_ARCH) = amd64 ] || { echo 'make dist needs root on amd64; run there: sudo env "PATH=$$PATH" make dist' >&2; exit 1; }
	@rm -rf .build/dist
	@$(MAKE) deb ARCH=arm64
	@$(MAKE) image ARCH=amd64
	@packaging/$(if $(KOPSLITE_RELEASE_KEY),apt-repo,checksums) .build/dist

draft-release:
	@notes=$$(packaging/release-notes "$${TAG:?name the tag, as in make draft-release TAG=v1.2.3}") && \
		gh release create "$$TAG" --draft --verify-tag --title "kopslite $${TAG#v}" --notes "$$notes" .build/dist/*

test-image:
	@Tests/packaging/image .build/dist/kopslite-*-image-$(HOST_ARCH).tar

# What `make dist` has written. It compiles nothing, and the programs of the cluster are those in the packages, byte for byte.
test-dist: host test-tools assets test-image
	@Tests/packaging/shipped .build/dist
	@Tests/packaging/run
	@KOPSLITE_BUILD=release Tests/e2e/run $(SMOKE) installed-programs no-trace

assets:
	@packaging/assets/build

all-assets:
	@packaging/assets/build --all

# Downloads, checks, scripts and long stretches of the build use one core at most, so they run beside the rest.
test: export NOT_RUN_LOG = $(CURDIR)/.build/not-run
test: prerequisites
	@Tests/corpus
	@mkdir -p .build && : > $(NOT_RUN_LOG)
	@$(MAKE) test-tools
	@Tests/tools/timed "build, checks and tests" $(MAKE) --jobs 2 test-releases check-and-scripts
	@sort -u $(NOT_RUN_LOG)

# One after the other, so that they never take both jobs from the Swift tests.
check-and-scripts: check test-build test-servers
	@Tests/tools/timed scripts $(MAKE) --assume-old=test-build --assume-old=test-servers test-scripts

smoke: host
	@Tests/tools/timed "build and assets" $(MAKE) --jobs 2 build assets
	@KOPSLITE_BUILD=debug E2E_SMOKE=1 Tests/tools/timed "smoke test" Tests/e2e/run $(SMOKE) no-trace

corpus:
	@Tests/corpus --fetch

test-build: prerequisites
	@packaging/compile "the programs and their tests" --build-tests $(DEBUG)

test-scripts: test-build test-servers
	@Tests/packaging/units
	@Tests/packaging/user-data
	@Tests/packaging/soak
	@Tests/packaging/case-helpers
	@Tests/packaging/check-host
	@Tests/packaging/baseline .build/debug
	@$(WITH_YAML) Tests/packaging/pins
	@Tests/packaging/demo-release .build/debug/kopslite
	@Tests/packaging/alerts .build/debug/kopslite
	@Tests/packaging/served-store .build/debug/kopslite
	@Tests/docs/kops-guides .build/debug
	@Tests/docs/team .build/debug
	@Tests/docs/first-hour .build/debug
	@Tests/docs/kops-corpus .build/debug
	@Tests/docs/unasked-help .build/debug
	@Tests/fuzz/command-lines .build/debug
	@Tests/fuzz/store-life .build/debug
	@"$$(Tests/tools/python-environment schema-venv jsonschema==4.26.0 PyYAML==6.0.3)/bin/python" Tests/docs/json-schema .build/debug/kopslite

# These take the job that the Swift tests have freed, while the other scripts still run.
# Each fixture is opened in namespaces of its own, and mostly waits for etcd.
test-releases: swift-tests
	@Tests/releases/commands .build/debug
	@printf '%s\n' $(call releases_in,fixtures) | \
		xargs --max-procs 6 -I RELEASE Tests/releases/open-fixture RELEASE .build/debug
	@printf '%s\n' $(call releases_in,recovery) | xargs --max-procs 2 -I RELEASE Tests/releases/recover-fixture RELEASE .build/debug
	@printf '%s\n' $(call releases_in,served) | xargs -I RELEASE Tests/releases/open-served-fixture RELEASE .build/debug

test-tools:
	@packaging/tools python3 curl ip jq openssl patch xz shellcheck systemd-analyze nginx fcgiwrap bind

# In the long tests, the product runs these, and it looks in the system's folders alone.
system-tools:
	@packaging/prerequisites e2fsprogs xfsprogs bind9-dnsutils kmod

test-servers: test-tools
	@Tests/tools/test-servers > /dev/null
	@Tests/tools/test-helm
	@Tests/tools/test-prometheus > /dev/null
	@Tests/tools/test-vcsim > /dev/null

# The tests of plain `swift test`, with make's build.
unit: test-build
	@packaging/tools python3
	@Tests/swift-test

component swift-tests: test-servers test-build
	@TEST_TIERS=integration Tests/swift-test

test-packages: release test-tools
	@Tests/packaging/run

# Without AREA, the quick cases of all areas.
e2e:
ifeq ($(AREA),)
	@$(MAKE) host build assets
	@KOPSLITE_BUILD=debug Tests/e2e/run
else
	@packaging/tools python3
	@Tests/soak areas $(AREA)
endif

# As an output of a workflow's step.
list-areas:
	@echo "areas=[$$(sed -n 's/^\([a-z][^ ]*\) .*/"\1"/p' Tests/areas | paste --serial --delimiters ,)]"

e2e-changed:
	@packaging/tools python3
	@Tests/soak changed $(BASE)

simulator: prerequisites
	@packaging/compile "the simulator of etcd" $(RELEASE) --product SimulateEtcd

# A sample of `make sim`.
rules: simulator
	.build/release/SimulateEtcd --mutations --schedules 2000
	.build/release/SimulateEtcd --schedules 1000

# The tests in full, with one optimised build. Each part can be run alone, and goes on where it stopped.
soak: host test-tools
	@Tests/soak run

$(SOAK): soak-%: prerequisites test-tools
	@Tests/soak run $*

# What takes hours or compiles the product again is no part of the soak.
emulation: prerequisites test-tools
	@Tests/soak run emulation

reproducible: prerequisites test-tools
	@Tests/soak run reproducible

soak-status:
	@Tests/soak status

check: prerequisites
	@Tests/checks/run

# It needs the internet.
check-pins:
	@$(WITH_YAML) Tests/checks/check-pins

fuzz: prerequisites
	@Tests/fuzz/run tasks
	@Tests/fuzz/run yaml
	@Tests/fuzz/run store

# The etcd manager among faults: first without each safety rule in turn, then with all of them.
sim: simulator
	.build/release/SimulateEtcd --mutations --schedules 20000
	.build/release/SimulateEtcd --schedules $(SCHEDULES)

bench: host test-tools release all-assets test-build
	@bench/run
	@bench/commands
	@bench/state
	@bench/groups
	@bench/etcd
	@bench/requests
	@bench/aws
	@bench/gce
	@bench/gossip
	@bench/addons
	@bench/boot
	@bench/scale
	@bench/policies
	@bench/rolling
	@bench/changes
	@bench/minor

fmt:
	swift format --in-place --recursive Sources Tests Package.swift

# make hands on what its command line says, such as STATE=s3 and CONTROL_PLANE=3.
demo: host
	@examples/demo-options
	@packaging/side-by-side demo-fetch build
	@KOPSLITE_BUILD=debug examples/demo

# As a newcomer would, from an account that may use sudo.
test-defaults:
	@Tests/packaging/defaults

demo-fetch:
	@examples/demo-fetch

demo-down:
	@examples/demo-down

prerequisites:
	@packaging/check-host build

host:
	@packaging/check-host build machines

clean:
	rm -rf .build
