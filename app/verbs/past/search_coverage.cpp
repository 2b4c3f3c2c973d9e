#include "app/verbs/past/search_coverage.h"

#include "app/verbs/operations.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/api/scan_api.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

Coverage coverageOfPast(const Context& c, const QVector<RankId>& ranks) {
    std::map<RankId, seek::ScanRange> ranges;
    for (const RankId rank : ranks) {
        ranges.try_emplace(rank);
    }
    return c.session.pastValues().scans().coverage(ranges);
}

Coverage coverageOfChain(const Context& c) {
    const QVector<OriginLink>& links = c.session.origin().chain().links;
    QVector<RankId> ranks;
    std::ranges::transform(links, std::back_inserter(ranks), &OriginLink::rank);
    Coverage coverage = coverageOfPast(c, ranks);
    if (!links.isEmpty() && links.last().kind == seek::Link::Kind::Unknown) {
        coverage.addGap(Coverage::Limit::Unfinished, u"the origin is "_s + links.last().what,
                        {links.last().rank});
    }
    return coverage;
}

Task<> awaitCoveredSearch(Context& c, Status begun, std::function<Coverage()> ofResult) {
    c.reply.set(u"coverage",
                Coverage::none(Coverage::Limit::Unfinished, u"the search has no result"_s).toJson());
    co_await awaitSearch(c, std::move(begun));
    c.reply.set(u"coverage", ofResult().toJson());
    co_return Unit{};
}

} // namespace stopline::app
