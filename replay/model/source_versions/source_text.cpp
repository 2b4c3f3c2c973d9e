#include "replay/model/source_versions/source_text.h"

#include "gdbmi/source/source_file.h"

#include <algorithm>

namespace stopline::parting {

SourceText::SourceText(const QString& name, const QString& text) {
    const std::string bytes = text.toStdString();
    const source::SourceFile file(bytes, source::formOf(name.toStdString(), bytes));
    for (const source::Statement& one : file.statementsByLine()) {
        m_statements.push_back({one.firstLine(), one.lastLine(), QString::fromStdString(one.key()),
                                QString::fromStdString(one.text())});
    }
}

std::optional<std::size_t> SourceText::statementAt(int line) const {
    const auto found = std::ranges::lower_bound(m_statements, line, {}, &Statement::last);
    return found != m_statements.end() && found->first <= line
               ? std::optional(std::size_t(found - m_statements.begin()))
               : std::nullopt;
}

/// Myers' algorithm. `reach[d]` has the furthest position in `own` on each diagonal after d differences.
std::vector<std::optional<std::size_t>> equalStatements(const SourceText& own, const SourceText& other) {
    constexpr int kMostDifferences = 3000;
    const auto& ours = own.statements();
    const auto& theirs = other.statements();
    const int n = int(ours.size());
    const int m = int(theirs.size());
    std::vector<std::vector<int>> reach;
    const auto at = [&reach](int d, int k) { return reach[std::size_t(d)][std::size_t(k + d) / 2]; };
    const auto inserts = [&at](int d, int k) {
        return k == -d || (k != d && at(d - 1, k - 1) < at(d - 1, k + 1));
    };
    const auto start = [&](int d, int k) {
        if (d == 0) {
            return 0;
        }
        return inserts(d, k) ? at(d - 1, k + 1) : at(d - 1, k - 1) + 1;
    };
    std::vector<std::optional<std::size_t>> pairs(ours.size());
    for (int d = 0; d <= kMostDifferences; ++d) {
        reach.emplace_back();
        for (int k = -d; k <= d; k += 2) {
            int x = start(d, k);
            while (x < n && x - k < m && ours[std::size_t(x)].code == theirs[std::size_t(x - k)].code) {
                ++x;
            }
            reach.back().push_back(x);
            if (x < n || x - k < m) {
                continue;
            }
            for (; d >= 0; --d) {
                for (x = start(d, k); x < at(d, k); ++x) {
                    pairs[std::size_t(x)] = std::size_t(x - k);
                }
                k += d > 0 && inserts(d, k) ? 1 : -1;
            }
            return pairs;
        }
    }
    return pairs;
}

} // namespace stopline::parting
