// Classes, templates, lambdas and MPI calls to step through. Each local has a name of its own.
#include <mpi.h>

#include <array>

struct Shape {
    virtual ~Shape() = default;
    virtual int area(int scale) const = 0;
};

struct Square : Shape {
    int area(int scale) const override { return scale * scale; }
};

struct Counted {
    explicit Counted(int& counter) : m_counter(counter) { ++m_counter; }
    ~Counted() { m_counter += 10; }
    int& m_counter;
};

template <typename Work>
int repeat(int times, Work work) {
    if (times == 0) {
        return 0;
    }
    const int rest = repeat(times - 1, work);
    return rest + work(times);
}

static const Square square;
static const std::array<int, 2> sides{2, 3};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int sum = 0; /* FIRST */
    for (int turn = 0; turn < 50; ++turn) {
        const Counted counted(sum);
        const Shape* shape = &square;
        sum += shape->area(sides[turn % 2]);
        sum += repeat(2, [turn](int factor) {
            int product = factor * turn;
            MPI_Allreduce(MPI_IN_PLACE, &product, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
            return product;
        });
    }
    return MPI_Finalize();
}
