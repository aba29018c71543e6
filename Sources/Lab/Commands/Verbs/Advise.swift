import ArgumentParser

struct Advise: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Print the kind of machines that suits this host: virtual or light.",
        discussion: """
            Boots a small kernel to test KVM, tries the host's kernel, and remembers the results. Prints light if virtual machines \
            would be emulated and a swarm works on light machines. CI jobs set MACHINE_LIGHT with it.
            """)

    @OptionGroup var options: LabOptions

    func run() async throws {
        Terminal.print(try await options.fleet().host.shouldBeLight() ? "light" : "virtual")
    }
}
