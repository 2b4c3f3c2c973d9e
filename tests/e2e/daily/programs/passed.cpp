// All values exist before the first call, so only their addresses tell the calls apart.
#include <array>
#include <mpi.h>

namespace {

int total = 0;

struct Item {
    int own;
    void add(const int& one) const {
        const int both = one + own;
        total += both / 2;
    }
};

} // namespace

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const std::array<Item, 3> items{{{1}, {3}, {5}}};
    for (const Item& item : items) {
        item.add(item.own);
    }
    MPI_Finalize();
}
