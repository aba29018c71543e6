# shellcheck shell=bash
# fetch-engine debian SUITE SERIES URL SHA256 | file PATH | download URL SHA256: puts the programs of an engine into the new folder
# `docker`, and prints warnings. The URL replaces packages that Debian does not have. The SHA256 `any` accepts every download, and an
# empty one fails with $NO_DIGEST.
# It follows download.sh.
shopt -s nullglob
# On this date, Debian 12 had Docker 20.10, and Debian testing had 28.5.
SNAPSHOT=${SNAPSHOT_MIRROR:-http://snapshot.debian.org/archive/debian}/20261030T000000Z

unpack() { # FILE
    if [[ $(head -c 7 "$1" | tr -d '\0') == '!<arch>' ]]; then
        command -v dpkg-deb >/dev/null || fail "dpkg-deb is not installed: install dpkg, or use Docker's static archive"
        dpkg-deb --extract "$1" "$(mktemp -d -p files)" || exit
    else
        tar -xf "$1" --force-local --no-same-owner -C files 2>/dev/null || fail "it is neither a complete tar archive nor a Debian package"
    fi
}

# apt checks Debian's signatures. It uses no list or source of this computer, and needs no root. The version is fixed, so a snapshot
# whose list has expired is as good as a current mirror.
debian() { # SUITE SERIES MIRROR
    local keyring=/usr/share/keyrings/debian-archive-keyring.gpg mirror=$3 package packages=(docker.io)
    if ! command -v apt-get >/dev/null || [[ ! -r $keyring ]]; then
        fail "Debian's packages need apt and debian-archive-keyring"
    fi
    rm -rf lists ./*.deb ./*.bin
    mkdir -p lists/partial none
    echo "deb [signed-by=$keyring] $mirror $1 main" >sources.list
    { apt-config dump | grep -i '^Acquire::https\?::' || :; } >apt.conf
    cat >>apt.conf <<END
Dir::Etc { Main "$PWD/none/main"; Parts "$PWD/none"; SourceList "$PWD/sources.list"; SourceParts "$PWD/none"; PreferencesParts "$PWD/none"; };
Dir::State { Lists "$PWD/lists"; Status "/dev/null"; };
Dir::Cache "$PWD";
APT::Sandbox::User "$(id -un)";
Acquire::Languages "none";
Acquire::Check-Valid-Until "false";
END
    export APT_CONFIG=$PWD/apt.conf
    apt-get -qq --error-on=any update 2>errors || fail "$mirror does not have Debian $1 (MIRROR and SNAPSHOT_MIRROR select other mirrors): $(tail -n 3 errors)"
    # Before version 23, docker.io contains the client.
    [[ $2 == 20.* ]] || packages+=(docker-cli)
    apt-get -qq download "${packages[@]}" >&2 || exit
    package=$(echo docker.io_*.deb)
    [[ $package == docker.io_"$2".* ]] || fail "Debian $1 now has $package"
    for package in *.deb; do unpack "$package"; done
}

download() { # URL SHA256
    local found
    [[ -n $2 ]] || fail "$NO_DIGEST"
    fetch "$1" download 1G
    read -r found _ < <(sha256sum download)
    if [[ $2 == any ]]; then
        echo "Trusting $1, whose SHA-256 is $found."
    else
        [[ $found == "$2" ]] || fail "the download has the digest $found, not $2"
    fi
    unpack download
}

mkdir files docker
case $1 in
debian)
    if ! (debian "$2" "$3" "${MIRROR:-http://deb.debian.org/debian}") 2>reason && ! (debian "$2" "$3" "$SNAPSHOT") 2>>reason; then
        cat reason >&2
        echo "$(head -n 1 reason), so the engine comes from Docker's static archive."
        download "$4" "$5"
    fi
    ;;
download) download "$2" "$3" ;;
file) if [[ -d $2 ]]; then for package in "$2"/*.deb; do unpack "$package"; done; else unpack "$2"; fi ;;
esac
for name in dockerd docker docker-proxy docker-init containerd containerd-shim-runc-v2 ctr runc; do
    find files -type f -name $name \( -path '*bin/*' -o -path '*/libexec/*' -o ! -path '*/*/*/*' \) -exec install -m 755 {} docker/ \; -quit
done
if [[ ! -e docker/runc ]] && grep -qsF time-namespaces docker/dockerd; then
    echo "Warning: this engine comes without runc, and that of the guest image lacks time namespaces, so containers may not start." \
        "Add runc 1.2 or later (the package containerd.io has it), or use --engine-opt feature=time-namespaces=false."
fi
