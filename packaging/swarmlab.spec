# Packages the files of a folder: rpmbuild --define "version 0.1.0" --define "tree DIR" --define "images DIR" -bb swarmlab.spec
Name: swarmlab
Version: %{version}
Release: 1
Summary: Docker Swarm clusters on one computer
License: Apache-2.0
URL: https://github.com/swarmlab/swarmlab
AutoReqProv: no
Requires: libvirt-libs >= 8.2, libvirt-daemon-driver-qemu, libvirt-daemon-driver-network, libvirt-daemon-driver-storage-core
%ifarch aarch64
Requires: qemu-system-aarch64-core
%else
Requires: qemu-system-x86-core
%endif
Requires: pcre2, qemu-img, dnsmasq, e2fsprogs, xorriso, openssh-clients, curl, tmux, nftables, iproute, iproute-tc, ethtool, libvirt-daemon-lxc
Recommends: swarmlab-images, libvirt-client, skopeo, zstd, edk2-ovmf

%description
machine is a replacement for docker-machine: it creates virtual machines with a Docker Engine in seconds. lab creates whole clusters and
runs scenarios on them, as described in a file.

%package images
Summary: Guest system and container images for Swarmlab
Requires: swarmlab = %{version}

%description images
With this package, swarmlab builds and downloads nothing.

%install
cp -a %{tree}/. %{images}/. %{buildroot}/
ln -s machine %{buildroot}/usr/bin/docker-machine

%files
/usr/bin/*
/usr/lib/swarmlab
/usr/lib/tmpfiles.d/swarmlab.conf
/usr/share/bash-completion/completions/*
/usr/share/doc/swarmlab
/usr/share/fish/vendor_completions.d/*
/usr/share/man/man1/*
/usr/share/zsh/vendor-completions/*
%dir /usr/share/swarmlab
%dir /usr/share/swarmlab/images
/usr/share/swarmlab/labs
/usr/share/swarmlab/page
/usr/share/swarmlab/images/containers
/usr/share/swarmlab/images/node
/usr/share/swarmlab/images/swarmd

%files images
/usr/share/swarmlab/images/built

%post
systemd-tmpfiles --create swarmlab.conf || :

%preun
machines=$(find /var/lib/libvirt/images/swarmlab -maxdepth 1 \( -name '*.container' -o -name '*.qcow2' ! -name 'base-*' ! -name 'template-*' ! -name '*~*' \) 2>/dev/null | wc -l)
if [ "$1" = 0 ] && [ "$machines" -gt 0 ]; then
    echo "swarmlab: remaining machines: $machines. \"virsh -c qemu:///system list --all\" shows them; install swarmlab again to use them."
fi
