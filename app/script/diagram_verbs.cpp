#include "app/script/diagram_verbs.h"

#include "app/script/analysis_text.h"
#include "app/script/batch.h"
#include "app/script/text.h"
#include "replay/analysis/iteration_search.h"
#include "replay/analysis/logical_clock.h"
#include "replay/describe/time_words.h"

#include <QTimer>

#include <cmath>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Error usageOf(const VerbContext& c) {
    return VerbContext::failure(u"usage: "_s + verbHelp(c.line.name).section(u'\n', 0, 0));
}

Error analysisTimeout() {
    return {ErrorCode::TimedOut, u"the analysis has not finished; allow more time with `within SECONDS`"_s};
}

/// Runs a computation in slices while the event loop goes on.
Status runSlices(const VerbContext& c, const std::function<bool(Deadline)>& slice) {
    QTimer awake;
    awake.start(0);
    bool replaced = false;
    QObject::connect(&c.session, &Session::timelineReplaced, &awake, [&replaced] { replaced = true; });
    if (!c.waitFor([&] { return replaced || slice(Deadline::slice()); })) {
        return analysisTimeout();
    }
    return replaced ? VerbContext::failure(u"the history was replaced meanwhile; try again"_s)
                    : Status(Unit{});
}

template <class Analysis>
Status runAnalysis(const VerbContext& c, Analysis& analysis) {
    return runSlices(c, [&analysis](Deadline deadline) { return analysis.advance(deadline); });
}

/// Reads "KEY VALUE" pairs. Nothing if a key is unknown, repeated or without a value.
std::optional<QHash<QString, QString>> keyValues(const QStringList& words, QStringList keys) {
    QHash<QString, QString> values;
    for (qsizetype i = 0; i < words.size(); i += 2) {
        if (i + 1 == words.size() || !keys.removeOne(words[i])) {
            return std::nullopt;
        }
        values.insert(words[i], words[i + 1]);
    }
    return values;
}

Result<std::uint64_t> communicatorId(const Session& session, const QString& name) {
    bool ok = true;
    const CommIndex index = name == u"world"  ? kCommWorld
                            : name == u"self" ? kCommSelf
                                              : CommIndex{name.toUInt(&ok)};
    const trace::CommInfo& info = session.timeline().comm(session.shownRank(), index);
    if (!ok || info.members.empty()) {
        return VerbContext::failure(
            u"rank %1 has no communicator `%2`; give world, self or a number that `events` prints"_s.arg(
                rankText(session.shownRank()), name));
    }
    return info.id;
}

} // namespace

std::optional<Status> DiagramVerbs::perform(const VerbContext& context) {
    static const std::map<QStringView, Status (DiagramVerbs::*)(const VerbContext&)> verbs{
        {u"filter", &DiagramVerbs::filter},       {u"range", &DiagramVerbs::range},
        {u"calls", &DiagramVerbs::calls},         {u"matrix", &DiagramVerbs::statistics},
        {u"profile", &DiagramVerbs::statistics},  {u"iterations", &DiagramVerbs::iterations},
        {u"iteration", &DiagramVerbs::iteration}, {u"zoom", &DiagramVerbs::view},
        {u"picture", &DiagramVerbs::view}};
    const auto verb = verbs.find(context.line.name);
    if (verb == verbs.end()) {
        return std::nullopt;
    }
    if (context.session.rankCount() == 0) {
        return VerbContext::failure(u"there is no history; run the job or open a recording"_s);
    }
    if (!m_receiver) {
        m_receiver = std::make_unique<QObject>();
        QObject::connect(&context.session, &Session::timelineReplaced, m_receiver.get(),
                         [this] { m_range = {}; });
    }
    m_diagram = context.window != nullptr ? context.window->diagram() : nullptr;
    if (m_diagram != nullptr) {
        if (!context.waitFor([this] { return !m_diagram->busy(); })) {
            return analysisTimeout();
        }
        m_range = m_diagram->range();
    }
    return (this->*verb->second)(context);
}

