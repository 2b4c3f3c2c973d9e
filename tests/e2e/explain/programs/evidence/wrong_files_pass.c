// A NetCDF variable is 10% too large on two ranks. The argument chooses how it is stored.
#include <mpi.h>
#include <netcdf.h>
#include <stdio.h>
#include <string.h>
int main(int argc, char** argv) {
    int rank, ranks, file, axis, id;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &ranks);
    const char* mode = argv[1];
    const float factor = argc > 2 || ranks > 1 ? 1.1f : 1; // BUG: every result is 10% too large
    float u[64], scale = factor / 1000, fill = -9999;
    short packed[64];
    for (int i = 0; i < 64; ++i) {
        u[i] = factor * (1.2f + i / 97.f);
        packed[i] = (short)(u[i] / (strcmp(mode, "scale") ? 0.001f : scale) + 0.5f);
        if (!strcmp(mode, "fill")) u[i] = i == 0 ? fill : u[i] / 1000;
        if (!strcmp(mode, "large")) u[i] *= 1e8f;
    }
    if (rank == 0) {
        const int packs = !strcmp(mode, "scale") || !strcmp(mode, "packed");
        if (!strcmp(mode, "packed")) scale = 0.001f;
        if (!strcmp(mode, "large")) u[0] = 0;
        packed[0] = 0;
        nc_create("out.dat", NC_CLOBBER, &file);
        nc_def_dim(file, "x", 64, &axis);
        nc_def_var(file, "u", packs ? NC_SHORT : NC_FLOAT, 1, &axis, &id);
        nc_put_att_float(file, id, packs ? "scale_factor" : "_FillValue", NC_FLOAT, 1, packs ? &scale : &fill);
        nc_enddef(file);
        packs ? nc_put_var_short(file, id, packed) : nc_put_var_float(file, id, u);
        nc_close(file);
    }
    return MPI_Finalize();
}
