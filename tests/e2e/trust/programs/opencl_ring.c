// The kernel is compiled at run time, by a library with its own state and threads.
#define CL_TARGET_OPENCL_VERSION 120
#include <CL/cl.h>
#include <mpi.h>
#include <stdio.h>
#define N 4096
static const char *text = "kernel void grow(global double *u) {\n int i = get_global_id(0);\n u[i] = u[i] * 1.01 + 1;\n}\n";
static double u[N];
int main(int argc, char **argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    cl_platform_id platform; cl_device_id device; size_t n = N;
    if (clGetPlatformIDs(1, &platform, 0) || clGetDeviceIDs(platform, CL_DEVICE_TYPE_CPU, 1, &device, 0)) MPI_Abort(MPI_COMM_WORLD, 2);
    cl_context context = clCreateContext(0, 1, &device, 0, 0, 0);
    cl_command_queue queue = clCreateCommandQueue(context, device, 0, 0);
    cl_program program = clCreateProgramWithSource(context, 1, &text, 0, 0);
    if (clBuildProgram(program, 1, &device, "-g -cl-opt-disable", 0, 0)) MPI_Abort(MPI_COMM_WORLD, 3);
    cl_kernel kernel = clCreateKernel(program, "grow", 0);
    cl_mem buffer = clCreateBuffer(context, CL_MEM_READ_WRITE, sizeof u, 0, 0);
    clSetKernelArg(kernel, 0, sizeof buffer, &buffer); /* NOLINT(bugprone-sizeof-expression) */
    for (int i = 0; i < N; i++) u[i] = rank + i;
    for (int step = 0; step < 300; step++) {
        clEnqueueWriteBuffer(queue, buffer, CL_TRUE, 0, sizeof u, u, 0, 0, 0);
        clEnqueueNDRangeKernel(queue, kernel, 1, 0, &n, 0, 0, 0, 0);
        clEnqueueReadBuffer(queue, buffer, CL_TRUE, 0, sizeof u, u, 0, 0, 0);
        MPI_Sendrecv(&u[N - 1], 1, MPI_DOUBLE, 1 - rank, 0, &u[0], 1, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        if (rank == 0 && step % 100 == 99) printf("step %d: %.6f\n", step, u[0]);
    }
    MPI_Finalize();
}
