# One word per chore. `make demo` and `make test` are all a newcomer needs; both install what is missing.
SHELL := /bin/bash
KOPSLITE_CACHE ?= /var/cache/kopslite
export KOPSLITE_CACHE

SCHEDULES ?= 100000
# Debug information takes long to compile; for a debugger, set DEBUG_INFO=-g.
DEBUG_INFO ?= -gnone
STRICT := -Xswiftc -warnings-as-errors -Xswiftc $(DEBUG_INFO)
RELEASE := -c release --static-swift-stdlib -Xswiftc -Osize -Xswiftc -Xfrontend -Xswiftc -function-sections \
	-Xcc -ffunction-sections -Xcc -fdata-sections -Xlinker --gc-sections -Xlinker --no-export-dynamic -Xlinker -s $(STRICT)
COMPONENT = \.($(shell grep -v '^\#' Tests/component | paste -s -d '|'))/

.PHONY: build release deb apt-repo test test-packages test-build test-servers unit component swift-tests e2e rules soak check fuzz sim bench fmt demo demo-down assets prerequisites clean

build: prerequisites
	swift build $(STRICT)

release: prerequisites
	@echo "building kopslite, nodeup and protokube (release; minutes the first time)"
	swift build $(RELEASE)
	@packaging/publish .build/release $(KOPSLITE_CACHE)/assets

deb: release
	@rm -rf .build/dist
	@packaging/deb/build .build/release .build/dist
	@packaging/tarball .build/release .build/dist
	@packaging/sbom Package.resolved .build/dist/*

apt-repo: deb
	@packaging/apt-repo .build/dist

assets: prerequisites
	@packaging/assets/build

# Downloads and long stretches of the builds use one core at most, so they run side by side. The tests then have the machine.
test: prerequisites
	@$(MAKE) --no-print-directory --jobs 2 check test-build test-servers assets
	@$(MAKE) --no-print-directory swift-tests rules test-packages e2e

test-build: prerequisites
	swift build --build-tests $(STRICT)

test-servers: prerequisites
	@packaging/test-servers > /dev/null

unit: test-servers test-build
	Tests/swift-test --skip '$(COMPONENT)'

component: test-servers test-build
	Tests/swift-test --filter '$(COMPONENT)'

# Both in one run, in which some compute while others wait for their servers.
swift-tests: test-servers test-build
	Tests/swift-test

test-packages: release
	@Tests/packaging/run

e2e: release assets
	@Tests/e2e/run

# A sample of `make sim`.
rules: release
	.build/release/SimulateEtcd --mutations --schedules 2000
	.build/release/SimulateEtcd --schedules 1000

# Every test in full, and a cluster's two years in an hour, with somebody writing all the while.
soak: release assets
	TEST_THOROUGH=1 $(MAKE) swift-tests test-packages
	@Tests/packaging/reproducible
	@TEST_THOROUGH=1 Tests/e2e/run
	@Tests/e2e/run --soak

check: prerequisites
	@packaging/check

fuzz: prerequisites
	@Tests/fuzz/run tasks
	@Tests/fuzz/run store

# The etcd manager among faults: first without each safety rule in turn, then with all of them.
sim: prerequisites
	swift build $(RELEASE) --product SimulateEtcd
	.build/release/SimulateEtcd --mutations --schedules 20000
	.build/release/SimulateEtcd --schedules $(SCHEDULES)

bench: release assets
	@bench/run
	@bench/state
	@bench/etcd
	@bench/requests
	@bench/aws
	@bench/boot
	@bench/rolling

fmt:
	swift format --in-place --recursive Sources Tests Package.swift

# make hands on what its command line says, such as STATE=s3 and CONTROL_PLANE=3.
demo: release
	@examples/demo

demo-down: prerequisites
	@examples/demo-down

prerequisites:
	@packaging/prerequisites

clean:
	rm -rf .build
