# Where MPICH is, if it is installed: beside Open MPI its programs have names of their own in Debian, since mpicc and
# mpirun are those of Open MPI there.
include_guard(GLOBAL)

find_program(STOPLINE_MPICC_MPICH NAMES mpicc.mpich)
find_program(STOPLINE_MPICXX_MPICH NAMES mpicxx.mpich)
find_program(STOPLINE_MPIFORT_MPICH NAMES mpifort.mpich mpif90.mpich)
find_program(STOPLINE_MPIRUN_MPICH NAMES mpirun.mpich mpiexec.hydra)
