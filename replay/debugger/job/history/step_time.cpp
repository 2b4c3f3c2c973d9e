#include "replay/debugger/job/history/step_time.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/launcher/launcher.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_lookup.h"

#include <QCoreApplication>
#include <QFile>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>

#include <algorithm>
#include <csignal>
#include <sys/prctl.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The time steps that one interval of the history has.
struct IntervalSteps {
    std::int64_t first = 0;
    std::int64_t last = -1;
    QString counter = {};
    QString loop = {};
    bool hasEnded = false;
    // These are as StepTime::frontier. They are empty if the call is not here.
    std::vector<std::uint64_t> nextStep = {}; ///< It is for the step after the wanted one.
    std::vector<std::uint64_t> loopExit = {};
    QString problem = {}; ///< It says why there are no steps.
};

Result<QByteArray> runStopline(const QStringList& arguments, const QString& input) {
    QProcess stopline;
    stopline.setChildProcessModifier([] { ::prctl(PR_SET_PDEATHSIG, SIGTERM); });
    QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
    environment.insert(u"STOPLINE_HISTORY_PATIENCE"_s, u"0"_s); // a part must answer from its own time
    stopline.setProcessEnvironment(environment);
    stopline.start(QCoreApplication::applicationFilePath(), arguments);
    stopline.write(input.toUtf8());
    stopline.closeWriteChannel();
    if (!stopline.waitForFinished(-1) || stopline.exitStatus() != QProcess::NormalExit ||
        stopline.exitCode() != 0) {
        QString said = QString::fromLocal8Bit(stopline.readAllStandardError()).trimmed().section(u'\n', -1);
        said.chop(said.endsWith(u'.') ? 1 : 0);
        return failure(u"the search for the time step has failed (%1)"_s.arg(
            said.isEmpty() ? stopline.errorString() : said));
    }
    return stopline.readAllStandardOutput();
}

std::vector<std::uint64_t> eventsOfJson(const QJsonValue& list) {
    std::vector<std::uint64_t> events;
    for (const auto& event : list.toArray()) {
        events.push_back(std::uint64_t(event.toInteger()));
    }
    return events;
}

IntervalSteps stepsOfReplies(const QByteArray& replies) {
    IntervalSteps steps;
    for (const QByteArray& line : replies.split('\n')) {
        const QJsonObject reply = QJsonDocument::fromJson(line).object();
        const QJsonObject data = reply[u"data"].toObject();
        if (reply[u"verb"] == u"goto-time-step"_s) {
            steps.nextStep = eventsOfJson(data[u"frontier"]);
        } else if (reply[u"verb"] == u"time-steps"_s) {
            steps.problem = reply[u"error"][u"message"].toString();
            steps.loopExit = eventsOfJson(data[u"frontier"]);
        }
        for (const auto& entry : data[u"loops"].toArray()) {
            if (const QJsonObject loop = entry.toObject(); loop[u"chosen"].toBool()) {
                steps.first = loop[u"first"].toInteger();
                steps.last = loop[u"last"].toInteger();
                steps.counter = loop[u"counter"].toString();
                steps.hasEnded = loop[u"ended"].toBool();
                steps.loop =
                    u"%1:%2"_s.arg(loop[u"file"].toString().section(u'/', -1)).arg(loop[u"line"].toInt());
            }
        }
    }
    return steps;
}

class StepTimeFinder {
  public:
    StepTimeFinder(const StoredHistory& history, const StepTimeSearch& search)
        : m_history(history), m_search(search), m_step(search.options.step.value_or(0)) {
        for (const history::ImageSet& set : history.index.completeSets()) {
            m_borders.push_back(set.timeNs);
        }
        // An interval that is much shorter than the others may hold no whole step.
        const std::size_t sets = m_borders.size();
        if (sets > 1 &&
            4 * (history.endNs() - m_borders.back()) < m_borders[sets - 1] - m_borders[sets - 2]) {
            m_borders.pop_back();
        }
        m_borders.push_back(history.endNs());
    }

    Result<StepTime> run() {
        std::size_t low = 0;
        std::size_t high = m_borders.size() - 1;
        QString limit;
        for (std::size_t next = (high - 1) / 2; low < high;) {
            const Result<IntervalSteps> read = stepsOf(next);
            if (!read) {
                return read.error();
            }
            const IntervalSteps& steps = read.value();
            const bool isEmpty = steps.last < steps.first;
            const bool isLastInterval = next + 2 == m_borders.size();
            if (!isEmpty && steps.counter.isEmpty() &&
                (next != 0 || (m_step >= steps.last && !isLastInterval))) {
                return refusal(u"the loop at %1 has no counter that can be read"_s.arg(steps.loop));
            }
            const bool endsHere =
                m_step < steps.last || (m_step == steps.last && (steps.hasEnded || next + 1 == high));
            // The head of the first step can lie just before the interval.
            if (!isEmpty && endsHere &&
                (m_step >= steps.first || (m_step + 1 == steps.first && next == low && low > 0))) {
                return endOfStep(steps, next);
            }
            // An interval without steps belongs to the setup, unless steps have been seen before it.
            const bool liesEarlier = isEmpty ? m_hasEarlierSteps : m_step < steps.first;
            (liesEarlier ? high : low) = liesEarlier ? next : next + 1;
            m_hasEarlierSteps = m_hasEarlierSteps || (!isEmpty && !liesEarlier);
            if (!isEmpty) {
                limit = liesEarlier ? u"its first time step is %1"_s.arg(steps.first)
                                    : u"its last time step is %1"_s.arg(steps.last);
            } else if (limit.isEmpty() && low == high) {
                return refusal(steps.problem.isEmpty() ? u"the history has no time loop"_s
                                                       : steps.problem.section(u';', 0, 0));
            }
            next = std::clamp(isEmpty ? (low + high) / 2 : likelyInterval(steps, next), low,
                              std::max(high, low + 1) - 1);
        }
        return refusal(u"the history does not have time step %1; %2"_s.arg(QString::number(m_step), limit));
    }

