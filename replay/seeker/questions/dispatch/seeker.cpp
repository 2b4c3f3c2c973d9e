#include "replay/seeker/questions/dispatch/seeker.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/protocol/past_start.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/trust/live_stop.h"
#include "replay/seeker/mechanisms/search/trust/operators.h"

namespace stopline::seek {

Answer Seeker::answer(const Question& question, const Query& query) {
    const Asked asked{.inquiry = m_inquiry, .search = m_search, .query = query};
    Answer result;
    if (question.preparation == Preparation::None) {
        question.handler(asked, result);
        return result;
    }
    m_inquiry.doubts.clear();
    m_inquiry.passes = 0;
    STOPLINE_LOG("query ", m_inquiry.context.number, " of kind ", query.name(), " from ", query.mark.text());
    std::string key;
    const auto begin = std::chrono::steady_clock::now();
    try {
        m_inquiry.tick();
        m_replays.refresh();
        key = AnswerCache::keyOf(query, m_inquiry, m_replays);
        if (const Answer* known = m_answers.find(key)) {
            return *known;
        }
        const Replays::Reuse reuse(m_replays);
        prepare(question.preparation, query);
        question.handler(asked, result);
    } catch (const SearchError& error) {
        result.error = error.what();
        if (error.isAtStartOfPast && result.result.size() == 0) {
            result.result = wire::Box::of(PastStart());
        }
    } catch (const std::exception& error) {
        result.error = std::string("cannot be searched: ") + error.what();
    }
    try {
        judge(query, std::chrono::steady_clock::now() - begin);
    } catch (const std::exception& error) {
        STOPLINE_LOG("the replays stay unchecked: ", error.what());
    }
    // The thread pool of NumPy's BLAS is no reason for doubt.
    if (m_inquiry.doubts.hasThreads() &&
        PythonSearch::hasOneThread(m_inquiry.shown() != 0 ? m_inquiry.shown()
                                                          : m_replays.roots().back().slot->pid.load())) {
        m_inquiry.doubts.erase(Doubt::Kind::Threads);
    }
    result.doubts = m_inquiry.doubts;
    STOPLINE_LOG("answer ", m_inquiry.context.number, " after ", m_inquiry.passes, " hits: ",
                 result.error.empty() ? diagnostics::joinText("a result of ", result.result.size(), " bytes")
                                      : result.error);
    for (const std::string& doubt : result.doubts.texts()) {
        STOPLINE_LOG("doubt: ", doubt);
    }
    if (m_inquiry.trust.state() == trust::State::Unchecked) { // the cache has no report
        m_answers.add(key, result);
    }
    return result;
}

void Seeker::judge(const Query& query, std::chrono::nanoseconds searchTime) {
    constexpr int kSearchPerCheck = 8;
    m_races.allow(searchTime / kSearchPerCheck);
    trust::Report& report = m_inquiry.trust;
    if (!report.hasReplayed()) {
        return;
    }
    const LastHitRequest hit = query.as<LastHitRequest>().value_or(LastHitRequest());
    for (const Site& site : hit.sites) {
        doubtCodeOfOperator(m_inquiry, m_image, site.address);
    }
    if (m_inquiry.doubts.contains(Doubt::Kind::OtherValue)) {
        doubtAnyOperator(m_inquiry, m_image);
    }
    if (const auto race = searchedBuild == 0 && m_image.hasLines() ? m_races.within(report) : std::nullopt) {
        report.raise(*race);
        m_inquiry.doubts.erase(Doubt::Kind::OtherValue);
    }
    if (searchedBuild == 0 && !m_inquiry.doubts.contains(Doubt::Kind::OtherValue) &&
        m_unset.explain(report, searchTime + std::chrono::seconds(1))) {
        m_inquiry.doubts.withdraw(std::exchange(report.doubt, {}).reason);
        report.signs = 0;
    }
    const trust::Doubt& doubt = report.doubt;
    if (doubt.sign != trust::Sign::None && doubt.sign != trust::Sign::Diverged &&
        doubt.sign != trust::Sign::MissedStop) {
        const std::string line = lineOfSite(m_image, doubt.site);
        m_inquiry.doubts.reword(doubt.reason, line.empty() ? doubt.reason : doubt.reason + " (" + line + ")");
    }
}

void Seeker::prepare(Preparation preparation, const Query& query) {
    const QueryContext& context = m_inquiry.context;
    m_inquiry.coverage =
        Coverage(double(context.end.calls + 1) -
                 double(std::min(m_replays.roots().front().firstSegment, context.end.calls)));
    // A checkpoint has no breakpoints in its code, and outlives the rank.
    const int newest = m_replays.roots().back().slot->pid.load();
    m_image.map(newest);
    if (preparation == Preparation::Lines) {
        m_image.readLines(newest, query.libraries, m_inquiry.tick);
    }
}

} // namespace stopline::seek
