#include <memory>
#include <vector>

extern "C" void ask(const void* block, const void* address);

struct Material {
    double viscosity, conductivity;
};

struct Grid {
    int count;
    double* cells;
    std::vector<int> faces;
    std::unique_ptr<Material> material;
    float** rows;
};

Grid* g_coarse;

__attribute__((noinline)) void fill(Grid* grid) {
    grid->cells = new double[10];
    grid->faces.resize(6);
    grid->material = std::make_unique<Material>();
    grid->rows = new float*[3];
    for (int i = 0; i < 3; ++i) {
        grid->rows[i] = new float[4];
    }
}

__attribute__((noinline)) void inspect(Grid* grid) {
    ask(grid, &grid->count);
    ask(grid->cells, grid->cells + 10);
    ask(grid->cells, grid->cells - 1);
    ask(grid->faces.data(), grid->faces.data() + 6);
    ask(grid->material.get(), &grid->material->conductivity);
    ask(grid->rows[2], grid->rows[2] + 1);
    ask(g_coarse->cells, g_coarse->cells + 3);
    ask(nullptr, static_cast<const void*>(&g_coarse));
    grid->count = 1;
}

int main() {
    struct {
        double sum;
        int count;
    } state{};
    Grid* fine = new Grid;
    g_coarse = new Grid;
    fill(fine);
    fill(g_coarse);
    inspect(fine);
    ask(nullptr, &state.count);
    return 0;
}
