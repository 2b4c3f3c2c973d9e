#include "replay/analyses/explain/comparison/typed_file.h"

#include "replay/analyses/explain/plans/written_values.h"

namespace stopline::replay {

Task<explain::OutputComparison> TypedFile::compare(explain::GoodFile good, explain::FileRules rules) {
    constexpr int kMostSearches = 6; // each one replays the whole run
    for (;;) {
        rules.runs.clear();
        for (const auto& [offset, type] : m_types) {
            rules.runs.push_back({.offset = offset, .type = type});
        }
        const std::function<explain::OutputComparison()> work =
            std::bind_front(explain::compareFile, m_path, good, rules);
        const explain::OutputComparison found = co_await Inquest::inBackground(work);
        if (found.untyped.rest.empty() || m_searches == kMostSearches || rules.deadline.hasExpired()) {
            co_return found;
        }
        ++m_searches;
        const data_files::RawRun run = co_await findRun(found.untyped);
        m_types[run.offset] = run.type;
    }
}

/// The journal does not tell which rank has written a file, so the best fit of all ranks counts.
Task<data_files::RawRun> TypedFile::findRun(data_files::RawSpot spot) {
    const std::uint64_t allBytes = spot.before.size() + spot.rest.size();
    experiment::WrittenType best;
    for (int number = 0; number < m_inquest.timeline().rankCount() && best.matchingBytes < allBytes;
         ++number) {
        const RankId rank(number);
        const auto question = questions::writtenType(spot, lastCallEvent(m_inquest, rank));
        const Result<experiment::WrittenType> own = co_await attempt(m_inquest.ask(rank, question));
        if (own && own.value().matchingBytes > best.matchingBytes) {
            best = own.value();
        }
    }
    co_return data_files::RawRun{.offset = spot.offset - std::min(spot.offset, best.offsetInNumber),
                                 .type = best.type};
}

} // namespace stopline::replay
