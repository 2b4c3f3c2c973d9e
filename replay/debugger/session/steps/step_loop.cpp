#include "replay/debugger/session/steps/step_loop.h"

#include "replay/model/symbols/function_label.h"

#include <algorithm>
#include <iterator>

namespace stopline::replay {

using namespace Qt::StringLiterals;

void GapSet::add(Range range) {
    if (range.first >= range.end) {
        return;
    }
    auto next = m_ends.upper_bound(range.end);
    while (next != m_ends.begin() && std::prev(next)->second >= range.first) {
        range = {.first = std::min(range.first, std::prev(next)->first),
                 .end = std::max(range.end, std::prev(next)->second)};
        next = m_ends.erase(std::prev(next));
    }
    m_ends[range.first] = range.end;
}

void GapSet::eraseFrom(Gap first) {
    m_ends.erase(m_ends.lower_bound(first), m_ends.end());
    if (!m_ends.empty()) {
        m_ends.rbegin()->second = std::min(m_ends.rbegin()->second, first);
    }
}

std::optional<GapSet::Range> GapSet::membersAround(Gap gap) const {
    const auto next = m_ends.upper_bound(gap);
    if (next == m_ends.begin() || std::prev(next)->second <= gap) {
        return std::nullopt;
    }
    return Range{.first = std::prev(next)->first, .end = std::prev(next)->second};
}

GapSet::Range GapSet::holeAround(Gap gap) const {
    const auto next = m_ends.upper_bound(gap);
    return {.first = next == m_ends.begin() ? 0 : std::prev(next)->second,
            .end = next == m_ends.end() ? UINT32_MAX : next->first};
}

Gap GapSet::nextHole(Gap gap) const {
    const std::optional<Range> members = membersAround(gap);
    return members ? members->end : gap;
}

bool StepLoop::holds(const QString& file, int line) const {
    return (u'/' + place.file).endsWith(u'/' + file.section(u'/', -1)) && place.line <= line &&
           line <= lastLine;
}

QString StepLoop::text() const {
    const QString owner = functionLabel(place.function).section(u'(', 0, 0);
    QString name = u"the loop at "_s + lineText(place) + (owner.isEmpty() ? QString() : u" in "_s + owner);
    if (!isMeasured) {
        return name;
    }
    const StepNumber count = last() - first() + 1;
    const QString numbers = u"%1 to %2"_s.arg(first()).arg(last());
    return u"%1 %2 of %3: %4"_s.arg(QString::number(count), count == 1 ? u"step"_s : u"steps"_s, name,
                                    counter.isEmpty() ? u"its passes "_s + numbers
                                                      : u"`%1` from %2"_s.arg(counter, numbers));
}

const StepPass* StepLoop::find(StepNumber number) const {
    const auto found = std::ranges::lower_bound(passes, number, {}, &StepPass::number);
    return found != passes.end() && found->number == number ? &*found : nullptr;
}

const LoopBorder* StepLoop::endOf(const StepPass& pass) const {
    const auto next = std::ranges::upper_bound(passes, pass.number, {}, &StepPass::number);
    if (next != passes.end()) {
        return &next->head;
    }
    return exit ? &*exit : nullptr;
}

RunRange::Calls StepLoop::callsOf(const StepPass& pass, const Timeline& timeline) const {
    const LoopBorder* end = endOf(pass);
    const Gap known = std::min(scanned.nextHole(pass.head.gap), timeline.callCount(rank));
    return {.first = pass.head.gap,
            .end = std::max(pass.head.gap, end != nullptr ? std::min(end->gap, known) : known)};
}

bool StepLoop::hasBorderIn(Gap gap) const {
    const auto found =
        std::ranges::lower_bound(passes, gap, {}, [](const StepPass& one) { return one.head.gap; });
    const auto hasHead = [gap](const StepPass& one) { return one.head.gap == gap && one.head.spot; };
    const bool begins =
        std::any_of(found, found + std::min<std::ptrdiff_t>(2, passes.end() - found), hasHead);
    return begins || (exit && exit->gap == gap && exit->spot);
}

std::optional<StepNumber> StepLoop::stepAt(LoopPosition position) const {
    if (exit && (position.gap > exit->gap || (position.gap == exit->gap && position.isAfterExit))) {
        return std::nullopt;
    }
    const auto next = std::ranges::partition_point(passes, [position](const StepPass& one) {
        return one.head.gap < position.gap ||
               (one.head.gap == position.gap && (!one.head.spot || one.head.ordinal < position.visits));
    });
    if (next == passes.begin() || scanned.nextHole(std::prev(next)->head.gap) <= position.gap) {
        return std::nullopt;
    }
    return std::prev(next)->number;
}

std::shared_ptr<const Iterations> StepLoop::iterationsAround(Gap gap, const Timeline& timeline) const {
    const GapSet::Range range = scanned.membersAround(gap).value_or(GapSet::Range());
    std::vector<std::uint32_t> starts;
    std::vector<StepNumber> numbers;
    std::uint32_t end = 0;
    for (const StepPass& pass : passes) {
        if (pass.head.gap < range.first || pass.head.gap >= range.end) {
            continue;
        }
        if (const RunRange::Calls calls = callsOf(pass, timeline); calls.first < calls.end) {
            starts.push_back(calls.first);
            numbers.push_back(pass.number);
            end = calls.end;
        }
    }
    return starts.empty() ? nullptr
                          : std::make_shared<Iterations>(timeline, rank, starts, end, std::move(numbers));
}

} // namespace stopline::replay
