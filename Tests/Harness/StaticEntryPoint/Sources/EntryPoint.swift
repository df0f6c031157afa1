// SPDX-License-Identifier: Apache-2.0
import Testing

/// Runs the tests of every target; `XCTMain.swift` calls it.
@_silgen_name("kopslite_run_tests") public func runTests() async -> Never { await Testing.__swiftPMEntryPoint() }
