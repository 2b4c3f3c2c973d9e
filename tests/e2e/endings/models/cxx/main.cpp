#include "rod.h"
#include "team.h"

#include <chrono>
#include <fstream>
#include <iostream>
#include <string>
#include <thread>

using namespace model;

static Controls controlsWith(const std::string& fault, const Team& team) {
    Controls controls{};
    controls.material = fault == "crash" ? 1L << 40 : 1;    // FAULT
    controls.mostSweeps = fault == "abort" ? 1 : 50;        // FAULT
    controls.order = fault == "exception" ? 3 : 2;          // FAULT
    controls.root = fault == "mpi_error" ? team.size() : 0; // FAULT
    controls.reports = fault != "deadlock";                 // FAULT
    controls.shrink = fault == "loop" ? 1 : 0.5;            // FAULT
    controls.supply = fault == "nan" ? -4 : 4;              // FAULT
    controls.rate = fault == "wrong" ? 0.5 : 0.25;          // FAULT
    return controls;
}

static Field loadTables(const Team& team, int count) {
    constexpr int kSize = 8192;
    Field table(kSize);
    for (int number = count; number > 0; --number) {
        for (int i = 0; i < kSize; ++i) {
            table[i] = 1.0 / (number + i);
        }
        team.broadcast(table.data(), kSize, number % team.size());
    }
    return table;
}

static void simulate(const Team& team, const std::string& fault) {
    int cells = 0, steps = 0, pauseMs = 0, tables = 0;
    REQUIRE(std::ifstream("model.in") >> cells >> steps >> pauseMs >> tables, "bad input");
    const Field table = loadTables(team, tables);
    Rod rod(team, cells);
    std::ofstream log;
    if (team.rank() == 0) {
        log.open("model.log");
    }
    double energy = 0, seconds = 0;
    for (int step = 0; step < steps; ++step) {
        const double mean = seconds / step; // HARMLESS: the first one is a NaN, and unused
        const auto start = std::chrono::steady_clock::now();
        const Controls controls =
            controlsWith(step == 3 && team.rank() == team.size() - 1 ? fault : "", team);
        rod.advance(table, controls);
        if (controls.reports) {
            energy = rod.energy();
        }
        seconds += std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
        if (team.rank() == 0) {
            std::cout << "step " << step << " energy = " << std::fixed << energy << '\n' << std::flush;
            log << "step " << step << ", mean time " << (step > 0 ? mean : seconds) << " s\n" << std::flush;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(pauseMs));
    }
    if (team.rank() == 0) {
        std::ofstream("model.out") << std::fixed << energy << '\n';
    }
}

int main(int argc, char** argv) {
    const Team team(argc, argv);
    try {
        simulate(team, argc > 1 ? argv[1] : "");
    } catch (const std::exception& error) {
        Team::fatal(error.what(), __FILE__, __LINE__);
    }
}
