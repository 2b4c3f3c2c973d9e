#include "replay/analyses/comparison/differences/counterpart_comparison.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/analyses/comparison/differences/ghost_fill.h"
#include "replay/analyses/comparison/differences/ghost_source.h"
#include "replay/analyses/comparison/differences/path_comparison.h"
#include "replay/analyses/comparison/differences/suspects.h"
#include "replay/debugger/chains/good_operands.h"

#include <QRegularExpression>

#include <filesystem>

namespace stopline::parting {

using namespace Qt::StringLiterals;

namespace {

class CounterpartLinks {
  public:
    CounterpartLinks(RunPair& runs, const Both<replay::OriginChain>& chains,
                     const replay::OriginChain* reader)
        : m_runs(runs), m_chains(chains), m_reader(reader), m_result(chains.bad) {}

    replay::OriginChain compare(const std::function<bool(double, double)>& differs) {
        if (last(Run::Bad).kind == Kind::Received || last(Run::Good).kind == Kind::Received) {
            m_result.notes << u"contributions to a reduction are not compared between these runs"_s;
            return m_result;
        }
        m_result.compared = true;
        // Such a link has neither a statement nor operands.
        if (last(Run::Bad).kind == Kind::Unknown || last(Run::Good).kind == Kind::Unknown) {
            m_result.notes << u"the comparison ends here, because the writer is unknown in the %1 run"_s.arg(
                last(Run::Bad).kind == Kind::Unknown ? u"bad"_s : u"good"_s);
            return m_result;
        }
        m_runs.chooseRanks({m_chains.bad.links.last().rank, m_chains.good.links.last().rank});
        if (explainConditions()) {
            return m_result;
        }
        m_result.differing = m_result.copiedChoice();
        if (m_result.differing) {
            m_result.links.last().kind = Kind::Copied;
            m_result.choices[*m_result.differing].good = {.value = {}, .stays = true};
            return m_result;
        }
        const bool sameStatement = isOneStatement();
        if (sameStatement) {
            replay::pairByArray(m_result, m_chains.good, differs);
        }
        if (sameStatement && !m_result.differing) {
            m_result.choices = m_chains.bad.choices;
            replay::pairByArray(m_result, m_chains.good,
                                replay::explainsLastLink(m_chains.bad, m_chains.good));
        }
        const replay::OriginLink& theirs = m_chains.good.links.last();
        if (m_result.links.last().value == theirs.value) {
            addSummary(u"the good run has the same value here"_s);
            return m_result;
        }
        addSummary(u"the good run has %1 from %2 on rank %3"_s.arg(theirs.value, theirs.placeText(),
                                                                   QString::number(theirs.rank.value())));
        const replay::OriginLink* packed = goodValueHasTravelled() ? nullptr : packingOfValue();
        if (((!sameStatement || packed != nullptr) && blameFill()) ||
            (packingOfValue() != nullptr && blameStaleGhost())) {
            return m_result;
        }
        if (packed != nullptr) {
            blameMessage(*packed, sameStatement);
        } else if (!sameStatement) {
            blame(last(Run::Bad), u"the runs have stored this value from different statements"_s, false);
        } else if (!m_result.differing && !explainOtherStatements()) {
            blameStatement();
        }
        return m_result;
    }

  private:
    using Kind = seek::Link::Kind;

    [[nodiscard]] const replay::OriginLink& last(Run run) const { return m_chains[run].links.last(); }
    [[nodiscard]] static seek::SourceFrame frameOf(const replay::OriginLink& link) {
        return {std::filesystem::path(link.location.file.toStdString()).lexically_normal(),
                link.location.line, link.location.function.toStdString()};
    }
    [[nodiscard]] bool isOneStatement() const {
        return last(Run::Bad).kind == last(Run::Good).kind &&
               m_runs.sources().correspond(frameOf(last(Run::Bad)), frameOf(last(Run::Good)));
    }

    void addSummary(const QString& text) {
        m_result.summary += (m_result.summary.isEmpty() ? QString() : u"; "_s) + text;
    }

    /// The copy into the send buffer, or else the send. Null if the bad run's value has not been sent.
    [[nodiscard]] const replay::OriginLink* packingOfValue() const {
        const QVector<replay::OriginLink>& links = m_chains.bad.links;
        for (qsizetype i = links.size() - 2; i >= 0 && links[i].kind <= Kind::Copied; --i) {
            if (links[i].kind == Kind::Sent) {
                return &links[links[i + 1].kind == Kind::Copied ? i + 1 : i];
            }
        }
        return nullptr;
    }

