import Foundation
import MachineCommands

await MachineProgram.main(CommandLine.arguments, environment: ProcessInfo.processInfo.environment)
