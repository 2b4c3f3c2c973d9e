#include "replay/analyses/comparison/differences/path_comparison.h"

#include "gdbmi/base/diagnostics/debug_log.h"

#include <QFileInfo>
#include <QtEndian>

#include <algorithm>

namespace stopline::parting {

using namespace Qt::StringLiterals;

namespace {

using Kind = PathOutcome::Kind;

/// The decisions of a path, with numbers that are equal in both runs.
class Decisions {
  public:
    using Key = std::tuple<std::string, int, int>;

    Decisions(Run run, const seek::Path& path, SourceVersions& sources, std::map<Key, int>& numbers)
        : m_path(path), m_sequence(sequenceOf(path)) {
        if (m_sequence.size() != path.length || path.position > path.length) {
            throw compare::CompareError("a seeker's answer cannot be read");
        }
        for (const seek::Decision& one : path.decisions) {
            const Statement statement = sources.at(run, one.branch.file, one.branch.line);
            const seek::LineRange& lines =
                statement.state == Statement::State::Alone ? statement.own() : statement.lines.bad;
            m_numbers.push_back(
                numbers.try_emplace({lines.file, lines.first, one.way}, numbers.size()).first->second);
            if (one.branch.line != 0) {
                m_all.push_back(m_numbers.back());
            }
        }
        std::ranges::sort(m_all);
    }

    [[nodiscard]] int numberAt(std::uint64_t index) const { return m_numbers.at(m_sequence[index]); }
    [[nodiscard]] const seek::Decision& at(std::uint64_t index) const {
        return m_path.decisions.at(m_sequence[index]);
    }
    /// Of all branches in the code, ascending.
    [[nodiscard]] const std::vector<int>& all() const { return m_all; }