Status DiagramVerbs::filter(const VerbContext& c) {
    const auto values =
        keyValues(c.line.rest == u"off" ? QStringList() : c.line.words, {u"comm"_s, u"tag"_s, u"rank"_s});
    if (!values) {
        return usageOf(c);
    }
    CallFilter wanted;
    if (values->contains(u"tag"_s)) {
        bool ok = false;
        wanted.tag = values->value(u"tag"_s).toInt(&ok);
        if (!ok || *wanted.tag < 0) {
            return VerbContext::failure(
                u"a tag is a number from 0 on, not `%1`"_s.arg(values->value(u"tag"_s)));
        }
    }
    if (values->contains(u"comm"_s)) {
        const auto id = communicatorId(c.session, values->value(u"comm"_s));
        if (!id) {
            return id.error();
        }
        wanted.comm = id.value();
    }
    if (values->contains(u"rank"_s)) {
        const auto ranks = c.ranks(values->value(u"rank"_s));
        if (!ranks) {
            return ranks.error();
        }
        wanted.ranks.assign(ranks.value().begin(), ranks.value().end());
        std::ranges::sort(wanted.ranks);
    }
    m_filter = wanted;
    if (m_diagram != nullptr) {
        m_diagram->setFilter(m_filter);
    }
    return Unit{};
}

Status DiagramVerbs::range(const VerbContext& c) {
    if (c.line.rest == u"all") {
        m_range = {};
        if (m_diagram != nullptr) {
            m_diagram->clearRange();
        }
        return Unit{};
    }
    const bool byTime = c.line.words.first() == u"time";
    bool fromOk = false;
    bool toOk = false;
    const double from = c.line.words.value(1).toDouble(&fromOk);
    const double to = c.line.words.value(2).toDouble(&toOk);
    if (!fromOk || !toOk || (!byTime && c.line.words.first() != u"events")) {
        return usageOf(c);
    }
    if (const double most = byTime ? 1e9 : 1e12; !(0 <= from && from <= to && to <= most)) {
        return VerbContext::failure(u"needs 0 <= FROM <= TO <= %1"_s.arg(most));
    }
    const RunRange::Events events{EventIndex{std::uint64_t(from)}, EventIndex{std::uint64_t(to) + 1}};
    const auto nanoseconds = [](double seconds) { return TimeNs(std::llround(seconds * 1e9)); };
    if (m_diagram != nullptr) {
        byTime ? m_diagram->selectTimes(nanoseconds(from), nanoseconds(to)) : m_diagram->selectEvents(events);
    } else {
        m_range = byTime ? RunRange::ofTime(c.session.timeline(), nanoseconds(from), nanoseconds(to))
                         : RunRange(std::vector(std::size_t(c.session.rankCount()), events));
    }
    return Unit{};
}

Status DiagramVerbs::calls(const VerbContext& c) {
    constexpr qsizetype kMostLines = 10'000;
    const auto ranks = c.ranks(c.line.rest);
    const Timeline& timeline = c.session.timeline();
    LogicalClock clock(timeline);
    Status status = ranks ? runAnalysis(c, clock) : ranks.error();
    for (qsizetype i = 0; status && i < ranks.value().size(); ++i) {
        const RankId rank = ranks.value()[i];
        RunRange::Calls rest = m_filter.hasRank(rank) ? m_range.calls(timeline, rank) : RunRange::Calls{};
        status = runSlices(c, [&](Deadline deadline) {
            while (rest.first < rest.end && c.out.size() <= kMostLines) {
                const CallRef ref{rank, CallIndex{rest.first++}};
                if (const Call call = timeline.call(ref); m_filter.passes(timeline, ref, call.beginDetails)) {
                    const QString end =
                        call.end.value() == 0 ? QString() : QString::number(clock.step(rank, call.end));
                    c.out << u"[%1] %2 steps %3-%4 %5 at %6"_s.arg(rankText(rank))
                                 .arg(call.begin.value())
                                 .arg(clock.step(rank, call.begin))
                                 .arg(end, detailsText(timeline.details(rank, call.beginDetails)),
                                      c.tidy(siteText(c.session, ref)));
                }
                if (deadline.passed()) {
                    return false;
                }
            }
            return true;
        });
    }
    if (c.out.size() > kMostLines) {
        c.out.last() =
            u"… only the first %1 calls are listed; narrow them with `range` or `filter`"_s.arg(kMostLines);
    }
    if (status && m_diagram != nullptr) {
        m_diagram->showPanel(c.line.name);
    }
    return status;
}

