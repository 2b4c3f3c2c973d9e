#pragma once

#include "team.h"

#include <cmath>
#include <numeric>
#include <stdexcept>

namespace model {

/// The settings of one step.
struct Controls {
    long material;
    int mostSweeps, order, root;
    bool reports;
    double shrink, supply, rate;
};

class Rod {
  public:
    Rod(const Team& team, int cells) : m_team(team), m_cells(cells), m_field(cells + 2) {
        for (int i = 1; i <= cells; ++i) {
            m_field[i] = 2 + std::sin(0.1 * (team.rank() * cells + i));
        }
    }

    void advance(const Field& table, const Controls& controls) {
        if (controls.order != 2) {
            throw std::invalid_argument("unknown order");
        }
        m_team.exchangeGhosts(m_field);
        const double dt = stableStep(controls);
        const double source = table[controls.material] * std::sqrt(controls.supply);
        Field rhs = m_field;
        for (double& cell : rhs) {
            cell += dt * source;
        }
        solve(rhs, dt * controls.rate, controls.mostSweeps);
    }

    double energy() const {
        return m_team.sum(
            std::inner_product(m_field.begin() + 1, m_field.end() - 1, m_field.begin() + 1, 0.0));
    }

  private:
    double stableStep(const Controls& controls) const {
        double dt = 1;
        while (dt > 0.1) {
            dt *= controls.shrink;
        }
        m_team.broadcast(&dt, 1, controls.root);
        return dt;
    }

    void solve(const Field& rhs, double weight, int mostSweeps) {
        Field next(m_field.size());
        double residual = 1;
        for (int sweep = 0; residual > 1e-5; ++sweep) {
            REQUIRE(sweep < mostSweeps, "the solver does not converge");
            double change = 0;
#pragma omp parallel for reduction(+ : change)
            for (int i = 1; i <= m_cells; ++i) {
                next[i] = (rhs[i] + weight * (m_field[i - 1] + m_field[i + 1])) / (1 + 2 * weight);
                change += (next[i] - m_field[i]) * (next[i] - m_field[i]);
            }
            m_field.swap(next);
            m_team.exchangeGhosts(m_field);
            residual = m_team.sum(change);
        }
    }

    const Team& m_team;
    int m_cells;
    Field m_field;
};

} // namespace model
