/// `regenerate-certs`: renews the certificates after a confirmation.
enum RegenerateCertsCommand {
    static let verb = Verb(
        "regenerate-certs", usage: "Regenerate TLS Certificates for a machine", description: Verb.severalMachines,
        flags: [
            .bool("force, f", usage: "Do not ask for confirmation"),
            .bool("client-certs", usage: "Also renew an expired CA or client certificate"),
        ], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let flags = session.invocation.flags
        if !flags.bool("force") {
            guard Prompt.isYes(Terminal.ask(Prompt.regenerateCertificates)) else { return 0 }
        }
        Terminal.out("Regenerating TLS certificates")
        let client = flags.bool("client-certs")
        try await Progress.show { log in
            try await session.forEachMachine { try await $0.regenerateCertificates(clientCertificates: client, log: log) }
        }
        return 0
    }
}