Status DiagramVerbs::statistics(const VerbContext& c) {
    RangeProfile profile(c.session.timeline(), m_range, m_filter);
    if (Status status = runAnalysis(c, profile); !status) {
        return status;
    }
    const bool matrix = c.line.name == u"matrix";
    if (matrix) {
        for (const Traffic& pair : profile.traffic()) {
            c.out << u"%1 -> %2: messages %3, bytes %4"_s.arg(rankText(pair.sender), rankText(pair.receiver))
                         .arg(pair.messages)
                         .arg(pair.bytes);
        }
    } else {
        for (const SiteTime& site : sitesOf(c.session, profile)) {
            c.out << u"%1 at %2: calls %3, total %4, longest %5 (rank %6)"_s.arg(
                functionText(site.function), c.tidy(QString::fromStdString(site.place)),
                QString::number(site.calls), durationText(site.total), durationText(site.longest),
                rankText(site.longestCall.rank));
        }
    }
    if (c.out.isEmpty()) {
        c.out << (matrix ? u"no messages"_s : u"no calls"_s);
    }
    if (m_diagram != nullptr) {
        m_diagram->showPanel(c.line.name);
    }
    return Unit{};
}

Status DiagramVerbs::iterations(const VerbContext& c) {
    const auto ranks = c.ranks(c.line.rest);
    if (!ranks) {
        return ranks.error();
    }
    for (const RankId rank : ranks.value()) {
        IterationSearch search(c.session.timeline(), rank, 0);
        if (Status status = runAnalysis(c, search); !status) {
            return status;
        }
        if (search.loops().empty()) {
            c.out << u"[%1] no repeating calls"_s.arg(rankText(rank));
        }
        for (std::size_t i = 0; i < search.loops().size(); ++i) {
            c.out << u"[%1] loop %2: %3"_s.arg(rankText(rank))
                         .arg(i + 1)
                         .arg(c.tidy(loopText(c.session, rank, search.loops()[i])));
            if (const auto first = search.iterations()->nextDiffering(0); first && i == 0) {
                c.out.last() +=
                    u"; %1 differing, first %2"_s.arg(search.iterations()->differingCount()).arg(*first);
            }
        }
    }
    return Unit{};
}

Status DiagramVerbs::iteration(const VerbContext& c) {
    const auto values = keyValues(c.line.words.mid(1), {u"loop"_s, u"rank"_s});
    const bool differs = c.line.words.first() == u"differs";
    std::uint32_t number = c.line.words.first().toUInt();
    const std::size_t loop = values ? values->value(u"loop"_s, u"1"_s).toUInt() : 0;
    if (loop == 0 || (number == 0 && !differs)) {
        return usageOf(c);
    }
    const auto ranks =
        c.ranks(values->value(u"rank"_s, differs ? QString() : rankText(c.session.shownRank())));
    if (!ranks || (!differs && ranks.value().size() != 1)) {
        return ranks ? VerbContext::failure(u"an iteration number needs one rank"_s) : ranks.error();
    }
    const Timeline& timeline = c.session.timeline();
    DifferenceSearch search(timeline, {ranks.value().begin(), ranks.value().end()}, loop - 1);
    if (Status status = runAnalysis(c, search); !status) {
        return status;
    }
    const auto found = search.earliest();
    if (!found) {
        return VerbContext::failure(u"there is no loop %1; `iterations` lists the loops"_s.arg(loop));
    }
    number = differs ? found->nextDiffering(0).value_or(0) : number;
    if (number == 0) {
        c.out << u"no iteration differs"_s;
        return Unit{};
    }
    const RankId rank = found->rank();
    if (number > found->count()) {
        return VerbContext::failure(
            u"rank %1 has only %2 iterations"_s.arg(rankText(rank)).arg(found->count()));
    }
    c.out << u"[%1] %2"_s.arg(rankText(rank), c.tidy(iterationText(c.session, *found, number)));
    const auto [from, to] = found->bounds(number);
    m_range = RunRange::ofTime(timeline, timeline.axisTime(rank, from), timeline.axisTime(rank, to));
    m_range.setEvents(rank, {from, to});
    if (m_diagram != nullptr) {
        m_diagram->showIteration(rank, loop - 1, number);
    }
    return Unit{};
}

Status DiagramVerbs::view(const VerbContext& c) {
    const QString& word = c.line.words.first();
    const QString wrong = m_diagram == nullptr     ? u"needs the window"_s
                          : c.line.name == u"zoom" ? m_diagram->zoom(word)
                                                   : m_diagram->savePicture(word);
    return wrong.isEmpty() ? Status(Unit{}) : VerbContext::failure(wrong);
}

} // namespace stopline::app
