# shellcheck shell=bash disable=SC2034,SC2016 # scripts/test/computers reads the variables, and the jobs expand theirs
# The jobs for GitLab and GitHub on a runner of one's own. Debian sid has no sg, as new Ubuntus, and its libvirt asks polkit.
SUITE=sid INCLUDE=libvirt-daemon-driver-lxc,acl,yq

try() {
    [[ -z $(command -v sg) ]]
    echo '%runners ALL=(ALL:ALL) NOPASSWD: ALL' >/etc/sudoers.d/runners
    groupadd runners
    gitlab_runs_a_lab
    github_runs_a_lab
    nothing_is_left
}

# Creates a user who can use sudo, and is not in the group libvirt.
add_runner() { # USER
    useradd --create-home --groups runners "$1"
    install --owner "$1" /home/alice/one-node.yaml "/home/$1/lab.yaml"
}

# Runs a script with the groups that the runner had when it started, and without a terminal.
job() { # USER SCRIPT [NAME=VALUE...]
    echo "[$SECONDS s] the job of $1"
    setpriv --reuid "$1" --regid "$1" --groups runners --reset-env env --chdir "/home/$1" "${@:3}" bash -e -o pipefail -c "$2" \
        </dev/null 2>&1 | cat
}

gitlab_runs_a_lab() {
    local script
    script=$(yq --raw-output '.[".swarmlab"] | (.variables | to_entries[] | "export \(.key)=\(.value)"), .before_script[], .script[]' \
        /opt/swarmlab/integrations/gitlab/swarmlab.yml)
    add_runner gitlab
    job gitlab "$script" CI_JOB_ID=7
    grep 'failures="0"' /home/gitlab/swarmlab/results.xml
}

github_runs_a_lab() {
    local script
    # The packages are installed already, and the computer has no network.
    script='gh() { :; }; sudo() { [[ $1 == apt-get ]] || command sudo "$@"; }'$'\n'
    script+=$(yq --raw-output '.runs.steps[].run // empty | ., "set -a; . $GITHUB_ENV; set +a"' /opt/swarmlab/integrations/github/action.yml)
    add_runner github
    job github "$script" LAB=lab.yaml RUNNER_TEMP=/home/github GITHUB_ENV=variables GITHUB_OUTPUT=outputs
    grep 'failures="0"' "$(sed -n 's/^folder=//p' /home/github/outputs)/results.xml"
}
