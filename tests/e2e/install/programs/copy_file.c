/* usage: copy_file FROM TO. A job that writes a small data file on a system without the format's library. */
#include <fcntl.h>
#include <mpi.h>
#include <unistd.h>

int main(int argc, char** argv) {
    static char bytes[1 << 16];
    MPI_Init(&argc, &argv);
    const int from = open(argv[1], O_RDONLY);
    const int to = open(argv[2], O_WRONLY | O_CREAT | O_TRUNC, 0644);
    if (from < 0 || to < 0) {
        return 1;
    }
    const ssize_t length = read(from, bytes, sizeof bytes);
    if (length <= 0 || write(to, bytes, (size_t)length) != length || close(to) != 0) {
        return 1;
    }
    return MPI_Finalize();
}
