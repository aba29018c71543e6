import Foundation
import Processes
import TestRequirements
import Testing

/// Clock changes while swarmd runs, simulated by a library. etcd is not affected, because it uses the monotonic clock.
@Suite(.needsHosts, .serialized)
struct ClockTests {
    @Test(arguments: Orchestrator.swarmdOnly)
    func `nodes survive clock changes by days`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await clusterWithClocks(orchestrator)
        let (manager, worker) = (cluster[1], cluster[2])
        func ready() async throws -> Bool { try await cluster.nodes().filter { $0.contains(" Ready ") }.count == 2 }
        func reportedError(of host: Host) async throws -> String { try await host.sh("docker info -f '{{.Swarm.Error}}'") }
        try await eventually("both are ready") { try await ready() }

        // One day ahead: no node goes down, and the swarm can be changed.
        for host in cluster.hosts { try await host.sh("echo +1d >/run/clock") }
        for _ in 0..<8 {
            #expect(try await ready())
            try await Task.sleep(for: .seconds(1))
        }
        try await manager.sh("docker node update --label-add a=b node-2")
        #expect(try await reportedError(of: manager) == "")

        // Two days back is before the certificates' start: the nodes report this, and open connections continue.
        for host in cluster.hosts { try await host.sh("echo -2d >/run/clock") }
        for host in cluster.hosts {
            try await eventually("\(host.name) reports the clock as the cause", within: .seconds(90)) {
                try await reportedError(of: host).contains("set the clock")
            }
        }
        #expect(try await ready())

        // Past the expiry of the worker's certificate, then back to the correct time.
        try await manager.sh("echo +0 >/run/clock")
        try await worker.sh("echo +100d >/run/clock")
        try await eventually("the worker reports the clock as the cause", within: .seconds(90)) {
            try await reportedError(of: worker).contains("was valid until")
        }
        try await worker.sh("echo +0 >/run/clock")
        for host in cluster.hosts {
            try await eventually("\(host.name) reports no error", within: .seconds(90)) {
                try await reportedError(of: host) == ""
            }
        }
        try await eventually("both are ready again", within: .seconds(90)) { try await ready() }
        #expect(try await manager.sh("docker node inspect -f '{{.Spec.Labels.a}}' node-2") == "b")
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a swarm that was suspended for 100 days renews its certificates`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await clusterWithClocks(orchestrator)
        let manager = cluster[1]
        for host in cluster.hosts { try await host.sh("echo +100d >/run/clock") }
        for host in cluster.hosts {
            try await eventually("\(host.name) has a new certificate", within: .seconds(120)) {
                let end = try await host.sh("openssl x509 -noout -enddate -in /var/lib/docker/swarm/certificates/swarm-node.crt")
                return try await host.sh("test $(date -d '\(end.dropFirst(9))' +%s) -gt $(date -d '100 days' +%s) && echo new")
                    == "new"
            }
        }
        try await eventually("both are ready", within: .seconds(90)) {
            try await cluster.nodes().filter { $0.contains(" Ready ") }.count == 2
        }
        try await manager.sh("docker node update --label-add a=b node-2")
    }

    /// Returns a manager and a worker. The file `/run/clock` of each host sets its clock.
    private func clusterWithClocks(_ orchestrator: Orchestrator) async throws -> Cluster {
        let cluster = try await Cluster(orchestrator, hosts: 2)
        for host in cluster.hosts {
            try await host.setClockByFile()
        }
        try await cluster[1].sh("docker swarm init")
        try await cluster.join(cluster[2], as: "worker")
        return cluster
    }
}

extension Host {
    /// Restarts swarmd so that the file `/run/clock` sets its clock, such as `+1d`.
    ///
    /// Light machines share this computer's clock.
    fileprivate func setClockByFile() async throws {
        var compiler = Command(
            "sh", ["-c", "clang -shared -fPIC -x c -o $NODES/\(name)/usr/local/lib/clock.so -"])
        compiler.input = Data(Self.clock.utf8)
        _ = try await compiler.output()
        try await sh(
            """
            echo +0 >/run/clock
            mkdir -p /run/systemd/system/swarmd.service.d
            printf '[Service]\\nEnvironment=LD_PRELOAD=/usr/local/lib/clock.so\\n' >/run/systemd/system/swarmd.service.d/clock.conf
            systemctl daemon-reload
            systemctl restart swarmd
            """)
    }

    /// A library in C that changes the time of day, but not the monotonic clock, by the days in `/run/clock`.
    private static let clock = """
        #define _GNU_SOURCE
        #include <fcntl.h>
        #include <stdlib.h>
        #include <sys/syscall.h>
        #include <sys/time.h>
        #include <time.h>
        #include <unistd.h>

        int clock_gettime(clockid_t clock, struct timespec *time) {
            if (syscall(SYS_clock_gettime, clock, time)) return -1;
            if (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE) return 0;
            char days[16] = {0};
            int file = open("/run/clock", O_RDONLY | O_CLOEXEC);
            if (file >= 0 && read(file, days, sizeof days - 1) > 0) time->tv_sec += atol(days) * 86400;
            if (file >= 0) close(file);
            return 0;
        }
        int gettimeofday(struct timeval *restrict time, void *restrict zone) {
            struct timespec now;
            clock_gettime(CLOCK_REALTIME, &now);
            *time = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
            return 0;
        }
        time_t time(time_t *result) {
            struct timespec now;
            clock_gettime(CLOCK_REALTIME, &now);
            if (result) *result = now.tv_sec;
            return now.tv_sec;
        }

        """
}
