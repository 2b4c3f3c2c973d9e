# shellcheck shell=bash
# Sourced by pack and lint. Enters this folder, finds Node.js, and installs the locked packages.
cd -- "$(dirname -- "${BASH_SOURCE[0]}")" || exit

has_node() {
    command -v npm >/dev/null &&
        node -e 'process.exit(+(parseInt(process.versions.node) < 26))'
}

if ! has_node; then
    prefix=${XDG_CACHE_HOME:-$HOME/.cache}/stopline/toolchains/nodejs26
    if [[ ! -x $prefix/bin/node ]] && command -v micromamba >/dev/null; then
        micromamba create -y -q -p "$prefix" -c conda-forge 'nodejs=26' >&2
    fi
    PATH=$prefix/bin:$PATH
fi
if ! has_node; then
    echo "The extension needs Node.js 26 or later, with npm. Install that, or micromamba, which fetches it." >&2
    exit 1
fi
if ! cmp -s package-lock.json node_modules/.installed-lock.json; then
    npm ci --no-audit --no-fund --loglevel=error >&2
    cp package-lock.json node_modules/.installed-lock.json
fi
