import enum Libvirt.XMLText

extension String {
    /// The text for XML or HTML whose attributes are in double quotes.
    package var xmlEscaped: String { XMLText.escape(self, keepsApostrophes: true) }
}
