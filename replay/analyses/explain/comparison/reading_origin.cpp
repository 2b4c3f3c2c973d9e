#include "replay/analyses/explain/comparison/reading_origin.h"

#include <deque>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool isClockFunction(const std::string& name) {
    static const QRegularExpression kClock(
        uR"(\b_*(p?mpi_wtime|omp_get_wtime|clock|clock_gettime|gettimeofday|getrusage|times?|gfortran_(cpu_time|system_clock|etime|date_and_time))[_\d]*$|_clock::now)"_s,
        QRegularExpression::CaseInsensitiveOption);
    return QString::fromStdString(name).contains(kClock);
}

} // namespace

Task<NearOrigin> nearOriginOf(Inquest& inquest, OriginChoice value) {
    constexpr int kMostSearches = 16;
    using enum seek::Link::Kind;
    NearOrigin origin = NearOrigin::Computation;
    std::deque<OriginChoice> open{value};
    for (int count = 0; count < kMostSearches && !open.empty(); ++count, open.pop_front()) {
        Trail trail;
        co_await extendQuietly(inquest, trail, open.front());
        const seek::Link& end = trail.chain.answer.links.back();
        const QVector<OriginChoice> operands = trail.values();
        const std::vector<seek::Operand>& all = trail.chain.answer.computation.operands;
        const auto isReading = [](const seek::Operand& one) {
            return one.role == seek::Operand::Role::Result && isClockFunction(one.name);
        };
        if ((end.kind == Produced && isClockFunction(end.by)) || std::ranges::any_of(all, isReading)) {
            co_return NearOrigin::Clock;
        }
        const bool isOpaque =
            end.kind == Produced && operands.isEmpty() && !end.by.starts_with("MPI_") && end.by != "calloc";
        if (end.kind >= Thread || isOpaque ||
            std::ranges::any_of(trail.chain.choices, &OriginChoice::isFinal) ||
            Inquest::isScript(trail.end().location)) {
            origin = NearOrigin::Unknown;
        }
        std::ranges::copy(operands.mid(0, trail.end().isReduction ? 2 : -1), std::back_inserter(open));
    }
    co_return origin;
}

} // namespace stopline::replay
