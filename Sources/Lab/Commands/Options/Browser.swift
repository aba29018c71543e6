import Foundation
import LabPage
import Processes

/// The user's browser.
enum Browser {
    private static var isThere: Bool {
        let environment = ProcessInfo.processInfo.environment
        return environment["DISPLAY"] != nil || environment["WAYLAND_DISPLAY"] != nil
    }

    /// Opens an address with a key, and returns at once. Without a browser, the printed address is enough.
    static func open(_ address: String) {
        guard isThere else { return }
        Task {
            try await PageInvitation(to: address).serve { invitation in
                // A browser that starts now has to outlive this program.
                _ = try await Processes.Command("sh", ["-c", #"setsid xdg-open "$0" </dev/null >/dev/null 2>&1 &"#, invitation])
                    .run()
            }
        }
    }
}
