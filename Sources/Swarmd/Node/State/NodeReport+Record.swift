import DockerAPI
import IPAddresses
import SwarmAgent
import SwarmManager
import SwarmModel
import SwarmRPC
import SwarmSecurity

extension NodeReport {
    init(_ description: SwarmNode.Description, of record: NodeRecord, isServing: Bool, tunnelKey: TunnelKey?) {
        let credentials = record.credentials
        self.init(
            description: description, address: HostPort(record.membership.advertiseAddress), isServing: isServing,
            dataPath: IPAddress(record.membership.dataPathAddress), tunnelKey: tunnelKey?.publicBytes ?? [])
        self.description.tlsInfo = TLSInfo(credentials.identity.issuer, trustRoot: credentials.roots.pem)
    }
}
