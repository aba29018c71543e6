import Foundation
import Testing

@testable import GoTemplate

@Suite struct ValueTests {
    private func decode(_ json: String) throws -> Value {
        try JSONDecoder().decode(Value.self, from: Data(json.utf8))
    }

    @Test func `members are written in insertion order or sorted`() throws {
        let value: Value = ["Name": "n", "ConfigVersion": 3, "B": ["z": 1, "a": [true, nil, 1.5, -2]]]
        let sorted = #"{"B":{"a":[true,null,1.5,-2],"z":1},"ConfigVersion":3,"Name":"n"}"#
        #expect(value.json(order: .given) == #"{"Name":"n","ConfigVersion":3,"B":{"z":1,"a":[true,null,1.5,-2]}}"#)
        #expect(value.json() == sorted)
        #expect(try decode(sorted) == value)
        #expect(try decode(sorted).json(order: .given) == sorted)
        #expect(value["B"]?["z"] == .int(1))
    }

    @Test func `indented JSON has Go's layout`() throws {
        let value: Value = [
            "ConfigVersion": 3, "Driver": ["IP": "<x>", "Ports": [1, 2], "None": [], "Map": .object(Members())], "Nil": nil,
        ]
        #expect(
            value.prettyJSON(order: .given) == """
                {
                    "ConfigVersion": 3,
                    "Driver": {
                        "IP": "\\u003cx\\u003e",
                        "Ports": [
                            1,
                            2
                        ],
                        "None": [],
                        "Map": {}
                    },
                    "Nil": null
                }
                """)
    }

    @Test func `strings survive encoding and decoding`() throws {
        let odd = "a\"b\\c\n\r\t\u{08}\u{0C}\u{01}<>&é日\u{2028}😀/"
        #expect(try decode(Value.string(odd).json()) == .string(odd))
        #expect(Value.string("\u{08}\u{2028}").json() == #""\u0008\u2028""#)
    }

    @Test(arguments: [
        (0.0, "0", "0"), (1.5, "1.5", "1.5"), (-2.25, "-2.25", "-2.25"), (123_456, "123456", "123456"),
        (1_234_567, "1.234567e+06", "1234567"),
        (1e20, "1e+20", "100000000000000000000"), (1e21, "1e+21", "1e+21"), (1e-5, "1e-05", "0.00001"), (1e-7, "1e-07", "1e-07"),
        (0.1, "0.1", "0.1"),
    ])
    func `floating point numbers are formatted as in Go`(number: Double, printed: String, json: String) {
        #expect(GoFormat.plain(.double(number)) == printed)
        #expect(Value.double(number).json() == json)
    }

    @Test(arguments: [
        ("/home/u/.docker", #""/home/u/.docker""#), ("a\"b\\c", #""a\"b\\c""#), ("\n\t\u{07}\u{1B}\u{7F}", #""\n\t\a\x1b\x7f""#),
        ("é日😀", #""é日😀""#), ("\u{A0}\u{200B}\u{E000}\u{10FFFF}", #""\u00a0\u200b\ue000\U0010ffff""#), ("", #""""#),
    ])
    func `strings are quoted as in Go`(text: String, quoted: String) {
        #expect(goQuote(text) == quoted)
    }

    @Test func `encodable values can be converted`() throws {
        struct Sample: Codable, Equatable {
            var name: String
            var count: Int
            var on: Bool
            var list: [Double]
            var nothing: String?
        }
        let sample = Sample(name: "n", count: 2, on: true, list: [1.5], nothing: nil)
        let value = try Value(encoding: sample)
        #expect(value == ["name": "n", "count": 2, "on": true, "list": [1.5]])
    }

    @Test func `a repeated member keeps its position, and nil removes it`() {
        var members = Members([("b", 1), ("a", 2), ("b", 3)])
        #expect(members.keys == ["b", "a"] && members["b"] == 3 && members.sortedKeys == ["a", "b"])
        members["b"] = nil
        #expect(members.keys == ["a"] && members.count == 1)
    }
}
