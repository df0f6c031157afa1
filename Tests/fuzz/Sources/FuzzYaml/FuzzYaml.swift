// SPDX-License-Identifier: Apache-2.0

/// Stands in for the error of `Operations`, so that only the files that read YAML have to be built.
package struct CommandFailure: Error {
    let message: String

    init(_ message: String, remedy: String? = nil) { self.message = message }
}

/// Reads each input as a spec and as an add-on; a trap, a hang or a refusal without the file's name is a fault.
@_cdecl("LLVMFuzzerTestOneInput")
public func fuzzYaml(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    let text = String(decoding: UnsafeBufferPointer(start: start, count: count), as: UTF8.self)
    for isManifest in [false, true] {
        do {
            _ = try YamlDocument.all(in: text, file: "fuzz.yaml", isManifest: isManifest)
        } catch {
            guard (error as? CommandFailure)?.message.utf8.starts(with: "fuzz.yaml:".utf8) == true else {
                fatalError("\(error)")
            }
        }
    }
    return 0
}
