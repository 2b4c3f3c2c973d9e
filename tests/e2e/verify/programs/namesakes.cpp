// Two variables of one name, of which only the second differs in a replay.
#include <mpi.h>

extern "C" long chance();

namespace fluid {
long mass[4];
}
namespace solid {
long mass[4];
long stress;
} // namespace solid

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    fluid::mass[2] = 1;
    solid::mass[2] = chance();
    solid::stress = chance();
    return MPI_Finalize();
}
