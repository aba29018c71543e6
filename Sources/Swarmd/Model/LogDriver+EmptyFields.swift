import DockerAPI

extension LogDriver {
    public var withoutEmptyFields: LogDriver { LogDriver(name: name.nonEmpty, options: options.nonEmpty) }
}
