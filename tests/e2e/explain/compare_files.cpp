// compare_files same|other GOOD BAD...: prints the result of `explain` for each pair of files, with that
// layout.
#include "replay/analyses/explain/results/file_comparison.h"

#include <QCoreApplication>

#include <algorithm>
#include <cstdio>

using namespace stopline;
using namespace stopline::explain;

int main(int argc, char** argv) {
    const QCoreApplication application(argc, argv);
    const QStringList arguments = QCoreApplication::arguments();
    const bool isSame = arguments.value(1) == u"same";
    const compare::Tolerance tolerance{1e-9};
    const FileRules rules{{isSame ? OutputRules::Pairing::InOrder : OutputRules::Pairing::FromStart,
                           std::bind_front(&compare::Tolerance::isExceeded, tolerance)},
                          tolerance,
                          QDeadlineTimer(600'000)};
    for (qsizetype i = 2; i + 1 < arguments.size(); i += 2) {
        GoodFile good;
        good.versions.push_back({QStringList(arguments[i])});
        const OutputComparison found = compareFile(arguments[i + 1], good, rules);
        if (isSame ? !found.differences.isEmpty()
                   : std::ranges::any_of(found.differences, &OutputDifference::isReal)) {
            std::puts("differs");
        } else {
            std::puts(found.differences.isEmpty() && found.gap.isEmpty() && found.doubt.isEmpty()
                          ? "agrees"
                          : "undecided");
        }
    }
}
