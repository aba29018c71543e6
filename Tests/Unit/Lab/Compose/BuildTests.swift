import Foundation
import LabFile
import Testing

@testable import LabCompose

/// A stack runs its own build, with its own variables.
struct BuildTests {
    @Test func `a service with an image and a build is built under that name`() throws {
        let folder = try ComposeFolder(
            """
            services:
              web: {image: nginx, build: {context: app, dockerfile: Otherfile, target: run, args: [A=1, B, C, DOCKER_HOST=x], secrets: [token]}}
              api: {build: .}
              db: {image: postgres}
            secrets: {token: {environment: TOKEN}}
            """)
        let builds = try folder.stack(environment: ["B": "2", "TOKEN": "hidden"]).builds
        let app = folder.url.appending(path: "app").path
        #expect(builds["shop-api"]?.arguments == ["--", folder.url.path])
        #expect(
            builds["nginx"]?.arguments == [
                "--target=run", "--build-arg=A", "--build-arg=B", "--build-arg=DOCKER_HOST=x",
                "--secret=id=token,env=LAB_BUILD_SECRET_0",
                "--file=\(app)/Otherfile", "--", app,
            ])
        #expect(builds["nginx"]?.environment == ["A": "1", "B": "2", "LAB_BUILD_SECRET_0": "hidden"] && builds.count == 2)
    }

    @Test func `a build that only Compose can do is refused`() {
        let error = #expect(throws: LabError.self) {
            try ComposeFolder("services: {web: {build: {additional_contexts: {base: 'service:db'}}}, db: {build: .}}").stack()
        }
        #expect(error?.description.contains("build it yourself") == true)
    }

    @Test func `the builds of a former release have names of their own`() throws {
        let stack = try ComposeFolder("services: {web: {image: 'shop:1', build: .}, api: {build: .}}").stack().withBuildsApart
        #expect(stack.builds.keys.sorted() == ["shop-api:former", "shop:1-former"])
        #expect(stack.images.sorted() == stack.builds.keys.sorted())
    }

    @Test func `a stack that needs its dotenv file ends with the command for production`() throws {
        let folder = try ComposeFolder("services: {db: {image: a, environment: ['A=${PASSWORD}']}}", [".env": "PASSWORD=example"])
        let advice = try #require(try folder.stack().productionAdvice)
        #expect(advice.contains("does not read PASSWORD from .env") && !advice.contains("example"))
        #expect(advice.hasSuffix("compose.yaml | docker stack deploy --compose-file - shop"))
        #expect(try folder.stack(environment: ["PASSWORD": "x"]).productionAdvice == nil)
    }

    @Test func `another computer gets only the variables that the stack reads`() throws {
        let folder = try ComposeFolder("services: {web: {image: 'a:${TAG}${SUFFIX:-}', environment: [TOKEN], hostname: OTHER}}")
        let environment = ["TAG": "1", "TOKEN": "t", "OTHER": "o", "AWS_SECRET": "s", "PATH": "/bin"]
        let values = StackVariables(of: [[folder.url.appending(path: "compose.yaml")]], environment: environment).values
        #expect(values.compactMapValues(\.self) == ["TAG": "1", "TOKEN": "t"])
        #expect(values["SUFFIX"] == .some(nil))
        withExtendedLifetime(folder) {}
    }
}
