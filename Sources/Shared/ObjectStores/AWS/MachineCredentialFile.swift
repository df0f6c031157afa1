// SPDX-License-Identifier: Apache-2.0
import NodeAPI
import SystemPackage

/// This project's own file, on machines in clouds without a metadata service.
struct MachineCredentialFile: CredentialProvider {
    let name: String

    init(in context: StoreContext) {
        let (path, usual) = (Self.path(in: context), BootConfig.credentialsPath)
        name = path == usual ? usual : "\(path), in place of \(usual)"
    }

    static func path(in context: StoreContext) -> String {
        context.variable("KOPSLITE_CREDENTIALS") ?? BootConfig.credentialsPath
    }

    /// Reads the file, which may have 4 MiB.
    static func read(in context: StoreContext) throws -> INIFile {
        if let bytes = context.pipedCredentials { return INIFile(INIFile.text(of: bytes)) }
        let file = try FileDescriptor.open(FilePath(path(in: context)), .readOnly, options: [.closeOnExec])
        defer { try? file.close() }
        var bytes: [UInt8] = []
        var piece = [UInt8](repeating: 0, count: 1 << 14)
        while bytes.count <= 4 << 20 {
            let count = try piece.withUnsafeMutableBytes { try file.read(into: $0) }
            guard count > 0 else { return INIFile(INIFile.text(of: bytes)) }
            bytes += piece[..<count]
        }
        throw Errno.fileTooLarge
    }

    func find(_ context: StoreContext) throws -> AWSCredentials? {
        do {
            let settings = try Self.read(in: context).sections["default"] ?? [:]
            return try AWSCredentials(settings: settings, at: "[default] of \(Self.path(in: context))")
        } catch let error as Errno {
            // Only root can read a machine's own file, and its other users have other credentials.
            if error == .noSuchFileOrDirectory || name == BootConfig.credentialsPath { return nil }
            throw CredentialFailure("it cannot be read: \(error)", hint: "check $KOPSLITE_CREDENTIALS")
        }
    }
}
