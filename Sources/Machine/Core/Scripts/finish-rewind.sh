# shellcheck shell=sh
# Puts the files in `rewound` in the place of a light machine's own. Every step can be repeated, so the machine's next start finishes
# what a crash has interrupted.
finish_rewind() ( # FOLDER
    cd "$1" || exit
    [ -d rewound ] || exit 0
    exec 9<.
    flock 9
    for part in root docker containerd; do
        [ -e "rewound/$part" ] || continue
        rm -rf "$part" work
        mv "rewound/$part" .
    done
    mkdir -p work
    rm -rf rewound
)
