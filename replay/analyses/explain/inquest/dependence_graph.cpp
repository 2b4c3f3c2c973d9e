#include "replay/analyses/explain/inquest/dependence_graph.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/analyses/explain/growth/large_values.h"
#include "replay/analyses/explain/plans/abnormal_values.h"

#include <QDir>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;
using SourceWhy = dependences::Source::Why;

namespace {

dependences::Place placeOfCell(const seek::Mark& moment, const seek::Cell& cell, const QString& kind) {
    return {moment, cell.address, std::min(cell.bytes.size(), sizeof(double)), kind == u"real"};
}

/// Nothing if only the operands of the last link tell where its value was made.
std::optional<dependences::Seed> seedOf(const Trail& trail, const dependences::Path& path) {
    const OriginLink& end = trail.end();
    const seek::OriginRequest& query = trail.last.query;
    if (Inquest::isScript(end.location)) {
        return std::nullopt;
    }
    if (end.kind == seek::Link::Kind::Assigned) {
        return dependences::Seed{placeOfCell(end.moment, end.cell, trail.chain.kind), true, path};
    }
    if (query.kind == seek::OriginRequest::Kind::Operand && query.mark.calls == end.moment.calls &&
        !trail.values().isEmpty() && !end.isReduction) {
        return dependences::Seed{placeOfCell(query.mark, query.cell, trail.chain.kind), false, path};
    }
    return std::nullopt;
}

/// Many schemes give an unset earlier stage the weight 0.
Task<bool> isMultipliedByZero(Inquest& inquest, const OriginChoice& value, const seek::Spot& user) {
    if (user.pc == 0 || !value.scalar.isFinite() || value.query.kind != seek::OriginRequest::Kind::Operand) {
        co_return false;
    }
    const auto question = questions::multipliesByZero(user.moment, value.scalar.cell.bytes);
    const Result<bool> answer = co_await attempt(inquest.ask(value.rank, question));
    co_return answer.ok() && answer.value();
}

QString dependenceRoleText(const dependences::Statement& statement) {
    switch (statement.path.kind) {
    case dependences::Kind::Value:
        return statement.computes ? u"computes a part of it"_s : u"copies a part of it"_s;
    case dependences::Kind::Index:
        return u"leads to an index or address"_s;
    default:
        return u"leads to a branch"_s;
    }
}

} // namespace

dependences::Path DependenceGraph::add(const Node& node) {
    const SourceLocation& place = node.step.location;
    const auto [known, isNew] =
        m_numbers.try_emplace({QDir::cleanPath(place.file), place.line}, std::uint32_t(m_nodes.size()));
    if (isNew) {
        m_nodes.push_back(node);
    } else if (Node& old = m_nodes[known->second]; node.path.isBetterThan(old.path)) {
        old = node;
    }
    return {node.path.kind, node.path.distance, known->second, node.path.isScrambled};
}

void DependenceGraph::open(const Open& value) {
    constexpr int kMostAtOneRead = 2;
    const dependences::Source& source = value.source;
    if (source.path.isScrambled ||
        source.path.kind <
            (source.why == SourceWhy::Abnormal ? dependences::Kind::Index : dependences::Kind::Value)) {
        return;
    }
    if (++m_opened[{source.why, source.place.moment.hops.back().trigger.address, source.user.pc}] <=
        kMostAtOneRead) {
        m_open.push_back(value);
    }
}

void DependenceGraph::openOperands(const End& end) {
    constexpr qsizetype kMostOperands = 6;
    QVector<OriginChoice> operands = end.trail.values();
    const OriginLink& link = end.trail.end();
    if (link.isReduction) {
        std::ranges::stable_sort(operands, std::greater(), magnitudeOf);
    }
    for (const OriginChoice& one : operands.mid(0, kMostOperands)) {
        m_open.push_back(
            {one.rank, {.path = end.path, .user = end.trail.chain.answer.links.back().spot}, one});
    }
}

Task<OriginChoice> DependenceGraph::choiceAt(RankId rank, dependences::Place place) {
    const std::string bytes = co_await m_inquest.ask(rank, questions::bytesAt(place));
    const seek::Cell cell{place.address, bytes};
    co_return valueAt(rank, place.moment, cell, place.real, u"*"_s);
}

