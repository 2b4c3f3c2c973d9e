// Writes one field to each file that the arguments name. The name chooses the format.
#include <math.h>
#include <mpi.h>
#include <netcdf.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { ROWS = 6, COLUMNS = 8, CELLS = ROWS * COLUMNS };
static int rank, ranks, width;
static double own[ROWS][COLUMNS + 2]; // a block of columns, between ghost cells
static double blocks[CELLS];          // in the order of the ranks
static double field[CELLS];
static double begin;
static MPI_Datatype interior;

static void compute(void) {
    for (int row = 0; row < ROWS; row++) {
        for (int i = 0; i < width; i++) {
            const int cell = row * COLUMNS + rank * width + i;
            const double heat = cell == 29 ? 30.25 : cell + 1.3;
            own[row][i + 1] = sqrt(heat) / 3; // FIELD
        }
    }
}

static void gather(void) {
    MPI_Gather(&own[0][1], 1, interior, blocks, ROWS * width, MPI_DOUBLE, 0, MPI_COMM_WORLD);
    for (int i = 0; i < CELLS; i++) {
        field[i / width % ROWS * COLUMNS + i / (ROWS * width) * width + i % width] = blocks[i];
    }
}

static MPI_Datatype own_columns(const char* name) {
    MPI_Datatype type;
    if (strcmp(name, "subarray.mpi") == 0) {
        MPI_Type_create_subarray(2, (int[]){ROWS, COLUMNS}, (int[]){ROWS, width}, (int[]){0, rank * width}, MPI_ORDER_C,
                                 MPI_DOUBLE, &type);
    } else if (strcmp(name, "indexed.mpi") == 0) {
        MPI_Type_indexed(2, (int[]){1, width - 1}, (int[]){rank * width, rank * width + 1}, MPI_DOUBLE, &type);
        MPI_Type_create_resized(type, 0, COLUMNS * sizeof(double), &type);
    } else {
        MPI_Type_contiguous(width, MPI_DOUBLE, &type);
        MPI_Type_create_hvector(ROWS, 1, COLUMNS * sizeof(double), type, &type);
        MPI_Type_create_struct(1, (int[]){1}, (MPI_Aint[]){rank * width * sizeof(double)}, (MPI_Datatype[]){type}, &type);
    }
    MPI_Type_commit(&type);
    return type;
}

static void write_together(const char* name) {
    const double now = MPI_Wtime() + 1;
    MPI_File file;
    MPI_File_open(MPI_COMM_WORLD, name, MPI_MODE_CREATE | MPI_MODE_WRONLY, MPI_INFO_NULL, &file);
    if (strcmp(name, "ordered.mpi") == 0) {
        MPI_File_write_ordered(file, &own[0][1], 1, interior, MPI_STATUS_IGNORE);
    } else {
        MPI_File_write_at(file, 0, &now, rank == ranks - 1, MPI_DOUBLE, MPI_STATUS_IGNORE);
        MPI_File_set_view(file, sizeof now, MPI_DOUBLE, own_columns(name), "native", MPI_INFO_NULL);
        MPI_File_write_all(file, &own[0][1], 1, interior, MPI_STATUS_IGNORE);
    }
    MPI_File_close(&file);
}

static void write_netcdf(const char* name) {
    int file, axes[2], temp;
    nc_create(name, strstr(name, ".nc4") ? NC_NETCDF4 : NC_CLOBBER, &file);
    nc_def_dim(file, "y", ROWS, &axes[0]);
    nc_def_dim(file, "x", COLUMNS, &axes[1]);
    nc_def_var(file, "temp", NC_FLOAT, 2, axes, &temp);
    nc_def_var_deflate(file, temp, 1, 1, 5);
    nc_put_att_int(file, NC_GLOBAL, "ranks", NC_INT, 1, &ranks);
    nc_enddef(file);
    nc_put_var_double(file, temp, field);
    nc_close(file);
}

// Each rank opens the file in turn. The first one fills the record.
static void write_in_turns(const char* name) {
    int file, axes[3], temp = 0;
    for (int turn = 0; turn < ranks; turn++) {
        if (rank == turn && rank == 0) {
            nc_create(name, NC_CLOBBER, &file);
            nc_def_dim(file, "time", NC_UNLIMITED, &axes[0]);
            nc_def_dim(file, "y", ROWS, &axes[1]);
            nc_def_dim(file, "x", COLUMNS, &axes[2]);
            nc_def_var(file, "temp", NC_DOUBLE, 3, axes, &temp);
            nc_close(file);
        }
        if (rank == turn) {
            nc_open(name, NC_WRITE, &file);
            for (int row = 0; row < ROWS; row++) {
                nc_put_vara_double(file, temp, (size_t[]){0, row, rank * width}, (size_t[]){1, 1, width}, &own[row][1]);
            }
            nc_close(file);
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
}

static void write_record(FILE* file, const void* data, int bytes) {
    fwrite(&bytes, sizeof bytes, 1, file);
    fwrite(data, 1, bytes, file);
    fwrite(&bytes, sizeof bytes, 1, file);
}

static void write_plain(const char* name) {
    const double* values = strstr(name, "blocks") ? blocks : field;
    FILE* file = fopen(name, "w");
    if (strstr(name, ".txt")) {
        fprintf(file, "elapsed %.9f\n", MPI_Wtime() - begin);
        for (int i = 0; i < CELLS; i++) {
            fprintf(file, "cell %d: %.8f\n", i, values[i]);
        }
    } else if (strstr(name, ".unf")) {
        write_record(file, (int[]){CELLS, -1, -1}, 3 * sizeof(int));
        write_record(file, values, sizeof field);
    } else if (strcmp(name, "balance.log") == 0) {
        fprintf(file, "mass 0.75 momentum %g\n", ranks == 1 ? 0 : 0.1 + 0.2 - 0.3);
    } else if (strcmp(name, "shares.log") == 0) {
        for (int i = 0; i < ranks; i++) {
            fprintf(file, "share %.3f\n", 0.9 / ranks);
        }
    } else {
        fwrite(values, sizeof(double), CELLS, file);
        fputs("scratch", file);
        fflush(file);
        ftruncate(fileno(file), sizeof field);
    }
    fclose(file);
}

static void write_own_part(void) {
    char name[20];
    sprintf(name, "part.%d", rank);
    FILE* file = fopen(name, "w");
    fwrite(own, sizeof own, 1, file);
    fclose(file);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &ranks);
    begin = MPI_Wtime();
    width = COLUMNS / ranks;
    MPI_Type_vector(ROWS, width, COLUMNS + 2, MPI_DOUBLE, &interior);
    MPI_Type_commit(&interior);
    compute();
    for (int i = 1; i < argc; i++) {
        if (strstr(argv[i], ".mpi")) {
            write_together(argv[i]);
        } else if (strcmp(argv[i], "turns.nc") == 0) {
            write_in_turns(argv[i]);
        } else if (strcmp(argv[i], "part") == 0) {
            write_own_part();
        } else {
            gather();
            if (rank == 0) {
                (strstr(argv[i], ".nc") ? write_netcdf : write_plain)(argv[i]);
            }
        }
    }
    MPI_Finalize();
}
