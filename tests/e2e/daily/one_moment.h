// Checks that the visible values of each variable agree, or name their moment.
#pragma once

#include "app/panels/frames/variables_model.h"
#include "app/source/run_overlay.h"

#include <map>

namespace stopline::app {

/// A value in the source that passes for the one at the stop.
struct UndatedValue {
    int line = 0;
    QString text;
};

/// An assignment is dated by a later one, by the iteration beside it, or by a note on its present value.
inline std::multimap<QString, UndatedValue> undatedValues(const RunOverlay& overlay, int current) {
    using Kind = RunOverlay::Piece::Kind;
    std::map<QString, UndatedValue> assigned;
    std::multimap<QString, UndatedValue> all;
    for (int line = 1; line <= current; ++line) {
        bool isDated = !overlay.momentOf(line).isEmpty();
        for (const RunOverlay::Piece& piece : overlay.piecesOf(line)) {
            const UndatedValue shown{line, piece.text.section(u' ', -1)};
            if (piece.kind == Kind::Iteration) {
                isDated = isDated || line != current;
            } else if (piece.kind == Kind::Operand) {
                all.emplace(piece.value.name, shown);
            } else if (piece.kind == Kind::Value && isDated) {
                assigned.erase(piece.value.name);
            } else if (piece.kind == Kind::Value || piece.kind == Kind::Now) {
                assigned[piece.value.name] = shown;
            }
        }
    }
    all.insert(assigned.begin(), assigned.end());
    return all;
}

/// Empty if the panel has no such row.
inline QString valueInPanel(const VariablesModel& rows, const QString& name) {
    const QModelIndexList found = rows.match(rows.index(0, 0), Qt::DisplayRole, name, 1, Qt::MatchExactly);
    return found.value(0).siblingAtColumn(1).data().toString();
}

} // namespace stopline::app