    [[nodiscard]] bool goodValueHasTravelled() const {
        const auto hasValue = [this](const replay::OriginLink& one) {
            return one.value == last(Run::Good).value;
        };
        const QVector<replay::OriginLink>& links = m_chains.good.links;
        return std::any_of(links.rbegin(), std::find_if_not(links.rbegin(), links.rend(), hasValue),
                           [](const replay::OriginLink& one) { return one.kind == Kind::Sent; });
    }

    [[nodiscard]] seek::ExecutedPlace placeAt(Run run, const seek::Mark& mark) const {
        return m_runs.get(run, seek::PlaceRequest(), {mark.calls, mark.hops});
    }

    /// The conditions that a run has tested for a statement in the present iteration, the earliest first.
    [[nodiscard]] std::vector<TakenBranch> conditionsOf(Run run, const seek::ExecutedPlace& place) const {
        static const QRegularExpression kCondition(uR"(^[}\s]*(else\s*)?(if|switch|select|where)\b)"_s,
                                                   QRegularExpression::CaseInsensitiveOption);
        std::vector<TakenBranch> branches =
            place.stack.empty() ? std::vector<TakenBranch>() : branchesBefore(m_runs, run, place);
        const auto isCondition = [&](const TakenBranch& one) {
            const seek::SourceFrame& frame = one.decision.branch;
            return frame.function == place.stack.back().function &&
                   m_runs.sources().at(run, frame.file, frame.line).text[run].contains(kCondition);
        };
        branches.erase(std::ranges::find_if_not(branches, isCondition), branches.end());
        std::ranges::reverse(branches);
        return branches;
    }

    [[nodiscard]] static bool isStore(const replay::OriginLink& link) {
        return (link.kind == Kind::Assigned || link.kind == Kind::Copied) && link.target &&
               link.target->mark.kind == seek::Mark::Kind::Code;
    }

    /// Another statement of the bad store's function, by which the good run's value has passed; or null. The
    /// good chain is ahead by its copies.
    [[nodiscard]] const replay::OriginLink* rivalStore() const {
        const replay::OriginLink& own = last(Run::Bad);
        const replay::OriginLink* rival = nullptr;
        const QVector<replay::OriginLink>& links = m_chains.good.links;
        for (auto link = links.rbegin(); link != links.rend() && link->value == last(Run::Good).value;
             ++link) {
            if (m_runs.sources().correspond(frameOf(own), frameOf(*link))) {
                return nullptr;
            }
            if (isStore(*link) && link->rank == last(Run::Good).rank &&
                link->location.function == own.location.function) {
                rival = &*link;
            }
        }
        return rival;
    }

    /// Offers the branch at which the runs have parted. Otherwise it drops the conditions on which they
    /// agree.
    bool offerBranch(Both<std::vector<TakenBranch>>& tested) {
        const auto agree = [this](const TakenBranch& bad, const TakenBranch& good) {
            const seek::SourceFrame& branch = bad.decision.branch;
            return m_runs.sources().correspond(branch, good.decision.branch) &&
                   m_runs.sources().correspond(seek::SourceFrame{branch.file, bad.decision.nextLine},
                                               {good.decision.branch.file, good.decision.nextLine});
        };
        const auto [bad, good] = std::ranges::mismatch(tested.bad, tested.good, agree);
        tested.bad.erase(tested.bad.begin(), bad);
        tested.good.erase(tested.good.begin(), good);
        if (tested.bad.empty() || tested.good.empty()) {
            return false;
        }
        const Both<seek::Decision> decisions{tested.bad.front().decision, tested.good.front().decision};
        const auto inBad = m_runs.sources().correspond(decisions.bad.branch, decisions.good.branch)
                               ? tested.bad.front().moment()
                               : std::nullopt;
        const auto inGood = inBad ? tested.good.front().moment() : std::nullopt;
        if (inBad && inGood) {
            m_result.differing = m_result.choices.size();
            m_result.choices << choiceOfBranch(last(Run::Bad).rank, {*inBad, *inGood}, decisions);
        }
        return inGood.has_value();
    }

    /// The statements of the link's own function that have contributed in one run only.
    [[nodiscard]] std::vector<Statement> unsharedStatements() const {
        std::vector<Statement> found;
        for (const Run run : kRuns) {
            const std::vector<seek::Spot>& own = m_chains[run].answer.computation.statements;
            for (const seek::Spot& spot : own) {
                const Statement statement =
                    m_runs.sources().at(run, std::filesystem::path(spot.file).lexically_normal(), spot.line);
                const auto isIt = [&statement](const seek::Spot& one) {
                    return statement.other().holds(std::filesystem::path(one.file).lexically_normal(),
                                                   one.line);
                };
                if (spot.function == own.front().function &&
                    std::ranges::none_of(m_chains[otherThan(run)].answer.computation.statements, isIt)) {
                    found.push_back(statement);
                }
            }
        }
        return found;
    }