Task<> DependenceGraph::follow(Open value) {
    constexpr int kMostCopies = 12;
    constexpr int kMostAtOneLine = 3;
    if (!value.choice) {
        value.choice = co_await choiceAt(value.rank, value.source.place);
    }
    Trail trail;
    Task<> search = (m_bridges.empty() ? extend : extendQuietly)(m_inquest, trail, *value.choice);
    co_await search;
    // The first copy on each rank is recorded too, for its indices and branches.
    const auto goesOn = [&] { return abnormalityAt(trail).isEmpty() && trail.chain.copiedChoice(); };
    std::vector<End> ends;
    dependences::Path path = value.source.path;
    for (qsizetype added = 0, copies = 0;; ++copies) {
        for (; added < trail.chain.links.size(); ++added) {
            const OriginLink& link = trail.chain.links[added];
            const bool onlyCopies = &link != &trail.end() || goesOn();
            path.distance += onlyCopies ? 0 : 1;
            path = link.location.known() ? add({Step::of(link, Step::Role::Effect), path, {}, onlyCopies})
                                         : path;
        }
        if (!goesOn() || copies == kMostCopies) {
            break;
        }
        if (seedOf(trail, path) && (ends.empty() || ends.back().trail.end().rank != trail.end().rank)) {
            ends.push_back({trail, path});
            ends.back().trail.chain.choices.clear();
        }
        const OriginChoice copied = trail.chain.choices.first();
        co_await extendQuietly(m_inquest, trail, copied);
    }
    STOPLINE_LOG("bridge from rank ", value.rank.value(), " for the reason ", value.source.why, " to ",
                 trail.end().placeText().toStdString(), ": ", trail.end().what.toStdString());
    const bool isAbnormal = !abnormalityAt(trail).isEmpty();
    if (isAbnormal) {
        const bool vanishes = co_await isMultipliedByZero(m_inquest, *value.choice, value.source.user);
        if (vanishes) {
            co_return Unit{};
        }
    }
    m_bridges.push_back({trail, value.source.path, value.source.user});
    m_isAbnormal = isAbnormal;
    if (!trail.values().isEmpty() || m_bridges.size() == 1) { // a distant constant is not worth a record
        ends.push_back({trail, path});
    }
    for (const End& end : ends) {
        const RankId rank = end.trail.end().rank;
        if (++m_reached[{rank, end.path.reader}] > kMostAtOneLine) {
            continue;
        }
        if (seedOf(end.trail, end.path) && !m_unrecordable.contains(rank)) {
            m_ends[rank].push_back(end);
        } else {
            openOperands(end);
        }
    }
    co_return Unit{};
}

Task<> DependenceGraph::sweep(RankId rank, std::vector<End> ends) {
    std::vector<dependences::Seed> seeds;
    std::vector<std::uint32_t> numbers; // of the answer's statements
    for (const End& end : ends) {
        seeds.push_back(seedOf(end.trail, end.path).value());
        seeds.back().path.distance -= end.path.distance > 0 ? 1 : 0; // the record has the link's line again
        numbers.push_back(end.path.reader);
    }
    const Result<dependences::Graph> answer =
        co_await attempt(m_inquest.ask(rank, questions::dependenceGraph(seeds)));
    if (!answer || answer.value().unswept.size() == ends.size()) {
        m_unrecordable.insert(rank);
        std::ranges::for_each(ends, [this](const End& one) { openOperands(one); });
        co_return Unit{};
    }
    dependences::Graph graph = answer.value();
    const std::span statements = std::span(graph.statements).subspan(ends.size());
    std::vector<Node> nodes;
    for (const dependences::Statement& one : statements) { // a reader can come after its writer
        const QString role = dependenceRoleText(one);
        nodes.push_back({m_inquest.stepAt(rank, one.spot, Step::Role::Effect, role),
                         {dependences::Kind::Control, INT_MAX},
                         one.stored,
                         !one.computes});
        numbers.push_back(add(nodes.back()).reader);
    }
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        nodes[i].path = statements[i].path;
        nodes[i].path.reader = numbers.at(nodes[i].path.reader);
        add(nodes[i]);
    }
    for (dependences::Source& source : graph.sources) {
        source.path.reader = numbers.at(source.path.reader);
        open({rank, source});
    }
    for (const std::uint32_t seed : graph.unswept) {
        openOperands(ends.at(seed));
    }
    co_return Unit{};
}

Task<DependenceGraph*> DependenceGraph::ofSymptom(Inquest& inquest) {
    if (!inquest.graph) {
        inquest.graph = std::make_shared<DependenceGraph>(inquest);
        co_await inquest.graph->build();
        for (const Node& one : inquest.graph->nodes()) {
            inquest.result.dependences.push_back(
                {one.step.rank, one.step.location, one.path.kind, one.path.distance});
        }
    }
    co_return inquest.graph.get();
}

