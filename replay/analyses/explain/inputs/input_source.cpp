#include "replay/analyses/explain/inputs/input_source.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/source/input_text.h"
#include "replay/analyses/explain/growth/large_values.h"
#include "replay/analyses/explain/inputs/input_rules.h"
#include "replay/analyses/explain/inputs/job_inputs.h"
#include "replay/analyses/explain/inquest/dependence_graph.h"
#include "replay/analyses/explain/inquest/guards.h"
#include "replay/debugger/chains/chain_input.h"
#include "replay/protocol/growth_protocol.h"

#include <cmath>
#include <csignal>
#include <deque>
#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

namespace {

/// Empty for an address or a description.
QString variableOf(const OriginChoice& choice) {
    const QString& text = choice.scalar.expression;
    return text == u"*" || text.startsWith(u"*(") || text.contains(u' ') ? QString() : text;
}

/// "dt" of "solver->dt[2]".
std::string lastNameIn(const QString& expression) {
    static const QRegularExpression kName(uR"((\w+)\s*(\[(?:[^][]|(?2))*\]|\((?:[^()]|(?2))*\))*\s*$)"_s);
    return kName.match(expression).captured(1).toStdString();
}

/// An initial value has no statement, so its first reader stands for it.
Step earliestStepOf(const Trail& trail) {
    const QVector<OriginLink>& links = trail.chain.links;
    const auto placed = std::find_if(links.rbegin(), links.rend(),
                                     [](const OriginLink& one) { return one.location.known(); });
    return Step::of(placed != links.rend() ? *placed : trail.end(), Step::Role::Input);
}

/// For a value that was never written. Its readers may know it only as an argument.
Task<growth::Element> staticVariableOf(Inquest& inquest, const OriginChoice& choice) {
    const seek::Cell& cell = choice.query.cell;
    const double value = choice.scalar.text().toDouble();
    const growth::Array array{cell.address, cell.bytes.size(), cell.bytes.size() == sizeof(float)};
    const growth::Sample sample{
        .change = std::abs(value), .value = value, .call = choice.query.mark.calls + 1};
    return inquest.ask(choice.rank, questions::elementOf(array, sample));
}

/// Searches breadth first from some operands to the inputs.
class InputWalk {
  public:
    InputWalk(Inquest& inquest, int computations) : m_inquest(inquest), m_computations(computations) {}

    void add(const OriginChoice& operand) { m_open.push_back({operand}); }
    void add(Trail searched) {
        QVector<OriginLink>& links = searched.chain.links;
        const auto isOther = [value = links.last().value](const OriginLink& one) {
            return one.value != value;
        };
        links.remove(0, links.rend() - std::find_if(links.rbegin(), links.rend(), isOther));
        m_open.push_back({.operand = searched.last, .searched = searched});
    }

    /// A grid or an initial field lies many computations away from its settings, so this goes depth first.
    Task<> descendFrom(const Trail& trail) {
        constexpr int kComputations = 10;
        m_open.clear();
        m_isDescending = true;
        m_computations = kComputations;
        m_mostSources = m_found.size() + 2;
        addOperandsOf(trail, 1);
        return run();
    }

    void addOperandsOf(const Trail& trail, int distance) {
        constexpr qsizetype kMostOperands = 8;
        QVector<OriginChoice> operands = trail.chain.choices;
        // An index matters only where it has chosen a bad address.
        operands.removeIf([&](const OriginChoice& one) {
            return one.isFinal || one.scalar.cell.bytes.size() == 1 || one.scalar.kind == u"pointer" ||
                   (one.isIndex && (distance > 0 || m_inquest.ending.signal != SIGSEGV));
        });
        // Settings are scalars. Of the elements, a zero or the largest one is the most telling.
        std::ranges::stable_sort(operands, {}, [&trail](const OriginChoice& one) {
            const double size = magnitudeOf(one);
            const QString name = variableOf(one);
            return std::tuple(name.isEmpty() || name.endsWith(u')') || name.endsWith(u']'),
                              size != 0 || trail.end().isReduction, -size);
        });
        if (m_isDescending) {
            operands.removeIf(
                [](const OriginChoice& one) { return one.scalar.kind != u"real" || magnitudeOf(one) == 0; });
            std::ranges::stable_sort(operands, {}, [](const OriginChoice& one) {
                return std::pair(isRound(one), magnitudeOf(one));
            });
            std::ranges::for_each(operands, [&](const OriginChoice& one) {
                m_open.push_front({one, distance});
            });
            return;
        }
        QSet<QString> values;
        for (const OriginChoice& one : operands.mid(0, trail.end().isReduction ? 1 : kMostOperands)) {
            if (const QString key =
                    QString::fromStdString(lastNameIn(variableOf(one))) + u' ' + one.scalar.text();
                !values.contains(key)) {
                values << key;
                m_open.push_back({one, distance});
            }
        }
    }

