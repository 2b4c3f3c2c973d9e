// Matrix classes that users write, and those of the standard library.
#include "probe.h"

#include <cassert>
#include <map>
#include <mdspan>
#include <memory>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <unordered_map>
#include <vector>

struct Guarded {
    double* values;
    int stride;
    double& operator()(int i, int j) {
        if (i < 0 || j < 0) {
            MPI_Abort(MPI_COMM_WORLD, 1);
        }
        return values[j * stride + i];
    }
};

struct View {
    double* data;
    long stride;
    template <class I, class J>
    std::enable_if_t<std::is_integral_v<I>, double&> operator()(const I& i, const J& j) const {
        const long offset = j * stride + i;
        return data[offset];
    }
};

template <typename T, int Columns>
class Rows {
  public:
    using Index = std::size_t;
    T* operator[](Index row) { return m_cells.get() + row * Columns; }
    const T* operator[](Index row) const { return &m_cells[row * static_cast<Index>(Columns)]; }

  private:
    std::unique_ptr<T[]> m_cells = std::make_unique<T[]>(std::size_t{kRows} * Columns);
};

class Storage {
  protected:
    [[nodiscard]] int flat(int i, int j) const {
        assert(i < m_rows);
        if (j >= m_columns) {
            throw std::out_of_range("column");
        }
        return i * m_columns + j;
    }
    int m_rows = kRows;
    int m_columns = kColumns;
    std::vector<double> m_cells = std::vector<double>(std::size_t{kRows} * kColumns);
};

struct Grid : Storage {
    auto& operator[](int i, int j) { return m_cells[flat(i, j)]; }
    double wrapped(int i, int j) { return (*this)[i < 0 ? i + m_rows : i, j] * 2.0F; }
};

struct Counting {
    double cell = 7;
    int calls = 0;
    double& operator()(int /*i*/, int /*j*/) {
        ++calls;
        return cell;
    }
};

using Sizes = std::dextents<int, 2>;
struct All {
    Guarded a{new double[12], kRows};
    View v{new double[12], kRows};
    Rows<double, kColumns> rows;
    Grid grid;
    std::mdspan<double, Sizes> right{new double[12], kRows, kColumns};
    std::mdspan<double, std::extents<long, kRows, std::dynamic_extent>, std::layout_left> left{new double[12],
                                                                                               kColumns};
    std::mdspan<double, Sizes, std::layout_stride> strided{new double[40],
                                                           {Sizes(kRows, kColumns), std::array{2, 7}}};
    std::map<int, double> numbered;
    std::unordered_map<std::string, double> named;
    Counting counting;
};

[[gnu::noinline]] void look(All& all, int i, int j) {
    KEEP(all);
    MPI_Barrier(MPI_COMM_SELF); // LOOK
    MPI_Barrier(MPI_COMM_SELF); // STOP
    TELL(all.a(i, j));
    TELL(all.v(i, j));
    TELL(all.rows[i][j]);
    TELL((all.grid[i, j]));
    TELL((all.right[i, j]));
    TELL((all.left[i, j]));
    TELL((all.strided[i, j]));
    TELL(all.numbered[12]);
    TELL(all.named["12"]);
    TELL(all.grid.wrapped(-2, j));
    TELL(all.counting(i, j));
}

/// The optimiser keeps the members of this view in registers.
[[gnu::noinline]] void lookAtCopy(View copy, int i, int j) {
    MPI_Barrier(MPI_COMM_SELF); // COPY
    TELL(copy(i, j));
}

[[gnu::noinline]] void loseView(All& all) {
    const std::mdspan<double, Sizes> view(*static_cast<double* volatile*>(&all.v.data), kRows, kColumns);
    MPI_Barrier(MPI_COMM_SELF);
    MPI_Barrier(MPI_COMM_SELF); // LOST
    TELL(view.extent(1));
}

[[gnu::noinline]] void fill(All& all, int i, int j, double x) {
    const int key = 10 * i + j;
    double* const cells[] = {&all.a(i, j),       &all.v(i, j),       &all.rows[i][j],
                             &all.grid[i, j],    &all.right[i, j],   &all.left[i, j],
                             &all.strided[i, j], &all.numbered[key], &all.named[std::to_string(key)]};
    for (double* cell : cells) {
        *static_cast<volatile double*>(cell) = x; // FILL
    }
}

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape): the subscripts are valid
    MPI_Init(&argc, &argv);
    static All all;
    run([](int i, int j, double x) { fill(all, i, j, x); },
        [argc] {
            loseView(all);
            lookAtCopy(all.v, argc, argc + 1);
            look(all, argc, argc + 1);
        });
    return MPI_Finalize();
}
