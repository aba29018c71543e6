import Processes
import Testing

@testable import SwarmStore

/// A CA and a member's certificate for 127.0.0.1, created by openssl.
struct TestCertificates: Sendable {
    let identity: EtcdConfiguration.PeerIdentity

    init(in folder: TestFolder, name: String) async throws {
        let base = "\(folder.path)/\(name)"
        identity = EtcdConfiguration.PeerIdentity(
            certificate: "\(base)-peer.pem", key: "\(base)-peer-key.pem", authority: "\(base)-ca.pem")
        let script = """
            set -e
            curve='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'
            openssl req -x509 $curve -keyout \(base)-ca-key.pem -out \(base)-ca.pem -days 2 -subj /CN=\(name) \
                -addext keyUsage=critical,keyCertSign
            openssl req $curve -keyout \(base)-peer-key.pem -out \(base)-peer.csr -subj /CN=member
            printf 'subjectAltName=IP:127.0.0.1\\nextendedKeyUsage=serverAuth,clientAuth\\n' > \(base)-peer.ext
            openssl x509 -req -in \(base)-peer.csr -CA \(base)-ca.pem -CAkey \(base)-ca-key.pem -CAcreateserial -days 2 \
                -extfile \(base)-peer.ext -out \(base)-peer.pem
            """
        let result = try await Command("bash", ["-c", script]).run()
        try #require(result.succeeded, "\(result.errorText)")
    }
}
