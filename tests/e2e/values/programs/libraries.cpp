// The matrix classes of Eigen, Kokkos and Teuchos.
#include "probe.h"

#include <Eigen/Core>
#include <Kokkos_Core.hpp>
#include <Teuchos_SerialDenseVector.hpp>

using Strides = Eigen::Stride<Eigen::Dynamic, Eigen::Dynamic>;
using Sheet = Eigen::Matrix<double, Eigen::Dynamic, Eigen::Dynamic, Eigen::RowMajor>;

struct All {
    Eigen::MatrixXd dynamic{kRows, kColumns};
    Eigen::Matrix<double, kRows, kColumns, Eigen::RowMajor> fixed;
    Eigen::Map<Eigen::ArrayXXd, 0, Strides> mapped{new double[40], kRows, kColumns, Strides(7, 2)};
    Sheet sheet{6, 7};
    Eigen::Block<Sheet> block = sheet.block(1, 2, kRows, kColumns);
    Eigen::MatrixXd wide{5, 9};
    Eigen::Ref<Eigen::MatrixXd> ref = wide.block(2, 1, kRows, kColumns);
    Eigen::VectorXd vector{kRows * kColumns};
    Eigen::MatrixXd derived{kRows, kColumns};
    Eigen::MatrixBase<Eigen::MatrixXd>& base = derived;
    Kokkos::View<double**> right{"right", kRows, kColumns};
    Kokkos::View<double* [kColumns], Kokkos::LayoutLeft> left { "left", kRows };
    Kokkos::View<double***> cube{"cube", 5, 6, 2};
    Kokkos::View<double**, Kokkos::LayoutStride> strided =
        Kokkos::subview(cube, std::pair(1, 4), std::pair(2, 6), 1);
    Kokkos::View<double**> plane{"plane", 5, 6};
    Kokkos::View<double**> padded = Kokkos::subview(plane, std::pair(1, 4), std::pair(2, 6));
    Teuchos::SerialDenseMatrix<int, double> dense{Teuchos::View, new double[20], 5, kRows, kColumns};
    Teuchos::SerialDenseVector<int, double> column{kRows * kColumns};
};

[[gnu::noinline]] void look(All& all, int i, int j) {
    KEEP(all);
    MPI_Barrier(MPI_COMM_SELF); // LOOK
    MPI_Barrier(MPI_COMM_SELF); // STOP
    TELL(all.dynamic(i, j));
    TELL(all.fixed(i, j));
    TELL(all.mapped(i, j));
    TELL(all.block(i, j));
    TELL(all.ref(i, j));
    TELL(all.base(i, j));
    TELL(all.vector[4 * i + j]);
    TELL(all.right(i, j));
    TELL(all.left(i, j));
    TELL(all.strided(i, j));
    TELL(all.padded(i, j));
    TELL(all.dense(i, j));
    TELL(all.column(4 * i + j));
    TELL(all.dense[j][i]);
    TELL(all.dynamic.cols() * all.left.extent(0));
    TELL(all.vector.y());
    TELL(all.dynamic(3 * j + i));
    TELL(all.fixed(4 * i + j));
    TELL(all.dynamic.sum());
    TELL(all.block.maxCoeff());
    TELL(all.vector.norm());
}

[[gnu::noinline]] void fill(All& all, int i, int j, double x) {
    double* const cells[] = {&all.dynamic(i, j), &all.fixed(i, j), &all.mapped(i, j),
                             &all.block(i, j),   &all.ref(i, j),   &all.vector[4 * i + j],
                             &all.right(i, j),   &all.left(i, j),  &all.strided(i, j),
                             &all.padded(i, j),  &all.dense(i, j), &all.column(4 * i + j),
                             &all.base(i, j)};
    for (double* cell : cells) {
        *static_cast<volatile double*>(cell) = x; // FILL
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Kokkos::initialize();
    {
        All all;
        run([&all](int i, int j, double x) { fill(all, i, j, x); },
            [&all, argc] { look(all, argc, argc + 1); });
    }
    Kokkos::finalize();
    return MPI_Finalize();
}