Task<> DependenceGraph::build() {
    constexpr std::size_t kMostBridges = 80;
    constexpr int kBridgesBetweenSweeps = 12;
    const QDeadlineTimer patience(m_inquest.deadline.remainingTime() / 4);
    m_inquest.setActivity(u"following all dependences"_s);
    for (const OriginChoice& one : std::as_const(m_inquest.symptomValues)) {
        m_open.push_back({one.rank, {}, one});
    }
    const auto goesOn = [&] {
        return !m_isAbnormal && m_bridges.size() < kMostBridges && !patience.hasExpired();
    };
    while (goesOn() && !m_open.empty()) {
        for (int count = 0; count < kBridgesBetweenSweeps && goesOn() && !m_open.empty(); ++count) {
            const auto next = std::ranges::min_element(m_open, {}, [](const Open& one) {
                const bool isSuspect =
                    one.source.why == SourceWhy::Abnormal || (one.choice && isSubnormal(one.choice->scalar));
                return std::tuple(!isSuspect, -int(one.source.path.kind), one.source.path.distance);
            });
            const Open value = std::move(*next);
            m_open.erase(next);
            co_await m_inquest.orNote(follow(value), u"A dependence was not followed: ");
        }
        while (goesOn() && !m_ends.empty()) {
            const auto next = m_ends.extract(m_ends.begin());
            Task<> swept = sweep(next.key(), next.mapped());
            co_await swept;
        }
    }
    co_return Unit{};
}

std::vector<DependenceGraph::Node> DependenceGraph::nodes() const {
    std::vector<Node> all = m_nodes;
    std::vector<bool> hasOperand(all.size());
    for (const Node& one : all) {
        hasOperand[one.path.reader] =
            hasOperand[one.path.reader] || one.path.kind == dependences::Kind::Value;
    }
    for (std::size_t i = 0; i < all.size(); ++i) { // the copy of a constant is a value's start
        all[i].onlyCopies = all[i].onlyCopies && (hasOperand[i] || all[i].stored.size == 0);
    }
    std::erase_if(all, [](const Node& one) { return !one.step.location.known(); });
    std::ranges::stable_sort(all, &dependences::Path::isBetterThan, &Node::path);
    return all;
}

const DependenceGraph::Node* DependenceGraph::nodeAt(const SourceLocation& location) const {
    const auto found = m_numbers.find({QDir::cleanPath(location.file), location.line});
    return location.known() && found != m_numbers.end() ? &m_nodes[found->second] : nullptr;
}

void DependenceGraph::addPath(explain::Verdict& verdict, const dependences::Path& path) const {
    std::set<std::uint32_t> seen{0};
    for (std::uint32_t one = path.reader; seen.insert(one).second; one = m_nodes[one].path.reader) {
        if (m_nodes[one].step.location.known()) {
            verdict.add(m_nodes[one].step);
        }
    }
}

std::optional<explain::Verdict> DependenceGraph::abnormality(const QString& subject) const {
    if (!m_isAbnormal) {
        return std::nullopt;
    }
    const Trail& trail = m_bridges.back().trail;
    const dependences::Path& path = m_bridges.back().path;
    explain::Verdict verdict{.claim = u"%1 depends on %2."_s.arg(subject, abnormalityAt(trail)),
                             .blame = Blame::Cause,
                             .commands = {u"origin EXPRESSION"_s}};
    if (!trail.chain.answer.computation.overflow.empty()) {
        constexpr int kNear = 4; // farther away, most results depend on some random generator
        verdict.blame = Blame::None;
        verdict.reachesSymptom = path.distance <= kNear;
        verdict.claim += u" Random generators and hashes do that on purpose."_s;
    }
    // A value of another type is right where it is stored, so the cause is its first reader.
    QVector<OriginLink> links = trail.chain.links;
    while (isReadAsOtherType(trail) && links.size() > (path.reader != 0 ? 0 : 1) &&
           links.last().kind != seek::Link::Kind::Sent) {
        verdict.add(Step::of(links.takeLast(), Step::Role::Input));
    }
    Step reader = m_nodes[path.reader].step;
    reader.role = Step::Role::Cause;
    if (links.isEmpty()) {
        verdict.add(reader);
    } else {
        verdict.addEffects(links);
    }
    addPath(verdict, links.isEmpty() ? m_nodes[path.reader].path : path);
    return verdict;
}

Task<DependenceGraph::Node> DependenceGraph::withValue(Node node) {
    if (node.stored.size != 0) {
        const OriginChoice choice = co_await choiceAt(node.step.rank, node.stored);
        node.step.text = choice.scalar.text() + u" assigned"_s;
    }
    co_return node;
}

} // namespace stopline::replay
