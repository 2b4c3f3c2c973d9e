#!/usr/bin/env bash
set -euo pipefail

# The preloaded libraries need the project's own options, without conda's stack protector and section removal.
export CFLAGS="-isystem $PREFIX/include" CXXFLAGS="-isystem $PREFIX/include" LDFLAGS="-Wl,-rpath-link,$PREFIX/lib"
export PKG_CONFIG_PATH=$PREFIX/lib/pkgconfig
: "${mpi:?is set by the recipe}"
read -ra options <<<"${STOPLINE_CMAKE_OPTIONS:-}"
jobs=$(app/build_jobs)
export CMAKE_BUILD_PARALLEL_LEVEL=$((jobs < CPU_COUNT ? jobs : CPU_COUNT))
qscintilla=$PWD/build/qscintilla
resources/packaging/qscintilla/build-qscintilla "$qscintilla" -DCMAKE_PREFIX_PATH="$PREFIX"
cmake --preset bundle -DCMAKE_PREFIX_PATH="$PREFIX;$qscintilla" -DCMAKE_INSTALL_PREFIX="$PREFIX" \
    "-DSTOPLINE_${mpi^^}_INCLUDE=$PREFIX/include" "${options[@]}"
cmake --build build/bundle
cmake --install build/bundle
cp -r "$qscintilla/licences" "$PREFIX/share/doc/stopline/third-party/qscintilla"
# conda's compiler adds its own directory to the search path.
patchelf --remove-rpath "$PREFIX"/lib/stopline/libstopline-*.so

# An editor starts Stopline without activating the environment.
mkdir -p "$PREFIX/lib/stopline/runtime/bin"
ln -s ../../../../bin/gdb "$PREFIX/lib/stopline/runtime/bin/gdb"
