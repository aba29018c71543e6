import Testing

@testable import LabPage

@Suite struct ServiceRequestTests {
    private func request(_ lines: String..., body: String = "") -> ServiceRequest? {
        ServiceRequest(Array((lines.joined(separator: "\r\n") + "\r\n\r\n" + body).utf8))
    }

    @Test(arguments: [("/a?b", "/a?b"), ("", "/"), ("//example.com", "/example.com"), (#"/\example.com"#, "/example.com")])
    func `a link leads to a path of the same server`(path: String, expected: String) {
        let request = request("GET /.lab/ab12/node-1/80\(path) HTTP/1.1")
        #expect(request?.target.description == "ab12/node-1/80" && request?.redirection == expected)
    }

    @Test func `a service gets the request without the key`() throws {
        let post = try #require(
            request("POST /x HTTP/1.1", "cookie: a=1; lab_service=ab12/n/80", "Connection: keep-alive", body: "data"))
        #expect(
            String(decoding: post.forwarded, as: UTF8.self)
                == "POST /x HTTP/1.1\r\nCookie: a=1\r\nConnection: close\r\n\r\ndata")
    }

    @Test(arguments: ["Host: x", "Cookie: lab_service=ab12/n/99999", "Cookie: lab_service=ab12/n/80\r\nService-Worker: script"])
    func `other requests have no target`(header: String) { #expect(request("GET / HTTP/1.1", header) == nil) }
}
