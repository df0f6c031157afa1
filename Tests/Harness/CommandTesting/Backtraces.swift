// SPDX-License-Identifier: Apache-2.0

/// Replaces the C library's `backtrace` in the tests' process.
///
/// Swift Testing unwinds the stack at every `throw`, and never prints the result. Decoding JSON throws so often that
/// this would take a tenth of the tests' time.
@_cdecl("backtrace")
public func emptyBacktrace(_ frames: UnsafeMutablePointer<UnsafeMutableRawPointer?>?, _ size: Int32) -> Int32 { 0 }
