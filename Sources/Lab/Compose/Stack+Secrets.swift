import Foundation
import LabFile

extension Stack {
    /// The tokens and passwords in the shell, in `.env`, in the environments of the services, and in the stack's secrets.
    package var secrets: Secrets {
        var secrets = Secrets(among: variables)
        for (_, service) in services {
            secrets.add(among: (service["environment"]?.dictionary ?? [:]).compactMapValues(\.string))
        }
        for (name, source) in root["secrets"]?.entries ?? [] {
            guard let content = source["file"]?.string.flatMap({ attachments[$0] }),
                let text = String(data: content, encoding: .utf8)
            else { continue }
            secrets.add(text, named: name)
        }
        secrets.remove(containedIn: [name] + services.map(\.key) + images)
        return secrets
    }
}
