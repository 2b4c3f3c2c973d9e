#pragma once

#include <vector>

struct Table {
    int width;
    std::vector<double> cells;

    double& at(int row, int column) { return cells[row * width + column]; }
};
