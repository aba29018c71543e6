import Foundation
import LabCommands
import LabCore

await LabProgram.main { options in
    LibvirtFleet(
        storagePath: options.storagePath, libvirtURI: options.libvirtURI,
        programs: try Programs.folder(store: options.storagePath))
}