    Task<> run() {
        m_inputs = co_await JobInputs::of(m_inquest);
        while (!m_open.empty() && m_found.size() < m_mostSources) {
            const Node node = std::move(m_open.front());
            m_open.pop_front();
            const seek::Cell& cell = node.operand.query.cell;
            const bool isDeadEnd = m_isDescending && m_computations <= 0 && !isRound(node.operand);
            if (!isDeadEnd && m_seen.emplace(cell.address, cell.bytes).second) {
                co_await attempt(visit(node));
            }
        }
        co_return Unit{};
    }
    /// The first statement at which an integer has ended in a constant, since the last call.
    [[nodiscard]] std::optional<Step> takeFlag() { return std::exchange(m_flag, {}); }
    [[nodiscard]] const std::vector<InputSource>& found() const { return m_found; }

  private:
    struct Node {
        OriginChoice operand;
        int distance = 0;
        QStringList names = {}; ///< of the variables that have held the value, the latest first
        std::optional<Trail> searched = {};
    };

    /// Follows the copies of a value.
    Task<> visit(Node node) {
        constexpr int kMostCopies = 12;
        constexpr int kMostAtOneLine = 2;
        Trail trail;
        std::optional<OriginChoice> next = node.operand;
        for (int copies = 0; next && copies < kMostCopies; ++copies) {
            node.names << variableOf(*next);
            if (copies == 0 && node.searched) {
                trail = *node.searched;
            } else {
                co_await extendQuietly(m_inquest, trail, *next);
            }
            if (const QString statement = m_inquest.statementAt(trail.end().location);
                trail.end().kind == seek::Link::Kind::Assigned && statement.count(u'=') == 1) {
                node.names << QString::fromStdString(lastNameIn(statement.section(u'=', 0, 0)));
                static const QRegularExpression kCopy(uR"(=\s*([A-Za-z_][\w.%]*)\s*;?$)"_s);
                node.names << kCopy.match(statement).captured(1);
            }
            if (!inputOf(trail.chain) && !mayBeRead(trail.chain) && hidesItsOperands(trail)) {
                const QueryApi::Followed followed{trail.chain, trail.last};
                trail.chain = co_await m_inquest.session.queries.findInput(followed);
            }
            const QVector<OriginChoice> values = trail.values();
            const bool isCopy = !inputOf(trail.chain) && values.size() == 1 &&
                                values.first().scalar.text() == trail.end().value;
            next = isCopy ? std::optional(values.first()) : std::nullopt;
        }
        if (trail.end().kind == seek::Link::Kind::Initial && trail.chain.kind == u"real") {
            const Result<growth::Element> variable =
                co_await attempt(staticVariableOf(m_inquest, trail.last));
            node.names << (variable ? QString::fromStdString(variable.value().name) : QString());
        }
        node.names.removeAll(QString());
        STOPLINE_LOG("operand ", node.names.join(u' ').toStdString(), " = ", trail.end().value.toStdString(),
                     " is from ", trail.end().placeText().toStdString(), ": ",
                     trail.end().what.toStdString());
        if (const auto input = inputOf(trail.chain)) {
            addSource(node, trail, inputText(*input),
                      (input->isScaled ? u"is computed from "_s : u"comes from "_s) + inputText(*input));
        } else if (trail.end().kind == seek::Link::Kind::Unknown) {
            addEqualNumber(node, trail);
        } else if (trail.values().isEmpty() && trail.chain.listsAll &&
                   trail.end().kind != seek::Link::Kind::Produced) {
            if (!m_flag && trail.chain.kind != u"real") {
                m_flag = earliestStepOf(trail);
            }
            co_await addDefault(node, trail);
        } else if (++m_visits[trail.end().placeText()] <= kMostAtOneLine && m_computations > 0) {
            m_computations -= m_found.empty() || m_isDescending ? 1 : 2; // distant inputs tell less
            addOperandsOf(trail, node.distance + 1);
        }
        co_return Unit{};
    }

