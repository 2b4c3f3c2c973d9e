#include "replay/analyses/explain/growth/parameters.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/analyses/explain/growth/large_values.h"
#include "replay/analyses/explain/growth/onset_search.h"
#include "replay/debugger/chains/chain_input.h"

#include <QRegularExpression>

#include <algorithm>
#include <list>
#include <map>
#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

constexpr qsizetype kMostInputs = 4;

class ParameterSearch {
  public:
    explicit ParameterSearch(Inquest& inquest) : m_inquest(inquest) {}

    /// First depth first, since the update can lie behind many statements, and then breadth first.
    Task<> run(const Trail& statement, ParameterScope scope) {
        constexpr int kSearchesForUpdate = 32;
        constexpr int kSearchesNearby = 10;
        const Result<EventIndex> start =
            co_await attempt(startOfTimeLoop(m_inquest, statement.end().rank, false));
        m_loopStart = start ? start.value() : EventIndex(0);
        visit(statement, {});
        const auto hasUpdate = [this] {
            return std::ranges::any_of(m_found, [](const Parameter& one) { return one.update.has_value(); });
        };
        while (!m_open.empty() && m_searches < kSearchesForUpdate) {
            const auto next = std::ranges::max_element(m_open, {}, [](const Open& one) {
                return std::tuple(one.update != nullptr, !one.isOfSetup || one.update != nullptr,
                                  one.isRound == (one.update != nullptr), one.depth);
            });
            if (next->update == nullptr && (next->isRound || next->isOfSetup || hasUpdate())) {
                break;
            }
            co_await follow(next);
        }
        for (m_searches = 0; !m_open.empty() && m_searches < kSearchesNearby;) {
            const auto next = std::ranges::min_element(
                m_open, {}, [](const Open& one) { return one.depth + (one.isRound ? -2 : one.order / 2); });
            if (scope == ParameterScope::Nearest && !m_found.empty() && (next->depth > 1 || !next->isRound)) {
                break;
            }
            co_await follow(next);
        }
        co_return Unit{};
    }

    [[nodiscard]] const std::vector<Parameter>& found() const { return m_found; }

  private:
    struct Open {
        OriginChoice operand = {};
        const Trail* user = nullptr;
        const Trail* update = nullptr; ///< whose coefficient it can be
        int depth = 0;
        int order = 0; ///< among its statement's operands, the largest first
        bool isRound = false;
        bool isOfSetup = false; ///< its user runs before the time loop, so no update lies behind it
        std::optional<Parameter> copy = {}; ///< the later use of a value that is only copied here
    };

    /// The first step can begin before its first call.
    [[nodiscard]] bool isInSetup(const OriginLink& link) const {
        return link.event.value() + 1 < m_loopStart.value();
    }

    /// As `a += b * c` or `a = old(i) - b * c`.
    bool isUpdate(const Trail& trail) {
        static const QRegularExpression kForm(
            uR"(([-+]=|=[\s(]*[A-Za-z](?:[\w.%]|->)*\s*(?:\([^()]*\)|(?:\[[^]]*\])+)\s*[-+]).*[*/])"_s);
        const QString text = m_inquest.statementAt(trail.end().location);
        const auto isOldValue = [&trail](const OriginChoice& one) {
            return one.scalar.cell.address == trail.end().cell.address;
        };
        return trail.end().kind == seek::Link::Kind::Assigned &&
               (text.contains(kForm) ||
                (text.isEmpty() && std::ranges::any_of(trail.chain.choices, isOldValue)));
    }

    void visit(const Trail& trail, const Open& from) {
        constexpr qsizetype kShortFormula = 3;
        constexpr qsizetype kLinksToCoefficient = 8;
        const Trail& user = m_statements.emplace_back(trail);
        QVector<OriginChoice> operands = realOperands(user);
        operands.removeIf([](const OriginChoice& one) { return magnitudeOf(one) == 0; });
        std::ranges::stable_sort(operands, std::greater(), magnitudeOf);
        const bool isCopy = operands.size() == 1 || user.end().isReduction;
        const bool staysNear =
            from.update != nullptr && (isCopy || operands.size() <= kShortFormula) &&
            user.chain.links.size() <= from.update->chain.links.size() + kLinksToCoefficient;
        const Trail* inherited = staysNear ? from.update : nullptr;
        const Trail* update = isUpdate(user) ? &user : inherited;
        const bool hasRound = std::ranges::any_of(operands, isRound);
        for (int i = 0; i < operands.size(); ++i) {
            if (const seek::Cell& cell = operands[i].scalar.cell; cell.address == user.end().cell.address) {
                m_seen.erase({cell.address, cell.bytes}); // a division by 1 keeps the value
            }
            // A computed time step is not round, but it is small.
            const bool isCoefficient =
                (hasRound ? isRound(operands[i]) : i + 1 == operands.size()) &&
                (update != &user || operands[i].scalar.cell.address != user.end().cell.address);
            m_open.push_back({operands[i], &user, isCoefficient ? update : nullptr,
                              from.depth + (isCopy ? 0 : 1), i, isRound(operands[i]), isInSetup(user.end())});
        }
    }

