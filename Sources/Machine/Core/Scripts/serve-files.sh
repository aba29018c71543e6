# shellcheck shell=bash
# Exports /srv/nfs to all machines, with NFS 3 and 4.
mkdir -p /etc/nfs.conf.d /etc/exports.d
install -d -m 1777 /srv/nfs
echo '/srv/nfs *(rw,sync,no_root_squash,no_subtree_check,insecure)' >/etc/exports.d/swarmlab.exports
# After a restart of the server, clients would wait for 90 seconds.
printf '[nfsd]\ngrace-time=15\nlease-time=15\n' >/etc/nfs.conf.d/swarmlab.conf
dpkg --install /usr/lib/swarmlab/nfs-kernel-server.deb
systemctl is-active nfs-server.service