    /// A conversion can look like a constant, or like a computation from a library's own data.
    static bool hidesItsOperands(const Trail& trail) {
        const QVector<OriginChoice> values = trail.values();
        const auto isPlain = [&trail](const OriginChoice& one) {
            return !one.isNameless && one.scalar.kind == trail.chain.kind;
        };
        return !trail.end().isReduction && (!trail.chain.listsAll || std::ranges::none_of(values, isPlain));
    }

    void addSource(const Node& node, const Trail& trail, const QString& place, const QString& predicate) {
        const QString value = trail.chain.links.first().value;
        if (!m_shown.emplace(place, value).second) {
            return;
        }
        const QString sentence = node.names.isEmpty()
                                     ? u"%1 %2"_s.arg(value, predicate)
                                     : u"`%1` = %2 %3"_s.arg(node.names.first(), value, predicate);
        Step step = earliestStepOf(trail);
        step.text = sentence;
        m_found.push_back({place, sentence, step, node.distance});
    }

    /// For a history that lacks the read. A round number could be equal by chance.
    void addEqualNumber(const Node& node, const Trail& trail) {
        static const QRegularExpression kThreeDigits(uR"([1-9]\.?\d[\d.]*[1-9])"_s);
        const QString& value = trail.end().value;
        if (!value.contains(kThreeDigits)) {
            return;
        }
        const QStringList places = settingsWhere(m_inputs->files(), [&value](std::string_view line) {
            return std::ranges::any_of(source::inputNumbers(source::withoutComment(line)),
                                       [&value](const source::InputNumber& one) {
                                           return source::valueOfNumber(one.text) == value.toDouble();
                                       });
        });
        if (places.size() == 1) {
            addSource(node, trail, places.first(),
                      u"was not followed to its read, but equals the number in "_s + places.first());
        }
    }

    Task<> addDefault(const Node& node, const Trail& trail) {
        const KeyCatalog* keys = co_await m_inputs->keys(m_inquest);
        const std::optional<KeyCatalog::Key> component =
            keys->unsetComponent(node.names.value(node.names.size() - 1).toStdString());
        const KeyCatalog::Key* key = component ? &*component : nullptr;
        for (const OriginLink& link : trail.chain.links) {
            key = key != nullptr ? key : keys->unsetKeyAt(link.location);
        }
        for (auto name = node.names.rbegin(); key == nullptr && name != node.names.rend(); ++name) {
            key = keys->unsetKeyOf(lastNameIn(*name));
        }
        if (key != nullptr) {
            const QString name = QString::fromStdString(key->name);
            const std::vector<InputFile>& files = m_inputs->files();
            const QString predicate = u"is a default: %1 does not set `%2` (%3)"_s.arg(
                files.size() == 1 ? files.front().name : u"the input"_s, name, lineText(key->location));
            addSource(node, trail, u"the default of `%1`"_s.arg(name), predicate);
        }
        co_return Unit{};
    }

