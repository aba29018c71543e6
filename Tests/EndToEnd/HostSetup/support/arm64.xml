<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
  <name>n1</name>
  <uuid>6f1c1a52-6d0e-4a43-9b0f-0c3f0d9d1a11</uuid>
  <metadata>
    <machine:machine xmlns:machine='urn:swarmlab:machine:1' store='/s'/>
  </metadata>
  <memory unit='MiB'>256</memory>
  <vcpu>1</vcpu>
  <os>
    <type arch='aarch64' machine='virt'>hvm</type>
    <kernel>/var/lib/libvirt/images/kernel</kernel>
    <initrd>/var/lib/libvirt/images/initrd</initrd>
    <cmdline>quiet norandmaps init_on_alloc=0 hardened_usercopy=off randomize_kstack_offset=off psi=0 cgroup.memory=nokmem,nosocket noautogroup machine.emulated &quot;systemd.setenv=DOCKER_OPTS=--add-runtime=crun=/usr/bin/crun --default-runtime=crun --exec-opt=native.cgroupdriver=cgroupfs&quot;</cmdline>
  </os>
  <features><tcg><tb-cache unit='MiB'>16</tb-cache></tcg></features>
  <cpu mode='custom'><model>cortex-a72</model></cpu>
  <clock offset='utc'/>
  <on_poweroff>destroy</on_poweroff>
  <on_reboot>restart</on_reboot>
  <on_crash>destroy</on_crash>
  <devices>
    <disk type='file' device='disk'>
      <driver name='qemu' type='qcow2' discard='unmap'/>
      <source file='/var/lib/libvirt/images/n1.qcow2'/>
      <target dev='vda' bus='virtio'/>
    </disk>
    <interface type='ethernet'>
      <mac address='52:54:00:00:00:02'/>
      
      <model type='virtio'/>
      <rom enabled='no'/>
      <link state='up'/>
    </interface>
    <serial type='pty'>
      
      <target port='0'/>
    </serial>
    <console type='pty'/>
    <channel type='unix'>
      <target type='virtio' name='org.qemu.guest_agent.0'/>
    </channel>
    <memballoon model='none'/>
    <rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>
  </devices>
  <qemu:capabilities><qemu:del capability='cpu-unavailable-features'/></qemu:capabilities>
</domain>