    Task<> follow(std::list<Open>::iterator next) {
        constexpr int kMostRoundVisits = 8;
        const Open open = std::move(*next);
        m_open.erase(next);
        if (!m_seen.emplace(open.operand.scalar.cell.address, open.operand.scalar.cell.bytes).second) {
            co_return Unit{};
        }
        if (!m_found.empty() && magnitudeOf(open.operand) == 1) { // it would be listed last
            co_return Unit{};
        }
        ++m_searches;
        Trail trail = *open.user;
        co_await extendQuietly(m_inquest, trail, open.operand);
        const OriginLink& end = trail.end();
        STOPLINE_LOG("operand ", end.value.toStdString(), " at depth ", open.depth, " is from ",
                     end.placeText().toStdString(), " after event ", end.event.value());
        // A helper such as axpy serves several arrays, so each line gets a second visit.
        if (++m_visits[end.placeText()] > (open.isRound ? kMostRoundVisits : 2) && !inputOf(trail.chain)) {
            co_return Unit{};
        }
        const Parameter use = open.copy.value_or(Parameter{{}, open.operand, *open.user, open.depth});
        if (!realOperands(trail).isEmpty() && !inputOf(trail.chain)) {
            const std::size_t known = m_open.size();
            visit(trail, open);
            if (trail.chain.copiedChoice() && m_open.size() == known + 1) {
                m_open.back().copy = use;
                --m_searches;
            }
            co_return Unit{};
        }
        if (!open.isRound && open.update == nullptr) {
            co_return Unit{}; // it is rather initial data
        }
        if (!inputOf(trail.chain) && end.kind == seek::Link::Kind::Assigned && end.event > m_loopStart &&
            magnitudeOf(open.operand) == 1) {
            co_return Unit{}; // to rule out each 1 of the input would take many long replays
        }
        Task<std::vector<InputSource>> search = end.kind == seek::Link::Kind::Unknown
                                                    ? findInputSources(m_inquest, use.operand, 1)
                                                    : findInputSources(m_inquest, trail, 1);
        const std::vector<InputSource> sources = co_await search;
        for (const InputSource& source : sources) {
            m_found.push_back({source, use.operand, use.user, use.depth + source.distance,
                               open.update != nullptr ? std::optional(*open.update) : std::nullopt});
        }
        co_return Unit{};
    }

    Inquest& m_inquest;
    EventIndex m_loopStart{0};
    int m_searches = 0;
    std::list<Trail> m_statements;
    std::list<Open> m_open;
    std::map<QString, int> m_visits;
    std::set<std::pair<seek::Address, std::string>> m_seen;
    std::vector<Parameter> m_found;
};

QString operandText(const OriginChoice& operand) {
    const Scalar& scalar = operand.scalar;
    return operand.isNameless || scalar.expression.startsWith(u'*')
               ? scalar.text()
               : u"%1 = %2"_s.arg(scalar.expression, scalar.text());
}

} // namespace

Task<std::vector<Parameter>> findParameters(Inquest& inquest, const Trail& statement, ParameterScope scope) {
    constexpr double kShareOfBudget = 0.6;
    inquest.setActivity(u"looking for the inputs of the computation"_s);
    ParameterSearch search(inquest);
    co_await inquest.orNote(inquest.within(kShareOfBudget, search.run(statement, scope)),
                            u"The search for the inputs of the computation is incomplete: ");
    std::vector<Parameter> found = search.found();
    // A factor of 1 is seldom what makes a value grow.
    std::ranges::stable_sort(found, {}, [](const Parameter& one) {
        return std::tuple(magnitudeOf(one.operand) == 1, !one.update, one.depth);
    });
    co_return found;
}

QString addParameters(explain::Verdict& verdict, const std::vector<Parameter>& parameters) {
    QStringList places;
    for (const Parameter& one : parameters) {
        if (places.contains(one.source.place) || places.size() == kMostInputs) {
            continue;
        }
        QStringList operands;
        for (const Parameter& other : parameters) {
            if (other.source.place == one.source.place && other.user.end().moment == one.user.end().moment) {
                operands << operandText(other.operand);
            }
        }
        operands.removeDuplicates();
        Step step = one.source.step;
        step.text = u"%1 uses %2, %3 %4"_s.arg(one.user.end().placeText(), operands.join(u" and "),
                                               one.source.distance == 0 ? u"from"_s : u"computed from"_s,
                                               one.source.place);
        // One statement can read many lines, so these steps are not folded.
        const auto first = std::ranges::lower_bound(verdict.steps, Step::Role::Input, {}, &Step::role);
        verdict.steps.insert(first + places.size(), step);
        places << one.source.place;
    }
    if (places.isEmpty()) {
        return {};
    }
    if (places.size() == 1) {
        return u" This input enters its computation: %1."_s.arg(places.first());
    }
    return u" These inputs enter its computation, the nearest first: %1."_s.arg(places.join(u"; "));
}

} // namespace stopline::replay