    /// In optimised code, a branch can choose between values in registers.
    bool explainOtherStatements() {
        constexpr std::size_t kMostTries = 4;
        std::vector<Statement> statements = unsharedStatements();
        statements.resize(isStore(last(Run::Bad)) && isStore(last(Run::Good))
                              ? std::min(statements.size(), kMostTries)
                              : 0);
        return std::ranges::any_of(statements, [this](const Statement& statement) {
            Both<std::vector<TakenBranch>> tested;
            for (const Run run : kRuns) {
                const std::vector<seek::Spot>& own = m_chains[run].answer.computation.statements;
                seek::ExecutedPlace place =
                    own.empty() ? seek::ExecutedPlace() : placeAt(run, own.front().moment);
                if (!place.stack.empty()) {
                    place.stack.back().line = statement.lines[run].first;
                    place.instruction.clear();
                    tested[run] = conditionsOf(run, place);
                }
            }
            return offerBranch(tested);
        });
    }

    /// For two stores between which a condition has chosen.
    bool explainConditions() {
        const Both<const replay::OriginLink*> stores{&last(Run::Bad),
                                                     isStore(last(Run::Bad)) ? rivalStore() : nullptr};
        if (stores.good == nullptr || stores.bad->value == stores.good->value ||
            packingOfValue() != nullptr) {
            return false;
        }
        Both<std::vector<TakenBranch>> tested;
        for (const Run run : kRuns) {
            tested[run] = conditionsOf(run, placeAt(run, stores[run]->target.value().mark));
        }
        if (offerBranch(tested)) {
            return true;
        }
        const Both<bool> hasMore{!tested.bad.empty(), !tested.good.empty()};
        if (hasMore.bad == hasMore.good) {
            return false;
        }
        // The other run has kept the value of an earlier loop, so its test of this element is not known.
        const Run run = hasMore.bad ? Run::Bad : Run::Good;
        const seek::SourceFrame& branch = tested[run].front().decision.branch;
        m_result.verdict = verdictOn(
            m_runs.sources().at(run, branch.file, branch.line), branch.function,
            u"the conditions from here to line %1 hold for this element only in the %2 run; compare their "
            u"operands with `diff-values`"_s.arg(stores[run]->location.line)
                .arg(hasMore.bad ? u"bad"_s : u"good"_s),
            false);
        return true;
    }

    /// Of the reader. The runs may then be in different iterations, where every cell looks stale.
    [[nodiscard]] bool mostOperandsDiffer() const {
        if (m_reader == nullptr) {
            return false;
        }
        int balance = 0;
        for (const replay::OriginChoice& one : m_reader->choices) {
            if (one.good &&
                replay::arrayOf(one) == replay::arrayOf(m_reader->choices.at(m_reader->differing.value()))) {
                balance += one.good->value.isEmpty() ? -1 : 1;
            }
        }
        return balance > 2;
    }

    /// The good value can have come through a later message, or through none.
    bool blameStaleGhost() {
        const GhostSource source(m_runs, m_chains.bad, last(Run::Good).cell.bytes);
        const auto store = mostOperandsDiffer() ? std::nullopt : source.laterStore();
        if (store) {
            const replay::OriginLink& reader = source.reader();
            const QString name = m_reader != nullptr
                                     ? m_reader->choices.at(m_reader->differing.value()).scalar.expression
                                     : u"with this value"_s;
            blame(
                reader,
                u"the ghost cell %1 is stale: its last exchange was at %2, and its owner changes it afterwards at %3"_s
                    .arg(name, source.send().placeText(), store->placeText()),
                true);
            m_result.verdict->basis = replay::FaultVerdict::Basis::StaleGhost;
            m_result.verdict->places = {reader, source.send(), *store};
        }
        return store.has_value();
    }

    /// A message is innocent if its sender never has the good value, and has computed the bad one from a
    /// differing operand.
    void blameMessage(const replay::OriginLink& packed, bool sameStatement) {
        using Basis = replay::FaultVerdict::Basis;
        const GhostSource source(m_runs, m_chains.bad, last(Run::Good).cell.bytes);
        if (const auto distance = source.distanceToGoodValue();
            distance || m_result.kind != u"real" || !sameStatement || !m_result.differing) {
            blame(packed,
                  u"this value goes through a message only in the bad run; "_s +
                      (distance.value_or(0) != 0
                           ? u"the sender has the good value at an element offset of %1, so check the index"_s
                                 .arg(*distance)
                           : u"check which element is sent, when, and where it is stored"_s),
                  false);
            m_result.verdict->basis = distance ? Basis::WrongElement : Basis::None;
            m_result.verdict->places =
                distance ? QVector{packed} + source.originsOfIndices(packed) : QVector<replay::OriginLink>();
        }
    }

