import ArgumentParser

struct Advise: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Print the kind of machines that suits this host: virtual or light.",
        discussion: """
            Boots a small kernel to test KVM, and remembers the result. Prints light if virtual machines would be emulated and light \
            machines can run. CI jobs set MACHINE_LIGHT with it.
            """)

    @OptionGroup var options: LabOptions

    func run() async throws {
        Terminal.print(try await options.fleet().shouldBeLight() ? "light" : "virtual")
    }
}