  private:
    static Error refusal(const QString& why) {
        return {ErrorCode::Unavailable, why + u". Give --at a time"_s};
    }

    /// It assumes that all steps take as long as those of this interval.
    [[nodiscard]] std::size_t likelyInterval(const IntervalSteps& steps, std::size_t interval) const {
        const double perStep = double(m_borders[interval + 1] - m_borders[interval]) /
                               double(std::max<std::int64_t>(steps.last - steps.first, 1));
        const double time = double(m_borders[interval]) + perStep * double(m_step + 1 - steps.first);
        const auto next =
            std::ranges::upper_bound(m_borders, time, {}, [](std::int64_t one) { return double(one); });
        return std::size_t(std::max<std::ptrdiff_t>(next - m_borders.begin() - 1, 0));
    }

    [[nodiscard]] Result<IntervalSteps> stepsOf(std::size_t interval) const {
        using std::chrono::milliseconds;
        using std::chrono::nanoseconds;
        const ExtractionOptions& options = m_search.options;
        m_search.say(u"Reading the time steps from %1 to %2."_s.arg(jobTimeText(m_borders[interval]),
                                                                    jobTimeText(m_borders[interval + 1])));
        const QString part = m_search.folder + u"/steps.stopline"_s;
        const milliseconds end = std::chrono::ceil<milliseconds>(nanoseconds(m_borders[interval + 1]));
        const milliseconds length = std::max(
            std::chrono::floor<milliseconds>(end - nanoseconds(m_borders[interval])), milliseconds(1));
        QStringList extraction{u"replay"_s, m_search.recording,
                               u"--at"_s,   u"%1ms"_s.arg(end.count()),
                               u"--last"_s, u"%1ms"_s.arg(length.count()),
                               u"--save"_s, QString::number(m_search.rank),
                               u"-o"_s,     part};
        if (!options.logDirectory.isEmpty()) {
            extraction << u"--log-directory"_s << options.logDirectory;
        }
        if (!options.launcher.isEmpty()) {
            extraction << u"--launcher"_s << agent::joinWords(options.launcher);
        }
        QFile::remove(part);
        if (const Result<QByteArray> extracted = runStopline(extraction, {}); !extracted) {
            return extracted.error();
        }
        const QString script =
            u"focus %1\n-time-steps %2 within 86400\n-goto-time-step %3 within 86400\n"_s.arg(
                QString::number(m_search.rank), options.stepLoop, QString::number(m_step + 1));
        const Result<QByteArray> replies =
            runStopline({u"--batch"_s, u"-"_s, u"--json"_s, u"open"_s, part}, script);
        QFile::remove(part);
        return replies ? Result<IntervalSteps>(stepsOfReplies(replies.value())) : replies.error();
    }

    [[nodiscard]] Result<StepTime> endOfStep(const IntervalSteps& steps, std::size_t interval) const {
        const std::vector<std::uint64_t>& frontier = m_step == steps.last ? steps.loopExit : steps.nextStep;
        std::optional<std::int64_t> earliestNs;
        std::optional<std::int64_t> endNs;
        try {
            if (m_search.rank < std::ssize(frontier)) {
                const std::uint64_t event = frontier[std::size_t(m_search.rank)];
                earliestNs =
                    history::timeBeforeEvent(m_history.folder, m_history.index, m_search.rank, event);
                endNs = history::timeOfEvent(m_history.folder, m_history.index, m_search.rank, event);
            }
        } catch (const history::HistoryError& error) {
            return refusal(fromNative(error.what()));
        }
        const std::int64_t borderNs = m_borders[m_step < steps.first ? interval : interval + 1];
        const auto end =
            std::chrono::ceil<std::chrono::milliseconds>(std::chrono::nanoseconds(endNs.value_or(borderNs)));
        return StepTime{.earliestEndNs = earliestNs.value_or(INT64_MAX),
                        .end = end,
                        .frontier = frontier,
                        .text = u"Time step %1 of the loop at %2 ends at %3 on rank %4."_s.arg(
                            QString::number(m_step), steps.loop,
                            jobTimeText(std::chrono::nanoseconds(end).count()),
                            QString::number(m_search.rank))};
    }

    const StoredHistory& m_history;
    const StepTimeSearch& m_search;
    std::int64_t m_step;
    std::vector<std::int64_t> m_borders; ///< These are the times of the sets, and the end of the history.
    bool m_hasEarlierSteps = false;      ///< Some interval has had only steps before the wanted one.
};

} // namespace

Result<StepTime> timeOfStep(const StoredHistory& history, const StepTimeSearch& search) {
    return StepTimeFinder(history, search).run();
}

} // namespace stopline::replay