    Inquest& m_inquest;
    int m_computations; ///< that may still be followed
    std::size_t m_mostSources = 6;
    bool m_isDescending = false;
    JobInputs* m_inputs = nullptr;
    std::deque<Node> m_open;
    std::set<std::pair<seek::Address, std::string>> m_seen;
    std::map<QString, int> m_visits;               ///< by line
    std::set<std::pair<QString, QString>> m_shown; ///< places and values
    std::vector<InputSource> m_found;
    std::optional<Step> m_flag;
};

/// No chain of values leads from an index to the bound of its loop, or from an error code to its test.
Task<> addGuards(Inquest& inquest, InputWalk& walk, Step step) {
    constexpr std::size_t kMostBranches = 3;
    const std::vector<Guard> guards =
        co_await guardsBefore(inquest, step.rank, step.moment.value(), kMostBranches);
    for (const Guard& guard : guards) {
        const seek::Mark moment = co_await momentOf(inquest, guard);
        Trail branch;
        co_await extendQuietly(inquest, branch, instructionAt(step.rank, moment));
        walk.addOperandsOf(branch, 1);
    }
    co_return Unit{};
}

/// Goes on from the nearest values of the graph that were computed early in the run.
Task<> walkFromSetup(Inquest& inquest, InputWalk& walk) {
    constexpr std::size_t kMostStarts = 3;
    std::vector<DependenceGraph::Bridge> bridges = inquest.graph->bridges();
    std::erase_if(bridges, [&inquest](const auto& one) {
        const OriginLink& end = one.trail.end();
        return realOperands(one.trail).isEmpty() ||
               4 * end.event.value() > inquest.timeline().lastEvent(end.rank).value();
    });
    std::ranges::stable_sort(bridges, {}, [](const auto& one) {
        return std::pair(one.path.distance, -std::abs(one.trail.end().value.toDouble()));
    });
    std::set<QString> starts;
    for (const DependenceGraph::Bridge& bridge : bridges) {
        if (starts.size() < kMostStarts && starts.insert(bridge.trail.end().placeText()).second) {
            co_await walk.descendFrom(bridge.trail);
        }
    }
    co_return Unit{};
}

Task<> walkFromLead(Inquest& inquest, InputWalk& walk) {
    constexpr int kMostFlags = 3;
    const QVector<Step> steps = inquest.verdicts.front().steps;
    if (const OriginChain& shown = inquest.session.origin.chain();
        !shown.choices.isEmpty() && !shown.links.isEmpty()) {
        inquest.trails.push_back(std::make_shared<Trail>(Trail{shown})); // as from a crash
    }
    if (inquest.graph && inquest.verdicts.front().blame == Blame::None) {
        std::vector<DependenceGraph::Bridge> bridges = inquest.graph->bridges();
        std::erase_if(bridges, [](const auto& one) {
            return !one.trail.values().isEmpty() || one.trail.last.query.cell.bytes.empty();
        });
        std::ranges::stable_sort(bridges, &dependences::Path::isBetterThan, &DependenceGraph::Bridge::path);
        std::ranges::for_each(bridges, [&walk](const auto& one) { walk.add(one.trail); });
    }
    for (const Step& step : steps) {
        const auto trail =
            std::find_if(inquest.trails.rbegin(), inquest.trails.rend(), [&step](const auto& one) {
                return one->end().rank == step.rank && step.moment == one->end().moment;
            });
        if (trail == inquest.trails.rend() ||
            (step.role == Step::Role::Effect && inquest.ending.signal == 0)) {
            continue;
        }
        if ((*trail)->values().isEmpty() && !(*trail)->last.query.cell.bytes.empty()) {
            walk.add((*trail)->last);
        }
        walk.addOperandsOf(**trail, 0);
    }
    co_await walk.run();
    std::optional<Step> guarded = inquest.ending.signal == SIGSEGV ? steps.value(0) : walk.takeFlag();
    for (int round = 0; round < kMostFlags && walk.found().empty() && guarded && guarded->moment; ++round) {
        co_await attempt(addGuards(inquest, walk, *guarded));
        co_await walk.run();
        guarded = walk.takeFlag();
    }
    if (inquest.graph && inquest.verdicts.front().blame == Blame::None) {
        co_await walkFromSetup(inquest, walk);
    }
    co_return Unit{};
}

} // namespace

Task<std::vector<InputSource>> findInputSources(Inquest& inquest, std::variant<OriginChoice, Trail> start,
                                                int computations) {
    InputWalk walk(inquest, computations);
    std::visit([&walk](const auto& one) { walk.add(one); }, start);
    co_await attempt(walk.run());
    inquest.hasNamedInputs = inquest.hasNamedInputs || !walk.found().empty();
    co_return walk.found();
}

Task<> nameInputsOfLead(Inquest& inquest) {
    constexpr double kShareOfBudget = 0.4;
    constexpr int kMostComputations = 12;
    if (inquest.verdicts.empty() || !inquest.result.verdicts.empty() ||
        std::exchange(inquest.hasNamedInputs, true)) {
        co_return Unit{};
    }
    // An input that the good run has too cannot be the cause.
    if (inquest.result.kind == explain::Symptom::Difference && inquest.hasEqualInput) {
        co_return Unit{};
    }
    const JobInputs* inputs = co_await JobInputs::of(inquest);
    if (inputs->files().empty() &&
        source::inputNumbers(commandOfRank(inquest).mid(1).join(u' ').toStdString()).empty()) {
        co_return Unit{};
    }
    inquest.setActivity(u"following the values to the input"_s);
    InputWalk walk(inquest, kMostComputations);
    co_await inquest.orNote(inquest.within(kShareOfBudget, walkFromLead(inquest, walk)),
                            u"The search for input lines is incomplete: ");
    QStringList lines;
    std::ranges::transform(walk.found(), std::back_inserter(lines), &InputSource::sentence);
    if (!lines.isEmpty()) {
        addInputFact(inquest,
                     u"The values at %1 depend on %2"_s.arg(
                         lineText(inquest.verdicts.front().steps.first().location),
                         lines.size() > 1 ? u"these inputs, the nearest first:"_s : u"this input:"_s),
                     lines, {u"origin EXPRESSION"_s});
    }
    co_return Unit{};
}

} // namespace stopline::replay
