#include "app/panels/output/future_output.h"

#include "replay/debugger/session/steps/patient_query.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/protocol/search_requests.h"

#include <algorithm>
#include <utility>

namespace stopline::app {

using namespace replay;

void FutureOutput::noteArrivals() {
    for (auto index = m_lines.empty() ? 0 : std::ssize(m_arrivals); index < m_log.lines().size(); ++index) {
        const OutputLine& line = m_log.lines()[index];
        m_lines[{line.rank, line.stream}].push_back(index);
        if (index == std::ssize(m_arrivals)) {
            const bool lives = line.rank.value() >= 0 && m_session.ranks().jobExists();
            m_arrivals.push_back(lives ? m_session.ranks().live(line.rank).place.event : EventIndex(0));
        }
    }
}

void FutureOutput::clear() {
    const qint64 gone = m_log.dropped() - std::exchange(m_dropped, m_log.dropped());
    m_arrivals.erase(m_arrivals.begin(), gone > 0 && gone < std::ssize(m_arrivals) ? m_arrivals.begin() + gone
                                                                                   : m_arrivals.end());
    m_tasks.cancel();
    m_isSearching = false;
    m_lines.clear();
    m_printed.clear();
    m_borders.clear();
}

/// A replay that is under way ends first, since its answer stays useful.
void FutureOutput::update() {
    m_isOutdated = m_isSearching;
    if (!m_isSearching && m_session.control().operation().isEmpty()) {
        m_isSearching = true;
        m_tasks.start(findBorders(), [this](const Status& /*done*/) {
            m_isSearching = false;
            if (m_isOutdated) {
                update();
            } else {
                m_changed();
            }
        });
    }
}

bool FutureOutput::isAhead(qsizetype index) const {
    const OutputLine line = m_log.lines().value(index);
    const auto border = m_borders.find({line.rank, line.stream});
    return border != m_borders.end() && index >= border->second;
}

Task<bool> FutureOutput::isPrinted(qsizetype index, bool replays) {
    const OutputLine line = m_log.lines().at(index);
    const RankView view = m_session.ranks().rank(line.rank);
    if (replays && !m_printed.contains(index) && m_session.searches().hasSeeker(line.rank)) {
        const auto isEqual = [&line](const OutputLine& one) {
            return one.rank == line.rank && one.stream == line.stream && one.text == line.text;
        };
        seek::OutputRequest query;
        query.text = line.text.toStdString();
        query.stream = line.stream;
        query.nearEvent = m_arrivals[std::size_t(index)].value();
        if (std::ranges::count_if(m_log.lines(), isEqual) > 1) {
            query.occurrence =
                quint64(std::count_if(m_log.lines().begin(), m_log.lines().begin() + index + 1, isEqual));
        }
        const seek::Query request = query;
        const seek::Answer answer = co_await askAfterOthers(m_session.searches(), line.rank, request);
        if (answer.dropped == seek::Answer::Dropped::GaveWay) {
            m_isOutdated = true;
            co_return failure(QStringLiteral("a search has taken over"));
        }
        m_printed[index] = answer.resultOf<seek::OutputRequest>();
        if (m_isOutdated) {
            co_return failure(QStringLiteral("the ranks have moved"));
        }
    }
    const auto known = m_printed.find(index);
    if (known == m_printed.end() || known->second.event == 0) {
        co_return m_arrivals[std::size_t(index)] <= view.place.event;
    }
    const seek::Spot& spot = known->second;
    // Between two calls, the end of a time step comes before the beginning of the next one.
    const QString file = QString::fromStdString(spot.file);
    const StepLoop* loop = m_session.timeSteps().chosen(line.rank);
    const auto orderOf = [&](int number) {
        return std::pair(loop != nullptr && loop->holds(file, spot.line) && loop->holds(file, number) &&
                             number <= loop->firstCallLine,
                         number);
    };
    const auto nameOf = [](const QString& function) {
        return function.section(u'(', 0, 0).section(u':', -1);
    };
    const bool inOneFunction =
        file == view.location.file &&
        (nameOf(QString::fromStdString(spot.function)) == nameOf(view.location.function) ||
         (loop != nullptr && loop->holds(file, spot.line) && loop->holds(file, view.location.line)));
    const bool comesNext =
        view.why == StopWhy::Stopline || (inOneFunction && orderOf(spot.line) > orderOf(view.location.line));
    co_return spot.event < view.place.event.value() || (spot.event == view.place.event.value() && !comesNext);
}

Task<> FutureOutput::findBorders() {
    constexpr TimeNs kShortRun = 10'000'000'000;
    constexpr int kMostReplayedRanks = 8;
    std::map<Stream, qsizetype> borders;
    for (const auto& entry : m_lines) {
        const RankId rank = entry.first.first;
        if (rank.value() < 0 || !m_session.ranks().brief(rank).past) {
            continue;
        }
        const Timeline& timeline = m_session.recording().timeline();
        const bool replays = timeline.axisTime(rank, timeline.lastEvent(rank)) <= kShortRun &&
                             m_log.dropped() == 0 && m_session.ranks().rank(rank).build == 0 &&
                             (rank.value() < kMostReplayedRanks || rank == m_session.ranks().shownRank());
        std::size_t low = 0;
        for (std::size_t high = entry.second.size(); low < high;) {
            const std::size_t middle = (low + high) / 2;
            const bool printed = co_await isPrinted(entry.second[middle], replays);
            (printed ? low : high) = printed ? middle + 1 : middle;
        }
        if (low < entry.second.size()) {
            borders[entry.first] = entry.second[low];
        }
    }
    m_borders = borders;
    co_return Unit{};
}

} // namespace stopline::app