    bool blameFill() {
        const auto fill = m_reader != nullptr ? fillThatOmits(m_runs, *m_reader, last(Run::Bad).event.value())
                                              : std::nullopt;
        if (fill) {
            blame(
                replay::OriginLink::from(m_reader->links.last().rank, {Kind::Copied, *fill}, {}),
                u"this statement has filled the neighbours of %1 from a message, but not that element; check "
                u"its bounds"_s.arg(m_reader->choices.at(m_reader->differing.value()).scalar.expression),
                false);
        }
        return fill.has_value();
    }

    /// An integer such as a local size differs in any case, so its own origin would lead away from the fault.
    void blameStatement() {
        // A line of NumPy makes all elements, and the operands do not tell which one this is.
        if (const QVector<replay::OriginLink>& links = m_chains.bad.links;
            last(Run::Bad).location.file.endsWith(u".py") && links.size() > 1 &&
            links.end()[-2].kind == Kind::Copied) {
            return blame(
                links.end()[-2],
                u"this statement reads another value from the array of %1. Either the subscript or that array differs"_s
                    .arg(last(Run::Bad).placeText()),
                false);
        }
        QStringList integers;
        bool isComplete = m_result.listsAll && m_chains.good.listsAll && unsharedStatements().empty();
        for (const replay::OriginChoice& choice : std::as_const(m_result.choices)) {
            isComplete = isComplete && (choice.isIndex || choice.good);
            if (!choice.isIndex && choice.good && !choice.good->value.isEmpty()) {
                integers << choice.scalar.expression;
            }
        }
        replay::OriginChain exact = m_chains.bad;
        replay::pairByArray(exact, m_chains.good, [](double a, double b) {
            constexpr double kRounding = 1e-14;
            return std::abs(a - b) > kRounding * std::abs(a);
        });
        QString inputs = u" on equal inputs"_s;
        if (!isComplete) {
            inputs = u", and its inputs cannot all be compared"_s;
        } else if (exact.differing) {
            inputs = u" on nearly equal inputs"_s;
        }
        blame(last(Run::Bad),
              integers.isEmpty()
                  ? u"this statement has another result"_s + inputs
                  : u"this statement depends on the layout through %1"_s.arg(integers.join(u", ")),
              isComplete && integers.isEmpty() && !exact.differing);
        if (m_result.verdict->certain && replay::hasComparedAll(m_result, m_chains.good)) {
            m_result.verdict->basis = replay::FaultVerdict::Basis::EqualInputs;
        }
    }

    void blame(const replay::OriginLink& link, const QString& reason, bool certain) {
        const auto sourceOf = [this](Run run, const replay::OriginLink& one) {
            const seek::SourceFrame frame = frameOf(one);
            return replay::FaultVerdict::Source{one.location,
                                                m_runs.sources().at(run, frame.file, frame.line).text[run]};
        };
        // A value that was never set has no function of its own.
        m_result.verdict = {(link.location.known() ? link : last(Run::Good)).location.function, reason,
                            sourceOf(Run::Bad, link), sourceOf(Run::Good, last(Run::Good)), certain};
    }

    RunPair& m_runs;
    const Both<replay::OriginChain>& m_chains;
    const replay::OriginChain* m_reader; ///< null if no link has computed with the value
    replay::OriginChain m_result;
};

} // namespace

replay::OriginChain CounterpartComparison::compare(const Both<replay::OriginChain>& chains,
                                                   const std::function<bool(double, double)>& differs) {
    // The user may have followed another operand.
    if (m_reader &&
        m_reader->choices.at(m_reader->differing.value()).scalar.text() != chains.bad.links.last().value) {
        m_reader.reset();
    }
    for (const Run run : kRuns) {
        const replay::OriginLink& link = chains[run].links.last();
        STOPLINE_LOG(run == Run::Bad ? "bad" : "good", " link at event ", link.event.value(), ": ",
                     link.value.toStdString(), " ", link.what.toStdString());
    }
    replay::OriginChain result =
        CounterpartLinks(m_runs, chains, m_reader ? &*m_reader : nullptr).compare(differs);
    if (!chains.bad.copiedChoice()) {
        m_reader = result.differing && !result.choices[*result.differing].good.value().query
                       ? std::optional(result)
                       : std::nullopt;
    }
    return result;
}

} // namespace stopline::parting
