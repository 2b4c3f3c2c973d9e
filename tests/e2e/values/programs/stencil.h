// A grid whose accessor calls a checked index function, and a table whose accessor inserts missing keys.
#pragma once

#include <cassert>
#include <map>
#include <vector>

class Cells {
  public:
    Cells(int rows, int columns) : m_rows(rows), m_columns(columns), m_values(std::size_t(rows) * columns) {}
    double& operator()(int i, int j) { return m_values[position(i, j)]; }
    const double& operator()(int i, int j) const { return m_values[position(i, j)]; }
    [[nodiscard]] const double* data(int i = 0, int j = 0) const { return m_values.data() + position(i, j); }

  private:
    [[nodiscard]] int position(int i, int j) const {
        assert(i >= 0 && i < m_rows);
        assert(j >= 0 && j < m_columns);
        return (i * m_columns) + j;
    }

    int m_rows;
    int m_columns;
    std::vector<double> m_values;
};

struct Plate {
    int size;
    Cells cells{size, size};
    double& operator()(int i, int j) { return cells(i, j); }
    const double& operator()(int i, int j) const { return cells(i, j); }
};

struct Table {
    std::map<int, double> entries;
    double& operator()(int key) { return entries[key]; }
};
