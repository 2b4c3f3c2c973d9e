"""Writes a program of two ranks with a timing bug, or its correct twin.

Rank 0 logs each value of `used` by system calls that Stopline does not hash, so the log itself reveals nothing.
"""
import random

FRAME = """#include <assert.h>
#include <fcntl.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
enum {{ N = {size}, AT = {index} }};
int rank, out[N];
volatile int used, sum;
int tickets;
__attribute__((noinline)) void tell(int file) {{
    int value = used; /* TELL */
    syscall(SYS_write, file, &value, sizeof value);
}}
__attribute__((noinline)) int local(int step, int sets) {{
    volatile int values[{frame}];
    unsigned mixed = 0;
    for (int i = {slot}; i < {frame}; i++) {{
        if (sets) values[i] = step;
        mixed += values[i];
    }}
    return mixed;
}}
__attribute__((noinline)) int padded(int step, int sets) {{
    struct {{ char kind; long value; }} items[40];
    for (int i = 0; i < 40; i++) items[i].kind = 'a', items[i].value = i;
    MPI_Bcast(items, sizeof items, MPI_BYTE, 0, MPI_COMM_WORLD);
    return items[step].value + local(step, sets);
}}
int main(int argc, char **argv) {{
    int level, unit, *cells;
    MPI_Aint bytes;
    MPI_Request request;
    MPI_Win win;
    MPI_Comm all = MPI_COMM_WORLD;
    {buffer};
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(all, &rank);
    int file = open(rank ? "/dev/null" : "truth", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    {setup}
    for (int step = 1; step <= {steps}; step++) {{
        {fill} = 100 * step + rank;
        {body}
        tell(file);
        sum ^= used;
    }}
    if (rank == 0) {{
        if (sum & 0x1a5)
            {ending};
        else
            {ending};
    }}
    MPI_Barrier(all); /* AFTER */
    {cleanup}
    return MPI_Finalize();
}}
"""
ENDINGS = {"normal": "sum++", "assert": "assert(argc == 0)", "abort": "MPI_Abort(all, __LINE__)",
           "exit": "exit(__LINE__)", "crash": "*(volatile int *)argv[argc] = __LINE__",
           "error": "MPI_Send(out, 1, MPI_INT, __LINE__, 0, all)"}
KINDS = ("receive", "persistent", "strided", "collective", "get", "window", "threads", "unset", "padding", "atomics")
WAIT, BARRIER = "MPI_Wait(&request, MPI_STATUS_IGNORE);", "MPI_Barrier(all);"


class FaultyProgram:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.kind = KINDS[seed % len(KINDS)]
        self.is_faulty = self.random.random() < 0.6
        self.ending = self.random.choice(list(ENDINGS))
        self.level = self.random.choice(["-O0", "-O2"])
        self.setup = self.cleanup = ""
        size = self.random.choice([1, 7, 300, 20000])
        body = "\n        ".join(getattr(self, self.kind)())
        frame = self.random.choice([4, 64, 200])
        self.text = FRAME.format(
            frame=frame, slot=self.random.randrange(frame),
            size=size, index=self.random.randrange(size), steps=self.random.randint(2, 12), body=body,
            buffer=self.random.choice(["static int in[2 * N]", "int in[2 * N] = {0}", "int *in = calloc(2 * N, 4)"]),
            fill=self.random.choice(["out[AT]", "for (int i = 0; i < N; i++) out[i]"]),
            setup=self.setup, cleanup=self.cleanup, ending=ENDINGS[self.ending])

    def with_read(self, calls, element="in[AT]"):
        place = self.random.randint(1, len(calls) - 1) if self.is_faulty else len(calls)
        return ["usleep(rank ? 0 : 500);", *calls[:place], f"used = {element};", *calls[place:]]

    def exchange(self, start, *element):
        return self.with_read([start, "MPI_Send(out, N, MPI_INT, 1 - rank, 0, all);", BARRIER, WAIT], *element)

    def receive(self):
        count = self.random.choice(["N", "2 * N"])
        return self.exchange(f"MPI_Irecv(in, {count}, MPI_INT, 1 - rank, 0, all, &request);")

    def persistent(self):
        self.setup = "MPI_Recv_init(in, N, MPI_INT, 1 - rank, 0, all, &request);"
        return self.exchange("MPI_Start(&request);")

    def strided(self):
        self.setup = "MPI_Datatype column; MPI_Type_vector(N, 1, 2, MPI_INT, &column); MPI_Type_commit(&column);"
        return self.exchange("MPI_Irecv(in, 1, column, 1 - rank, 0, all, &request);", "in[2 * AT]")

    def collective(self):
        return self.with_read(["MPI_Iallreduce(out, in, N, MPI_INT, MPI_SUM, all, &request);", BARRIER, BARRIER, WAIT])

    def get(self):
        self.setup = "MPI_Win_allocate(4 * N, 4, MPI_INFO_NULL, all, &cells, &win);"
        self.cleanup = "MPI_Win_free(&win);"
        fence = "MPI_Win_fence(0, win);"
        return ["for (int i = 0; i < N; i++) cells[i] = out[i];", fence,
                *self.with_read(["MPI_Get(in, N, MPI_INT, 1 - rank, 0, N, MPI_INT, win);", BARRIER, fence])]

    def window(self):
        self.setup = ("MPI_Win_allocate_shared(rank ? 0 : 8 * N, 4, MPI_INFO_NULL, all, &cells, &win); "
                      "MPI_Win_shared_query(win, 0, &bytes, &unit, &cells);")
        self.cleanup = "MPI_Win_free(&win);"
        return [BARRIER, "usleep(rank ? 1000 : 4000);", "for (int i = 0; i < N; i++) cells[rank * N + i] = out[i];",
                "" if self.is_faulty else BARRIER, "used = cells[(1 - rank) * N + AT];"]

    def threads(self):
        return ["used = 0;", "#pragma omp parallel for num_threads(2) if (rank == 0)", "for (int i = 0; i < 6; i++)",
                "" if self.is_faulty else "#pragma omp critical",
                "{ int seen = used; syscall(SYS_sched_yield); used = 3 * seen + i; }", BARRIER]

    def unset(self):
        return [BARRIER, f"used = local(step, {'step % 2' if self.is_faulty else 1});"]

    def padding(self):
        return [BARRIER, f"used = padded(step, {0 if self.is_faulty else 1});"]

    def atomics(self):
        """The order of the tickets is logged. That of the busy counter has no effect."""
        return ["used = 0;", "#pragma omp parallel for num_threads(2) if (rank == 0)", "for (int i = 0; i < 6; i++) {",
                "int mine; syscall(SYS_sched_yield);", "" if self.is_faulty else "#pragma omp atomic capture",
                "mine = tickets++;", "for (int k = 0; k < 8000; k++)", "#pragma omp atomic", "used += mine * i; }",
                BARRIER]
