// SPDX-License-Identifier: Apache-2.0
// The entry point of the tests. The one that SwiftPM generates imports XCTest and Testing, which a build with a static
// runtime does not find. This file cannot import a test target either, so it names the function in Sources by its symbol.
@_silgen_name("kopslite_run_tests") func runTests() async -> Never

@main struct Runner {
    static func main() async { await runTests() }
}
