/* usage: data_files VALUE NETCDF_FILE HDF5_FILE. Both get u[2][3], with VALUE at [1][1]. */
#if __has_include(<hdf5.h>) /* the linter runs without it */
#include <hdf5.h>
#include <netcdf.h>
#include <stdlib.h>

static int write_netcdf(const char* name, const double* u) {
    int file = 0, variable = 0, axes[2];
    return nc_create(name, NC_CLOBBER, &file) || nc_def_dim(file, "y", 2, &axes[0]) ||
           nc_def_dim(file, "x", 3, &axes[1]) || nc_def_var(file, "u", NC_DOUBLE, 2, axes, &variable) ||
           nc_enddef(file) || nc_put_var_double(file, variable, u) || nc_close(file);
}

static int write_hdf5(const char* name, const double* u) {
    const hsize_t shape[] = {2, 3};
    const hid_t file = H5Fcreate(name, H5F_ACC_TRUNC, H5P_DEFAULT, H5P_DEFAULT);
    const hid_t space = H5Screate_simple(2, shape, NULL);
    const hid_t set = H5Dcreate2(file, "u", H5T_NATIVE_DOUBLE, space, H5P_DEFAULT, H5P_DEFAULT, H5P_DEFAULT);
    return H5Dwrite(set, H5T_NATIVE_DOUBLE, H5S_ALL, H5S_ALL, H5P_DEFAULT, u) || H5Dclose(set) ||
           H5Fclose(file);
}

int main(int argc, char** argv) {
    if (argc != 4) {
        return 2;
    }
    const double u[] = {1.5, 2.5, 3.5, 4.5, strtod(argv[1], NULL), 6.5};
    return write_netcdf(argv[2], u) || write_hdf5(argv[3], u);
}
#endif
