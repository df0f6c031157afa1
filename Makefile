# One word per chore. `make demo` and `make test` are all a newcomer needs; both install what is missing.
SHELL := /bin/bash
KOPSLITE_CACHE ?= /var/cache/kopslite
export KOPSLITE_CACHE

# Other projects' files, which some tests read; CONTRIBUTING.md describes them.
ifneq ($(wildcard ../shared/corpus/kops),)
export KOPS_CORPUS ?= $(abspath ../shared/corpus/kops)
endif

export KOPSLITE_COMMIT ?= $(shell git rev-parse --short=12 HEAD 2> /dev/null || echo unknown)

SCHEDULES ?= 100000
NICENESS := 0
# Debug information takes long to compile; for a debugger, set DEBUG_INFO=-g.
DEBUG_INFO ?= -gnone
STRICT := -Xswiftc -warnings-as-errors -Xswiftc $(DEBUG_INFO)
# Both builds link the Swift runtime statically, so that machines can run their programs.
STATIC := --static-swift-stdlib --disable-index-store -Xswiftc -use-ld=lld $(STRICT)
# The one build of `make demo` and `make test`. The tests are linked dynamically, but name libraries that only exist as archives.
SWIFT_RESOURCES := $(shell swiftc -print-target-info | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
export SWIFT_SHARED_MODULES := $(SWIFT_RESOURCES)/linux
# Unoptimised, the C code of swift-crypto would take a tenth of the tests' time.
DEBUG := $(STATIC) -Xcc -O1 -Xlinker -L$(SWIFT_RESOURCES)_static/linux
# For incremental code generation, each object would carry a hash that depends on the directory of the build.
RELEASE := -c release $(STATIC) -Xswiftc -Osize -Xswiftc -Xfrontend -Xswiftc -function-sections \
	-Xswiftc -Xfrontend -Xswiftc -disable-incremental-llvm-codegen \
	-Xcc -ffunction-sections -Xcc -fdata-sections -Xcc -ffile-prefix-map=$(CURDIR)/.build/= \
	-Xlinker --gc-sections -Xlinker --no-export-dynamic -Xlinker -znow -Xlinker -s
PREFIX ?= /usr/local
# With ARCH=arm64 on the command line, `release`, `install`, `deb` and `apt-repo` cross-compile on amd64.
HOST_ARCH := $(if $(filter aarch64,$(shell uname -m)),arm64,amd64)
ARCH := $(HOST_ARCH)
ifeq ($(ARCH),$(HOST_ARCH))
OPTIMISED := .build/release
COMPILE_OPTIMISED := packaging/compile "kopslite, nodeup and protokube, optimised" $(RELEASE)
else ifeq ($(ARCH),arm64)
OPTIMISED := .build/arm64/release
# Another compiler has other warnings.
COMPILE_OPTIMISED := SWIFT_BUILD=packaging/cross/swift-build packaging/compile "kopslite, nodeup and protokube for arm64" \
	$(subst -Xswiftc -warnings-as-errors,,$(RELEASE))
else
$(error ARCH=$(ARCH) cannot be built on $(HOST_ARCH); use ARCH=arm64, or leave it out for this host)
endif
COMPONENT = \.($(shell grep -v '^\#' Tests/component | paste -s -d '|'))/

SOAK := soak-api soak-releases soak-swift soak-servers soak-rules soak-packages soak-e2e soak-docker soak-long soak-conformance

.PHONY: build release install deb apt-repo test test-packages test-scripts test-build test-servers unit component swift-tests e2e rules soak soak-status $(SOAK) \
	run-soak-api run-soak-releases run-soak-servers run-soak-rules run-soak-packages corpus \
	all-assets check fuzz sim bench fmt demo demo-down assets prerequisites clean

build: prerequisites
	@packaging/compile "kopslite, nodeup and protokube" $(DEBUG)

release: prerequisites
	@$(COMPILE_OPTIMISED)
	@packaging/publish $(OPTIMISED) $(KOPSLITE_CACHE)/assets

# It publishes nothing to the cache, so that a prefix of one's own needs no root.
install: prerequisites
	@$(COMPILE_OPTIMISED)
	@packaging/install $(OPTIMISED) "$(DESTDIR)$(PREFIX)"

# The packages for the other architecture stay, so that one repository can have both.
deb: release
	@mkdir -p .build/dist && find .build/dist -type f ! -name '*$(filter-out $(ARCH),amd64 arm64)*' -delete
	@packaging/deb/build $(OPTIMISED) .build/dist
	@packaging/tarball $(OPTIMISED) .build/dist
	@packaging/agents $(OPTIMISED) .build/dist
	@SWIFT_BUILD_DIR=$(OPTIMISED) packaging/sbom Package.resolved .build/dist/*$(ARCH)*

apt-repo: deb
	@packaging/apt-repo .build/dist

assets: prerequisites
	@packaging/assets/build

all-assets: prerequisites
	@packaging/assets/build --all

# Downloads and long stretches of the build use one core at most, so they run side by side. The end-to-end cases mostly wait,
# so the Swift tests are compiled in the time that they leave.
test: export NOT_RUN_LOG = $(CURDIR)/.build/not-run
test: corpus prerequisites
	@mkdir -p .build && : > $(NOT_RUN_LOG)
	@packaging/timed "build, checks and assets" $(MAKE) --no-print-directory --jobs 2 build check test-servers assets
	@packaging/timed "end to end, and scripts" $(MAKE) --no-print-directory --jobs 2 NICENESS=19 \
		$(addprefix --assume-old=,build test-servers assets) e2e test-scripts
	@packaging/timed "Swift tests" Tests/swift-test
	@cat $(NOT_RUN_LOG)

corpus:
	@Tests/corpus

test-build: prerequisites
	@nice -n $(NICENESS) packaging/compile "the programs and their tests" --build-tests $(DEBUG)

test-scripts: test-build test-servers assets
	@Tests/packaging/units
	@Tests/packaging/user-data
	@Tests/packaging/soak
	@Tests/packaging/official-site
	@Tests/packaging/demo-release .build/debug/kopslite
	@Tests/packaging/alerts .build/debug/kopslite
	@Tests/releases/commands .build/debug
	@Tests/releases/open-fixture e8c1977 .build/debug
	@Tests/releases/open-fixture 40a3f054 .build/debug
	@Tests/releases/open-fixture 112755e7 .build/debug

test-servers: prerequisites
	@packaging/test-servers > /dev/null
	@packaging/test-helm
	@packaging/test-prometheus > /dev/null
	@packaging/test-vcsim > /dev/null

unit: test-servers test-build
	Tests/swift-test --skip '$(COMPONENT)'

component: test-servers test-build assets
	Tests/swift-test --filter '$(COMPONENT)'

# Both in one run, in which some compute while others wait for their servers.
swift-tests: test-servers test-build assets
	Tests/swift-test

test-packages: release
	@Tests/packaging/run

e2e: build assets
	@KOPSLITE_BUILD=debug Tests/e2e/run

# A sample of `make sim`.
rules: release
	.build/release/SimulateEtcd --mutations --schedules 2000
	.build/release/SimulateEtcd --schedules 1000

# Every test in full, with the optimised programs. Each part can be run alone, and goes on where it stopped.
soak: prerequisites
	@Tests/soak run

$(SOAK): soak-%: prerequisites
	@Tests/soak run $*

soak-status:
	@Tests/soak status

# What Tests/soak runs for the parts without end-to-end cases.
run-soak-packages: export TEST_THOROUGH = 1

# The contract of clouds on the real services of OpenStack, and the laws of stores on Ceph.
run-soak-servers: test-build test-servers
	@REAL_OPENSTACK=1 Tests/servers/openstack-real Tests/swift-test --filter RealOpenStackTests
	@REAL_CEPH=1 Tests/servers/radosgw Tests/swift-test --filter RealCephTests

run-soak-rules: rules

# No public declaration of a library product has changed since the last release. The allowlist has what was only
# visible inside this package, new cases of enums, and a default argument that another overload now has.
run-soak-api: prerequisites
	swift package --scratch-path .build/api diagnose-api-breaking-changes 40a3f054 \
		--breakage-allowlist-path Tests/releases/api-allowlist.txt \
		$(addprefix --products ,StateStore Convergence NodeTasks EtcdManager Addons Operations)

run-soak-releases: build test-servers
	@Tests/releases/keeps-machines 112755e7 .build/debug

run-soak-packages: test-packages assets
	@Tests/packaging/oldest-systemd
	@Tests/packaging/older-assets
	@Tests/packaging/reproducible

check: prerequisites
	@packaging/check

fuzz: prerequisites
	@Tests/fuzz/run tasks
	@Tests/fuzz/run yaml
	@Tests/fuzz/run store

# The etcd manager among faults: first without each safety rule in turn, then with all of them.
sim: prerequisites
	swift build $(RELEASE) --product SimulateEtcd
	.build/release/SimulateEtcd --mutations --schedules 20000
	.build/release/SimulateEtcd --schedules $(SCHEDULES)

bench: release assets test-build
	@bench/run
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
	@bench/rolling

fmt:
	swift format --in-place --recursive Sources Tests Package.swift

# make hands on what its command line says, such as STATE=s3 and CONTROL_PLANE=3.
demo: build
	@KOPSLITE_BUILD=debug examples/demo

demo-down: prerequisites
	@examples/demo-down

prerequisites:
	@packaging/prerequisites

clean:
	rm -rf .build
