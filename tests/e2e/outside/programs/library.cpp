// Streams, std::filesystem and threads of the C++ library. `digest` sums up what rank 0 has seen.
#include <mpi.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <future>
#include <iostream>
#include <string>
#include <thread>

namespace fs = std::filesystem;

unsigned long digest;

static void see(unsigned long value) {
    digest = digest * 1000003 + value;
}

static void takeInputs(int step) {
    const fs::path folder = fs::path("steps") / std::to_string(step);
    fs::create_directories(folder);
    fs::copy_file("in.txt", folder / "copy");
    std::ofstream(folder / "copy", std::ios::app) << step;
    see(fs::file_size(folder / "copy"));
    see(fs::last_write_time(folder).time_since_epoch().count());
    for (const auto& entry : fs::recursive_directory_iterator("steps")) {
        see(fs::hash_value(entry.path()));
    }
    see(std::async(std::launch::async, [&folder] { return std::ifstream(folder / "copy").get(); }).get());
    see(fs::remove_all(folder));
    see(std::cin.get());
}

int main(int argc, char** argv) {
    int provided = 0;
    int rank = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    std::thread([] { std::this_thread::sleep_for(std::chrono::hours(1)); }).detach();
    for (int step = 0; step < 8; ++step) {
        if (rank == 0) {
            takeInputs(step);
        }
        MPI_Bcast(&digest, 1, MPI_UNSIGNED_LONG, 0, MPI_COMM_WORLD);
    }
    std::cout << "digest " << digest << '\n' << std::flush;
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* LATE */
}
