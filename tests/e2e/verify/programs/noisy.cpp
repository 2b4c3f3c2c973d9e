// A deterministic program with much memory that a replay does not reproduce. With an argument, a member of a
// derived class in a vector gets a number that no replay repeats.
#include <mpi.h>

#include <condition_variable>
#include <csetjmp>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dlfcn.h>
#include <fstream>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

extern "C" long chance();

struct Padded {
    char kind;
    double value;
    unsigned flag : 3;
    char name[40];
    int unset;
};
struct Force {
    virtual ~Force() = default;
    int kind = 0;
};
struct Spring : Force {
    std::vector<double> stiffness = std::vector<double>(8, 1.0);
};

std::vector<Padded> kept;
std::map<std::string, Padded> byName;
std::vector<std::unique_ptr<Force>> forces;
std::vector<double*> dangling;
std::mutex lock;
std::condition_variable changed;
int turn = 0;
char attached[4096];
std::jmp_buf recovery;
void* library;

/// Its unset bytes are those that the last MPI call has left on the stack.
__attribute__((noinline)) void keepPadded(int step) {
    Padded one;
    one.kind = 'a';
    one.value = step;
    one.flag = 1;
    std::snprintf(one.name, sizeof one.name, "step %d", step);
    std::memcpy(&kept.emplace_back(), &one, sizeof one);
    std::memcpy(&byName[one.name], &one, sizeof one);
}

__attribute__((noinline)) void exchange(int peer, int step) {
    double notYetSet[200];
    int small[4];
    std::vector<double> inbox(300);
    std::vector<double> outbox(300, step);
    MPI_Request requests[2];
    MPI_Status statuses[2];
    MPI_Datatype strided;
    MPI_Type_vector(100, 1, 3, MPI_DOUBLE, &strided);
    MPI_Type_commit(&strided);
    MPI_Irecv(inbox.data(), 1, strided, peer, 0, MPI_COMM_WORLD, &requests[0]);
    MPI_Isend(outbox.data(), 100, MPI_DOUBLE, peer, 0, MPI_COMM_WORLD, &requests[1]);
    MPI_Bsend(outbox.data(), 4, MPI_INT, peer, 1, MPI_COMM_WORLD);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Recv(small, 4, MPI_INT, peer, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* PENDING */
    MPI_Waitall(2, requests, statuses);
    MPI_Type_free(&strided);
    MPI_Allreduce(inbox.data(), notYetSet, 200, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* SUM */
    dangling.push_back(inbox.data());
}

/// libc takes the freed block for its list of exit handlers, to which MPI_Init adds.
void danglesIntoLibc() {
    dangling.reserve(16);
    dangling.push_back(new double[130]);
    delete[] dangling.back();
    for (int i = 0; i < 32; ++i) {
        std::atexit([] {});
    }
}

void answerTurns() {
    std::unique_lock held(lock);
    for (int step = 0; step < 6; ++step) {
        changed.wait(held, [] { return turn % 2 == 1; });
        ++turn;
        changed.notify_all();
    }
}

int main(int argc, char** argv) {
    int provided = 0;
    int rank = 0;
    danglesIntoLibc();
    library = dlopen("libz.so.1", RTLD_NOW);
    if (setjmp(recovery) != 0) {
        return 1;
    }
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Buffer_attach(attached, sizeof attached);
    std::ofstream stream("stream" + std::to_string(rank));
    FILE* file = std::fopen(("file" + std::to_string(rank)).c_str(), "w");
    std::thread helper(answerTurns);
    forces.push_back(std::make_unique<Force>());
    forces.push_back(std::make_unique<Spring>());
    std::vector<std::vector<int>> rows(16);
    for (int step = 0; step < 6; ++step) {
        exchange(1 - rank, step);
        keepPadded(step);
#pragma omp parallel for schedule(dynamic)
        for (int row = 0; row < 16; ++row) {
            rows[row].push_back(row * step);
        }
        std::unique_lock held(lock);
        ++turn;
        changed.notify_all();
        changed.wait(held, [] { return turn % 2 == 0; });
        stream << step << ' ' << MPI_Wtime() << '\n';
        std::fprintf(file, "%d\n", step);
        std::cout << "step " << step << '\n' << std::flush;
    }
    helper.join();
    if (argc > 1) {
        static_cast<Spring&>(*forces[1]).stiffness[5] = double(chance());
    }
    MPI_Finalize();
}
