# The machines of a Vagrantfile of 81 lines. Put this file beside it. The machines know each other, and can log in, without its scripts.
# https://github.com/kodekloudhub/certified-kubernetes-administrator-course/blob/040afbd1b6169e1296caa00102715adb50c579c2/kubeadm-clusters/virtualbox/Vagrantfile
name: kubeadm
defaults: {system: ubuntu-22.04, folders: '.:/vagrant'}
machines:
  controlplane:
    ip: 192.168.56.11
    memory: 2G
    cpus: 2
    provision: {files: ['ubuntu/tmux.conf:~/.tmux.conf', 'ubuntu/vimrc:~/.vimrc']}
  node01: {ip: 192.168.56.21}
  node02: {ip: 192.168.56.22}
