// A user's shared library.
#include <vector>

extern "C" int solve() {
    const std::vector<int> cells{3, 4, 5};
    return cells.back();
}
