// Changes files through C++ streams, stdio, std::filesystem, MPI-IO and, if available, parallel HDF5.
#include <filesystem>
#include <fstream>
#include <glob.h>
#include <mpi.h>
#include <string>
#ifdef WITH_HDF5
#include <hdf5.h>
#endif

namespace fs = std::filesystem;

static void updateShared(int rank, int step) {
    MPI_File file;
    MPI_File_open(MPI_COMM_WORLD, "shared.bin", MPI_MODE_RDWR, MPI_INFO_NULL, &file);
    char value = 0;
    MPI_File_read_at_all(file, rank, &value, 1, MPI_CHAR, MPI_STATUS_IGNORE);
    ++value;
    MPI_File_write_at_all(file, rank, &value, 1, MPI_CHAR, MPI_STATUS_IGNORE);
    MPI_File_close(&file);
    const std::string name = "dump/" + std::to_string(step);
    MPI_File_open(MPI_COMM_WORLD, name.c_str(), MPI_MODE_WRONLY | MPI_MODE_CREATE | MPI_MODE_EXCL,
                  MPI_INFO_NULL, &file);
    MPI_File_write_ordered(file, &value, 1, MPI_CHAR, MPI_STATUS_IGNORE);
    MPI_File_close(&file);
}

#ifdef WITH_HDF5
static void addDataset(int step) {
    const hid_t access = H5Pcreate(H5P_FILE_ACCESS);
    H5Pset_fapl_mpio(access, MPI_COMM_WORLD, MPI_INFO_NULL);
    const hid_t file = step == 0 ? H5Fcreate("data.h5", H5F_ACC_EXCL, H5P_DEFAULT, access)
                                 : H5Fopen("data.h5", H5F_ACC_RDWR, access);
    const hid_t creation = H5Pcreate(H5P_DATASET_CREATE);
    H5Pset_obj_track_times(creation, false);
    const hid_t set = H5Dcreate2(file, std::to_string(step).c_str(), H5T_NATIVE_INT, H5Screate(H5S_SCALAR),
                                 H5P_DEFAULT, creation, H5P_DEFAULT);
    if (H5Dwrite(set, H5T_NATIVE_INT, H5S_ALL, H5S_ALL, H5P_DEFAULT, &step) < 0) {
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    H5Dclose(set);
    H5Fclose(file);
    H5Pclose(access);
}
#endif

static void updateOwn(int step) {
    int state = 0;
    std::fstream restart("restart.dat");
    restart >> state;
    restart.seekp(0);
    restart << state + 1;
    fs::create_directories("dump");
    glob_t dumps{};
    glob("dump/*", 0, nullptr, &dumps);
    std::ofstream("next") << state << ' ' << dumps.gl_pathc << ' ' << fs::remove("stale") << '\n';
    globfree(&dumps);
    fs::rename("next", "state" + std::to_string(step));
}

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_File_set_errhandler(MPI_FILE_NULL, MPI_ERRORS_ARE_FATAL);
    std::ofstream log("log", std::ios::app);
    for (int step = 0; step < 6; ++step) {
        if (rank == 0) {
            updateOwn(step);
        }
        log << step << '\n' << std::flush;
        MPI_Barrier(MPI_COMM_WORLD);
        updateShared(rank, step);
#ifdef WITH_HDF5
        addDataset(step);
#endif
        MPI_Barrier(MPI_COMM_WORLD);
        MPI_Barrier(MPI_COMM_WORLD); // STOP
    }
    MPI_Finalize();
}
