# For rattler-build. conda-forge has no QScintilla for Qt 6, so build.sh builds it and links it statically.
package:
  name: stopline
  version: 0.8.0

source:
  path: ../../..

build:
  string: ${{ mpi }}_h${{ hash }}_0
  script:
    file: build.sh
    env:
      mpi: ${{ mpi }}
      Zydis_ROOT: ${{ env.get("Zydis_ROOT", default="") }}
      STOPLINE_CMAKE_OPTIONS: ${{ env.get("STOPLINE_CMAKE_OPTIONS", default="") }}
      STOPLINE_QSCINTILLA_ARCHIVE: ${{ env.get("STOPLINE_QSCINTILLA_ARCHIVE", default="") }}
  dynamic_linking:
    # A search path in a preloaded library would also apply to the program's calls of dlopen.
    binary_relocation:
      - bin/stopline
      - lib/stopline/stopline-agent
      - lib/stopline/stopline-files
      - lib/stopline/stopline-seeker

requirements:
  build:
    - ${{ compiler('c') }}
    - ${{ compiler('cxx') }}
    - ${{ stdlib('c') }}
    - cmake >=4.4
    - ninja
    - patchelf
    - pkg-config
    - python
  host:
    # Builds whose name starts with "h" hold mpi.h. The others refer to an external MPI.
    - ${{ mpi }} * h*
    - bzip2
    - elfutils >=0.188
    - hdf5 * nompi*
    - libgl-devel
    - liblzma-devel
    - libnetcdf * nompi*
    - ncurses
    - openssl
    - qt6-main >=6.4
    - readline
    - xxhash
    - zlib
    - zstd
    - zstd
  run:
    - fonts-conda-forge
    - gdb >=13
  ignore_run_exports:
    # The module is not linked with MPI. An mpirun in the environment would hide that of the site.
    from_package:
      - ${{ mpi }}

tests:
  - script:
      - stopline --version

about:
  summary: Debugger for MPI programs that can go back in time
  license: GPL-3.0-or-later AND GPL-3.0-only AND HPND AND MIT
  license_file: LICENSE
