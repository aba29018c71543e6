import LabFile

/// Draws a trial: a strip of answers for each probe, a bar for each task, and a line for each action, over one axis of time.
struct TimelineChart {
    let result: TrialResult
    let probes: [Probe]
    /// The seconds that the axis spans at least, so that two charts can be compared.
    var minimum = 0.0

    private static let (left, width, rowHeight, top) = (230.0, 830.0, 18.0, 20.0)
    /// The seconds before the first action.
    private static let lead = 1.0
    /// Further requests share a block of the strip.
    private static let maxBlocks = 200.0
    private static let maxRows = 40

    private var end: Double { max(result.duration.seconds, minimum, 1) }

    private func x(_ time: Double) -> Double {
        Self.left + (min(max(time, -Self.lead), end) + Self.lead) / (end + Self.lead) * Self.width
    }

    var markup: Markup {
        // Tasks that run throughout show nothing.
        let spans = result.timeline.spans.filter { $0.created >= 0 || $0.ended != nil }
        let shown = probes.indices.filter { index in
            probes.count <= 8 || probes[index].service == result.trial.service
                || result.requests.contains { $0.probe == index && $0.failure != nil }
        }
        let rows = (shown.map(strip) + spans.map(bar)).prefix(Self.maxRows)
        let bottom = Self.top + Double(rows.count) * Self.rowHeight
        let placed: [Markup] = rows.enumerated().map {
            #"<g transform="translate(0 \#(Self.top + Double($0) * Self.rowHeight))">\#($1)</g>"#
        }
        let actions: [Markup] = result.timeline.events.filter(\.isAction).map { event in
            let label: Markup =
                event.time > 0 ? #"<text class="action" x="\#(x(event.time) + 4)" y="12">\#(event.text)</text>"# : ""
            return #"<path class="action" d="M\#(x(event.time)) 3V\#(bottom)"/>\#(label)"#
        }
        return """
            <svg viewBox="0 0 \(Self.left + Self.width + 20) \(bottom + 18)" role="img" aria-label="Time line of \(result.trial.title)">
            \(axis(at: bottom))\(placed)\(actions)</svg>
            """
    }

    private func axis(at bottom: Double) -> [Markup] {
        let step = [1, 2, 5, 10, 30, 60, 120, 300].first { end / Double($0) <= 12 } ?? 600
        return stride(from: 0, through: Int(end), by: step).map { second in
            let x = x(Double(second))
            return
                #"<path class="grid" d="M\#(x) \#(Self.top)V\#(bottom)"/><text class="tick" x="\#(x)" y="\#(bottom + 13)">\#(second) s</text>"#
        }
    }

    private func label(_ text: String) -> Markup {
        #"<text x="0" y="11">\#(text.count > 34 ? text.prefix(33) + "…" : text)</text>"#
    }

    private func strip(_ index: Int) -> Markup {
        let own = result.requests.filter { $0.probe == index }
        let step = max(end / Self.maxBlocks, 1.02 * result.duration.seconds / Double(max(1, own.count { $0.client == .new })))
        let blocks = Dictionary(grouping: own.filter { $0.client != .slow || $0.failure != nil }) {
            Int((max($0.sent, -Self.lead) / step).rounded(.down))
        }
        let shapes: [Markup] = blocks.sorted { $0.key < $1.key }.map { block, requests in
            let (from, to) = (x(Double(block) * step), x(Double(block + 1) * step))
            let failures = requests.filter { $0.failure != nil }
            guard let first = failures.first else {
                return #"<rect class="good" x="\#(from)" width="\#(max(1, to - from - 1))" height="14"/>"#
            }
            let hint =
                "\(failures.count) of \(requests.count) failed. A \(first.client.rawValue) connection to \(first.node): \(first.failure ?? "")"
            let kind = failures.count < requests.count || first.client == .slow ? "mixed" : "bad"
            return
                #"<rect class="\#(kind)" x="\#(from)" width="\#(max(1, to - from - 1))" height="14"><title>\#(hint)</title></rect>"#
        }
        return "\(label("\(probes[index].service) at :\(probes[index].port.number)"))\(shapes)"
    }

    private func bar(_ span: Timeline.Span) -> Markup {
        func part(_ kind: String, from: Double, to: Double) -> Markup {
            x(to) > x(from)
                ? #"<rect class="\#(kind)" x="\#(x(from))" y="2" width="\#(x(to) - x(from))" height="10" rx="3"/>"# : ""
        }
        let last = span.ended ?? result.duration.seconds
        let isOld = span.created < 0
        let running =
            span.started.map { part(span.isBroken ? "running broken" : "running", from: isOld ? -Self.lead : $0, to: last) } ?? ""
        let starting =
            isOld
            ? ""
            : part(
                span.isBroken ? "starting broken" : "starting", from: span.created,
                to: span.started ?? max(last, span.created + 0.2))
        return
            "\(label("\(span.service).\(span.replica) \(span.node.map { "on \($0)" } ?? "without a node")"))\(starting)\(running)"
    }
}
