#include "replay/session/explain/heap_damage.h"

#include "replay/session/api/memory_api.h"

#include <QRegularExpression>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

Task<QString> allocatorOfFailure(Inquest& inquest) {
    static const QRegularExpression kAllocator(
        u"^(?:__GI_)?(?:__libc_)?(malloc|calloc|realloc|c?free|memalign|posix_memalign|aligned_alloc)$"_s);
    const std::optional<RankView> failed = inquest.ending.failed;
    if (!failed || inquest.ending.signal == 0 || failed->phase != RankPhase::Stopped) {
        co_return QString();
    }
    Future<Result<QVector<mi::Frame>>> reply;
    inquest.session.inspector.stack(failed->rank, reply.handler());
    const Result<QVector<mi::Frame>> frames = co_await reply;
    for (const mi::Frame& frame : frames ? frames.value() : QVector<mi::Frame>()) {
        if (const QRegularExpressionMatch match = kAllocator.match(frame.function); match.hasMatch()) {
            co_return match.captured(1);
        }
    }
    co_return QString();
}

bool damagesHeapOfFailedRank(const Inquest& inquest, const Finding& finding) {
    if (!inquest.ending.failed || finding.sides.empty() || finding.sides.front().sighting.empty()) {
        return false;
    }
    const RankId failed = inquest.ending.failed->rank;
    const auto isDamage = [&finding](const memory::Problem& problem) {
        return problem.damagesHeap() && problem.sighting == finding.sides.front().sighting;
    };
    // A finding of several ranks has the sighting of only one.
    return finding.ranks.contains(failed) &&
           std::ranges::any_of(inquest.session.memory.ranks(), [&isDamage](const RankMemory& one) {
               return std::ranges::any_of(one.problems, isDamage);
           });
}

} // namespace stopline::replay
