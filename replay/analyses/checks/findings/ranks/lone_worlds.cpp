#include "replay/analyses/checks/findings/ranks/lone_worlds.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

void findLoneWorlds(const Evidence& evidence, FindingList& findings) {
    // The world of a spawned job has an id of its own.
    std::map<std::uint64_t, QVector<RankId>> ranksOfWorld;
    for (std::int32_t number = 0; number < evidence.timeline.rankCount(); ++number) {
        const trace::CommInfo& world = evidence.timeline.comm(RankId(number), CommIndex(0));
        if (world.kind == trace::CommKind::World && world.members.size() == 1) {
            ranksOfWorld[world.id] << RankId(number);
        }
    }
    for (const auto& [id, ranks] : ranksOfWorld) {
        if (ranks.size() == 1) {
            continue;
        }
        FindingSide side = evidence.side(CallRef{.rank = ranks.first(), .call = CallIndex(0)});
        side.ranks = ranks;
        const QString text =
            u"The launcher started %1 processes, but MPI_COMM_WORLD has 1 in each, so they never meet. The "
            u"launcher does not fit the program's MPI library."_s;
        Finding& finding = findings.add(FindingKind::Incomplete, text.arg(ranks.size()), {side});
        finding.level = FindingLevel::Error;
        finding.count = 1;
    }
}

} // namespace stopline::replay