  private:
    const seek::Path& m_path;
    std::vector<quint16> m_sequence;
    std::vector<int> m_numbers;
    std::vector<int> m_all;
};

template <typename Request>
std::optional<seek::Mark> momentAsked(RunPair& runs, Run run, const Request& request,
                                      const seek::Mark& mark) {
    const seek::Spot spot = runs.get(run, request, mark);
    return spot.pc != 0 ? std::optional(spot.moment) : std::nullopt;
}

} // namespace

std::vector<quint16> sequenceOf(const seek::Path& path) {
    const auto size = qToBigEndian(quint32(path.length * sizeof(quint16)));
    const QByteArray bytes = path.length == 0
                                 ? QByteArray()
                                 : qUncompress(QByteArray(reinterpret_cast<const char*>(&size), sizeof size) +
                                               QByteArray::fromStdString(path.sequence));
    std::vector<quint16> sequence(std::size_t(bytes.size()) / sizeof(quint16));
    std::copy_n(bytes.constData(), sequence.size() * sizeof(quint16),
                reinterpret_cast<char*>(sequence.data()));
    return sequence;
}

PathOutcome comparePaths(RunPair& runs, Run run, const seek::ExecutedPlace& place,
                         const seek::ExecutedPlace* partner) {
    using Request = seek::PathRequest;
    const Run other = otherThan(run);
    SourceVersions& sources = runs.sources();
    PathOutcome outcome{Kind::Unclear, run, place.stack};
    Both<Request> requests;
    requests.bad =
        requests.good = {.stretch = place.stretch, .instruction = place.instruction, .hasMark = true};
    std::vector<Statement> statements;
    for (const seek::SourceFrame& frame : place.stack) {
        const Statement& statement = statements.emplace_back(sources.at(run, frame.file, frame.line));
        if (statement.state == Statement::State::Alone) {
            return {Kind::Missing, run, place.stack, statements.size() - 1};
        }
        requests.bad.lines.push_back(statement.lines.bad);
        requests.good.lines.push_back(statement.lines.good);
    }
    const auto event = runs.eventLike(run, place.stretch.event);
    if (!event || statements.empty()) {
        return outcome;
    }
    requests[other].stretch.event = *event;
    const bool hasPartner = partner != nullptr && partner->stretch == requests[other].stretch;
    requests[other].hasMark = hasPartner;
    Both<seek::Mark> marks;
    marks[run] = place.moment;
    marks[other] = hasPartner ? partner->moment : seek::Mark();
    Both<seek::Path> paths;
    const seek::Path& own = paths[run];
    const seek::Path& theirs = paths[other];
    const auto fetch = [&](Run which) { paths[which] = runs.get(which, requests[which], marks[which]); };
    if (place.hasMoment) {
        fetch(run);
        requests[other].index = own.position;
        fetch(other);
    } else { // the runs have parted by the time that this one has clearly outlasted the other
        constexpr std::uint64_t kSpareRecords = 4096;
        fetch(other);
        requests[run].hasMark = false;
        requests[run].mostRecords = 2 * theirs.records + kSpareRecords;
        fetch(run);
        paths[run].position = own.length;
    }
    STOPLINE_LOG("paths to line ", place.stack.back().line, " of run ", run, ": ", statements.size(),
                 " levels, ", own.levelsWithCode, " and ", theirs.levelsWithCode, " with code, marks at ",
                 own.position, " and ", theirs.position, " of ", theirs.length, " decisions");
    if (own.levelsWithCode < statements.size()) {
        return outcome;
    }
    if (theirs.levelsWithCode < statements.size()) {
        outcome.level = theirs.levelsWithCode;
        // An edited statement can also have lost a call to the optimiser.
        const Statement& statement = statements[outcome.level];
        outcome.kind =
            statement.isChanged() && statement.text[other].startsWith(u';') ? Kind::Missing : Kind::Unclear;
        return outcome;
    }
    if (!sources.correspond(paths.bad.start, paths.good.start)) {
        return outcome;
    }
    for (const Run which : kRuns) {
        for (const seek::Decision& one : paths[which].decisions) {
            if (one.branch.function == place.stack.back().function) {
                outcome.branches[which].push_back(one.branch);
            }
        }
    }
    std::map<Decisions::Key, int> numbers;
    const Decisions bad(Run::Bad, paths.bad, sources, numbers);
    const Decisions good(Run::Good, paths.good, sources, numbers);
    outcome.sameCode = bad.all() == good.all();
    const std::uint64_t shared = std::min(own.position, theirs.length);
    std::uint64_t index = 0;
    while (index < shared && bad.numberAt(index) == good.numberAt(index)) {
        ++index;
    }
    STOPLINE_LOG("the paths share ", index, " decisions; the code is ",
                 outcome.sameCode ? "equal" : "different");
    const auto momentOf = [&runs, requests, marks, index, ordinal = own.ordinal](Run which, auto request) {
        request.path = requests[which];
        request.path.index = index;
        request.path.ordinal = ordinal;
        return momentAsked(runs, which, request, marks[which]);
    };
    if (index < shared) {
        outcome.decisions = {bad.at(index), good.at(index)};
        outcome.kind =
            sources.correspond(bad.at(index).branch, good.at(index).branch) ? Kind::Parted : Kind::Unclear;
        outcome.moments = [momentOf] {
            const auto inBad = momentOf(Run::Bad, seek::BranchRequest());
            const auto inGood = momentOf(Run::Good, seek::BranchRequest());
            return inBad && inGood ? std::optional(Both<seek::Mark>{*inBad, *inGood}) : std::nullopt;
        };
    } else if (index == own.position && !place.hasMoment) {
        outcome.kind = Kind::Aligned;
    } else if (index == own.position) {
        // An edited statement can have more instructions of the same name.
        const bool areCountedAlike = hasPartner && partner->instruction == place.instruction &&
                                     outcome.sameCode && !statements.back().isChanged();
        const bool isPartner = hasPartner && theirs.position == index &&
                               (run == Run::Bad ? sources.correspond(place.stack, partner->stack)
                                                : sources.correspond(partner->stack, place.stack)) &&
                               (theirs.ordinal == own.ordinal || !areCountedAlike);
        outcome.kind = isPartner ? Kind::Aligned : Kind::Counterpart;
        outcome.followsPartner =
            !hasPartner || std::pair(theirs.position, theirs.ordinal) <= std::pair(index, own.ordinal);
        outcome.moments = [momentOf, other, marks]() mutable {
            const auto found = momentOf(other, seek::CounterpartRequest());
            marks[other] = found.value_or(seek::Mark());
            return found ? std::optional(marks) : std::nullopt;
        };
    }
    return outcome;
}

std::vector<TakenBranch> branchesBefore(RunPair& runs, Run run, const seek::ExecutedPlace& place) {
    constexpr std::size_t kMostBranches = 32;
    seek::PathRequest request{.stretch = place.stretch, .instruction = place.instruction, .hasMark = true};
    for (const seek::SourceFrame& frame : place.stack) {
        request.lines.push_back(runs.sources().at(run, frame.file, frame.line).own());
    }
    const auto path = runs.get(run, request, place.moment);
    std::map<Decisions::Key, int> numbers;
    const Decisions decisions(run, path, runs.sources(), numbers);
    std::vector<TakenBranch> branches;
    for (request.index = path.position; request.index-- > 0 && branches.size() < kMostBranches;) {
        branches.push_back({decisions.at(request.index), [&runs, run, request, mark = place.moment] {
                                return momentAsked(runs, run, seek::BranchRequest{.path = request}, mark);
                            }});
    }
    return branches;
}

replay::OriginChoice choiceOfInstruction(RankId rank, const Both<seek::Mark>& moments, const QString& name,
                                         const Both<QString>& outcomes) {
    const auto queryOf = [&](Run run) {
        seek::OriginRequest query{seek::OriginRequest::Kind::Instruction, moments[run]};
        query.outcome = outcomes[run].toStdString();
        query.compares = true;
        return query;
    };
    replay::OriginChoice choice{rank, replay::Scalar{name, u"text"_s, {0, outcomes.bad.toStdString()}},
                                queryOf(Run::Bad)};
    choice.good = {0, outcomes.good, queryOf(Run::Good)};
    return choice;
}

replay::OriginChoice choiceOfBranch(RankId rank, const Both<seek::Mark>& moments,
                                    const Both<seek::Decision>& decisions) {
    const auto wayOf = [](const seek::Decision& one) { return u"to line %1"_s.arg(one.nextLine); };
    return choiceOfInstruction(rank, moments, u"the branch at "_s + placeText(decisions.bad.branch),
                               {wayOf(decisions.bad), wayOf(decisions.good)});
}

QString placeText(const seek::SourceFrame& frame) {
    return u"%1:%2"_s.arg(QFileInfo(QString::fromStdString(frame.file)).fileName()).arg(frame.line);
}

} // namespace stopline::parting
