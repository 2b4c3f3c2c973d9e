#include "replay/analyses/comparison/differences/suspects.h"

#include "gdbmi/source/source_file.h"

#include <QRegularExpression>

#include <algorithm>

namespace stopline::parting {

using namespace Qt::StringLiterals;
using replay::FaultVerdict;

FaultVerdict verdictOn(const Statement& statement, const std::string& function, const QString& reason,
                       bool certain) {
    static const QRegularExpression kParallelRegion(uR"((::__\w+_MOD_\w+)?\._omp_fn\.\d+$)"_s);
    QString name = QString::fromStdString(function).remove(kParallelRegion);
    if (name.endsWith(u'_') && !name.endsWith(u"__") && source::isFortranFile(statement.own().file)) {
        name.chop(1); // the linker's name of an external procedure
    }
    const auto sourceOf = [&](Run run) {
        const seek::LineRange& lines = statement.lines[run];
        return FaultVerdict::Source{{QString::fromStdString(lines.file), lines.first, name, {}},
                                    statement.text[run]};
    };
    return {name, reason, sourceOf(Run::Bad), sourceOf(Run::Good), certain};
}

void Suspects::pass(Run run, const seek::SourceStack& statements, const seek::SourceStack& callers) {
    const auto withRun = [run](const seek::SourceFrame& frame) { return Passed(run, frame); };
    std::ranges::transform(statements, std::back_inserter(m_links.front().statements), withRun);
    std::transform(callers.rbegin(), callers.rend(), std::back_inserter(m_links.front().callers), withRun);
}

const std::vector<std::pair<Statement, std::string>>& Suspects::changes() {
    constexpr std::size_t kMostChanges = 500;
    if (m_changes) {
        return *m_changes;
    }
    std::vector<Statement> all = m_runs.sources().changes();
    all.resize(std::min(all.size(), kMostChanges));
    std::vector<std::pair<Statement, std::string>> named;
    for (const Run run : kRuns) {
        // An edited statement may have lost its code, so the good program names it.
        std::vector<Statement> own;
        seek::OwnersRequest request;
        for (const Statement& one : all) {
            if ((one.state == Statement::State::Edited ? Run::Good : one.run) == run) {
                own.push_back(one);
                request.lines.push_back(one.lines[run]);
            }
        }
        const auto owners = own.empty() ? seek::SourceStack() : m_runs.get(run, request);
        for (std::size_t i = 0; i < own.size(); ++i) {
            named.emplace_back(own[i], owners.at(i).function);
        }
    }
    return m_changes.emplace(std::move(named));
}

std::optional<FaultVerdict> Suspects::changedAmong(const std::vector<Passed>& passed) {
    for (const auto& [run, frame] : passed) {
        if (const Statement statement = m_runs.sources().at(run, frame.file, frame.line);
            statement.isChanged()) {
            return verdictOn(statement, frame.function, u"the chain has passed this changed statement"_s,
                             false);
        }
    }
    return std::nullopt;
}

std::optional<FaultVerdict> Suspects::inFunctionsOf(const std::vector<Passed>& passed) {
    for (const auto& [run, frame] : passed) {
        const std::pair<Statement, std::string>* best = nullptr;
        // One before the statement is the more likely cause.
        const auto distance = [line = frame.line](const Statement& one) {
            return std::pair(one.own().first > line, std::abs(one.own().first - line));
        };
        for (const auto& change : changes()) {
            if (change.second == frame.function &&
                (best == nullptr || distance(change.first) < distance(best->first))) {
                best = &change;
            }
        }
        if (best != nullptr) {
            return verdictOn(
                best->first, best->second,
                u"this is the nearest changed statement in a function that the chain has passed"_s, false);
        }
    }
    return std::nullopt;
}

std::optional<FaultVerdict> Suspects::nearest(bool anywhere) {
    std::optional<FaultVerdict> found;
    const auto last = anywhere ? m_links.end() : std::next(m_links.begin());
    for (auto link = m_links.begin(); link != last && !found; ++link) {
        found = changedAmong(link->statements);
        found = found ? found : inFunctionsOf(link->statements);
        found = found ? found : changedAmong(link->callers);
    }
    for (auto link = m_links.begin(); link != last && !found && anywhere; ++link) {
        found = inFunctionsOf(link->callers);
    }
    if (!found && anywhere && changes().size() == 1) {
        return verdictOn(changes().front().first, changes().front().second,
                         u"no other statement has changed"_s, false);
    }
    return found;
}

} // namespace stopline::parting
