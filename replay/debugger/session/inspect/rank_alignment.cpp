#include "replay/debugger/session/inspect/rank_alignment.h"

#include "replay/model/describe/words.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool shareFunction(const SourceLocation& one, const SourceLocation& other) {
    // gdb and the symbol table qualify names differently.
    const auto bare = [](const QString& name) { return name.section(u'(', 0, 0).section(u"::"_s, -1); };
    return one.known() && other.known() && bare(one.function) == bare(other.function) &&
           QFileInfo(one.file).fileName() == QFileInfo(other.file).fileName();
}

/// Events do not tell on which side of a loop's end a rank stands between two calls, but its line often does.
std::optional<Moment> momentOf(const RecordingApi& recording, const RankView& view) {
    using enum Moment::Side;
    const Timeline& timeline = recording.timeline();
    const bool stands = view.phase == RankPhase::Stopped || view.phase == RankPhase::Exited;
    const auto call = stands && !view.untraced ? timeline.callAt(view.rank, view.place.event) : std::nullopt;
    if (!call) {
        return std::nullopt;
    }
    if (timeline.isBegin(view.rank, view.place.event)) {
        return Moment{*call, Before};
    }
    if (view.why == StopWhy::Stopline || view.why == StopWhy::RolledBack || view.why == StopWhy::Forwarded) {
        return Moment{*call, After};
    }
    const CallRef next{view.rank, CallIndex{call->call.value() + 1}};
    const bool hasNext = next.call.value() < timeline.callCount(view.rank);
    const SourceLocation last = recording.sourceOf(*call);
    const SourceLocation coming = hasNext ? recording.sourceOf(next) : SourceLocation();
    const bool besideLast = shareFunction(view.location, last);
    if (besideLast && view.location.line <= last.line) {
        return hasNext ? Moment{next, Before} : Moment{*call, NextIteration};
    }
    if (shareFunction(view.location, coming) && view.location.line <= coming.line) {
        return Moment{next, Before};
    }
    return Moment{*call, besideLast ? After : Between};
}

} // namespace

RankAlignment::RankAlignment(Access session)
    : m_shown(session.ranks().shownRank()), m_places(session.ranks().places()) {
    const int ranks = std::min(session.ranks().rankCount(), session.recording().timeline().rankCount());
    for (int rank = 0; rank < ranks; ++rank) {
        m_moments.push_back(momentOf(session.recording(), session.ranks().rank(RankId{rank})));
    }
    if (m_shown.value() < ranks) {
        if (const auto& moment = m_moments[std::size_t(m_shown.value())]) {
            m_alignment.emplace(session.recording().timeline(), *moment);
        }
    }
}

bool RankAlignment::advance(Deadline deadline) {
    if (!m_alignment) {
        return true;
    }
    if (!m_alignment->advance(deadline)) {
        return false;
    }
    while (m_compared < m_moments.size()) {
        const auto& moment = m_moments[m_compared++];
        if (const int order = moment ? m_alignment->iterationOrder(*moment) : 0; order != 0) {
            (order < 0 ? m_earlier : m_later) << moment->call.rank;
        }
        if (deadline.passed()) {
            break;
        }
    }
    return m_compared == m_moments.size();
}

QString RankAlignment::driftText(const QVector<RankId>& ranks) const {
    QStringList parts;
    for (auto [apart, which] : {std::pair(m_earlier, u"an earlier"_s), std::pair(m_later, u"a later"_s)}) {
        apart.removeIf([&ranks](RankId rank) { return !ranks.contains(rank); });
        if (!apart.isEmpty()) {
            parts << u"%1 %2 in %3 iteration"_s.arg(rankListText(apart),
                                                    apart.size() == 1 ? u"is"_s : u"are"_s, which);
        }
    }
    return parts.isEmpty() ? QString() : u"%1 than rank %2"_s.arg(parts.join(u" and "), rankText(m_shown));
}

std::vector<std::optional<Place>> RankAlignment::moves() const {
    std::vector<std::optional<Place>> places(m_moments.size());
    const Cut cut = m_alignment ? m_alignment->nearestCut().cut : Cut();
    for (std::size_t rank = 0; rank < std::min(cut.size(), places.size()); ++rank) {
        const bool level = m_moments[rank] && m_alignment->isLevel(*m_moments[rank]);
        if (RankId(int(rank)) != m_shown && !level && cut[rank].event != m_places[rank].event) {
            places[rank] = cut[rank];
        }
    }
    return places;
}

} // namespace stopline::replay
