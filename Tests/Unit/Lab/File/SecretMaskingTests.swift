import LabFile
import Testing

struct SecretMaskingTests {
    private let ordinary = Secrets(among: ["ROUTING_KEY": "order", "DB_PASSWORD": "tests"])
    private let strong = Secrets(among: ["TOKEN": #"p@ss "w0rd'/&<ä\x"#])

    @Test(arguments: ["orders", "reorder", "testsuites", "order2"])
    func `an ordinary value is not masked inside a word`(text: String) { #expect(ordinary.masking(text) == text) }

    @Test(arguments: [
        ("password=", ""), ("postgres://app:", "@db"), ("app%3A", "%40db"), (#"first\n"#, ""), ("mysql -p", " shop"),
        ("\u{1B}[1;31m", "\u{1B}[0m"), ("db_", "_1"),
    ])
    func `an ordinary value is masked as a word`(before: String, after: String) {
        #expect(ordinary.masking(before + "tests" + after) == before + "${DB_PASSWORD}" + after)
    }

    @Test(arguments: [
        #"p@ss "w0rd'/&<ä\x"#, "p%40ss%20%22w0rd%27%2F%26%3C%C3%A4%5Cx", "p%40ss+%22w0rd'/%26%3c%c3%a4%5cx",
        #"p@ss \"w0rd'\/\u0026\u003c\u00e4\\x"#, #"p@ss &quot;w0rd&#39;/&amp;&lt;ä\x"#, #"p@ss "w0rd'\''/&<ä\x"#,
    ])
    func `a strong secret is masked in any escaped form, also inside a word`(form: String) {
        #expect(strong.masking("a\(form)b") == "a${TOKEN}b")
    }

    @Test func `the password of a URL is masked in its decoded form`() {
        let secrets = Secrets(among: ["DATABASE_URL": "postgres://app:s3cr%40t-value@db/shop"])
        #expect(secrets.masking("wrong password s3cr@t-value") == "wrong password ${DATABASE_URL.password}")
    }

    @Test func `a secret that is cut off is masked`() {
        let secrets = Secrets(among: ["TOKEN": "ghp_0123456789abcdef"])
        #expect(secrets.masking("token ghp_0123456789abcdef".quoted(limit: 20)) == "\"token ${TOKEN}…\"")
        #expect(secrets.masking("'ghp_01...89abcdef'") == "'${TOKEN}...${TOKEN}'")
    }

    @Test func `each line of a key is masked in a log`() {
        let secrets = Secrets(among: ["TLS_KEY": "MIIEvQIBADANBgkqhkiG\n9w0BAQEFAASCBKcwggSj"])
        #expect(secrets.masking("a | MIIEvQIBADANBgkqhkiG\na | 9w0BAQEFAASCBKcwggSj") == "a | ${TLS_KEY}\na | ${TLS_KEY}")
    }

    @Test func `a short value that is no word is masked in any text, but only as a whole`() {
        #expect(Secrets(among: ["TOKEN": "ab123"]).distinctive.masking("ab123 cab1234") == "${TOKEN} cab1234")
    }

    @Test func `a placeholder is not masked again`() {
        let secrets = Secrets(among: ["DB_PASSWORD": "hunter2", "OTHER_PASSWORD": "PASSWORD"])
        #expect(secrets.masking(secrets.masking("hunter2 PASSWORD")) == "${DB_PASSWORD} ${OTHER_PASSWORD}")
    }

    @Test func `a message keeps its own words, but not those that it quotes`() {
        let secrets = Secrets(among: ["DB_PASSWORD": "stdout"])
        #expect(secrets.masking(message: #"stdout to be "stdout""#) == #"stdout to be "${DB_PASSWORD}""#)
    }

    @Test func `a password that is only a part of a service's name stays secret`() {
        var secrets = Secrets(among: ["A_PASSWORD": "admin", "B_PASSWORD": "postgres"])
        secrets.remove(containedIn: ["pgadmin", "postgres:17"])
        #expect(secrets.masking("admin postgres") == "${A_PASSWORD} postgres")
    }
}
