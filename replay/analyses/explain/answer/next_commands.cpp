#include "replay/analyses/explain/answer/next_commands.h"

#include "replay/model/describe/words.h"

#include <algorithm>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

QString commandFor(Symptom kind) {
    switch (kind) {
    case Symptom::Difference:
        return u"diff"_s;
    case Symptom::Nan:
        return u"first-nan"_s;
    case Symptom::Misuse:
        return u"findings"_s;
    case Symptom::Failure:
    case Symptom::Deadlock:
    case Symptom::Unfinished:
        return u"stacks"_s;
    default:
        return {};
    }
}

} // namespace

QStringList nextCommands(const Explanation& explanation) {
    QStringList commands;
    const QVector<Step> steps = explanation.steps();
    const auto first = std::ranges::find_if(
        steps, [](const Step& one) { return one.isReachable() && one.location.known(); });
    if (first != steps.end()) {
        commands << u"goto-step %1"_s.arg(first - steps.begin() + 1) << u"origin EXPRESSION"_s
                 << u"values EXPRESSION at "_s + lineText(first->location);
    } else {
        commands << commandFor(explanation.kind);
    }
    for (const auto& [kind, text] : explanation.otherSymptoms) {
        commands << commandFor(kind);
    }
    commands.removeAll(QString());
    commands.removeDuplicates();
    return commands;
}

} // namespace stopline::explain
