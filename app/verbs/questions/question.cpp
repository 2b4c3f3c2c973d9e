#include "app/verbs/questions/question.h"

#include "app/dispatch/front_end_state.h"
#include "app/dispatch/rank_lists.h"
#include "app/dispatch/saved_rank_wait.h"
#include "app/verbs/operations.h"
#include "app/verbs/past/history_steps.h"
#include "app/verbs/past/step_waits.h"
#include "app/verbs/state/source_library.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/debugger/session/inspect/visit_values.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> limitToSteps(Context& c, const QuestionLine& line, RankRanges& ranges) {
    if (line.lastStep < line.firstStep) {
        co_return failure(u"the range of steps %1-%2 is reversed; write `steps %2-%1`"_s.arg(
            QString::number(line.firstStep), QString::number(line.lastStep)));
    }
    QVector<RankId> ranks;
    for (const auto& one : ranges) {
        ranks << one.first;
    }
    const StepSpan span{.first = line.firstStep, .last = line.lastStep};
    const StepNeeds needs{.isPatient = true, .steps = {span.first, span.last}};
    co_await awaitTimeSteps(c, ranks, needs);
    for (const RankId rank : std::as_const(ranks)) {
        co_await timeLoopOfRank(c, rank);
        ranges[rank] = co_await c.session.timeSteps().limit(rank, ranges[rank], span);
        noteCountedSteps(c, rank);
    }
    co_return Unit{};
}

} // namespace

Task<RankRanges> rangesOf(Context& c, const QuestionLine& line, const QString& defaultRanks) {
    const auto named = readJobRanks(c.session, line.ranks.isEmpty() ? defaultRanks : line.ranks);
    const QVector<RankId> ranks = co_await named;
    if (line.hasSteps && line.firstStep <= line.lastStep) {
        const StepSpan steps{.first = line.firstStep, .last = line.lastStep};
        co_await provideTimeSteps(c, ranks, steps);
    } else {
        co_await provideWidePast(c, ranks);
    }
    if (!c.session.searches().whyNotSearch().isEmpty()) {
        const Status reviving = c.session.searches().revive();
        co_await awaitSearch(c, reviving);
    }
    c.dispatcher.frontEnd().refreshSources();
    RankRanges ranges;
    for (const RankId rank : ranks) {
        ranges[rank] = c.session.pastValues().scans().wholePast(rank, ranks);
    }
    if (line.hasSteps) {
        co_await limitToSteps(c, line, ranges);
    }
    co_return ranges;
}

Task<> awaitScan(Context& c, std::function<bool()> isOver) {
    const ScanApi& scans = c.session.pastValues().scans();
    const QObject listener;
    QObject::connect(c.session.events(), &SessionEvents::operationChanged, &listener, [&] {
        c.progress(scans.progress().isEmpty() ? QString() : u"%1: %2"_s.arg(c.line.name, scans.progress()));
    });
    c.onCancel([&c] { c.session.control().cancel(); });
    // A user sees the progress, and can cancel.
    const Context::Limit limit = c.options().interactive ? c.line.within : c.limit();
    const bool over = co_await c.untilAtMost(isOver, limit);
    c.progress({});
    if (!over) {
        const QString advice =
            c.session.pastValues().searching() ? u"`cancel` ends it"_s : u"allow more time with `within`"_s;
        co_return timeout(u"still under way (%1: %2); %3"_s.arg(c.line.name, scans.progress(), advice));
    }
    co_return Unit{};
}

void Question::add(RankId rank, seek::Query query, ScanApi::End end) {
    m_jobs.push_back({rank, std::move(query), end});
}

Task<std::map<RankId, wire::Box>> Question::askForData() {
    const std::vector<ScanApi::Job> jobs = std::exchange(m_jobs, {});
    auto scan = awaitScanTask(m_context, m_context.session.pastValues().scans().run(jobs));
    const Result<std::vector<seek::Answer>> result = co_await scan;
    const std::vector<seek::Answer> answers = co_await result;
    std::map<RankId, wire::Box> data;
    std::map<std::string, QVector<RankId>> remarks;
    for (std::size_t i = 0; i < jobs.size(); ++i) {
        if (!answers[i].error.empty()) {
            remarks[answers[i].error] << jobs[i].rank;
            m_errors[jobs[i].rank] = QString::fromStdString(answers[i].error);
            continue;
        }
        data[jobs[i].rank] = answers[i].result;
        m_hasAnswers = true;
        for (const std::string& doubt : answers[i].doubts.texts()) {
            remarks[doubt] << jobs[i].rank;
        }
    }
    if (!m_hasAnswers) {
        // The error can be a negative answer, such as "has made 0 calls".
        const Coverage reached = m_context.session.pastValues().scans().coverage(m_ranges);
        if (const QString text = noteOnCoverage(reached); !text.isEmpty()) {
            m_context.print(u"note: "_s + text);
        }
        co_return failure(jobs.empty() ? u"no rank is chosen"_s
                                       : rankSentence(jobs.front().rank, answers.front().error));
    }
    for (const auto& [text, ranks] : remarks) {
        note(ranks.size() == 1
                 ? rankSentence(ranks.first(), text)
                 : u"each of the ranks %1 %2"_s.arg(ranksText(ranks), QString::fromStdString(text)));
    }
    co_return data;
}

qint64 Question::addRow(RankId rank, const seek::Spot& spot, const QString& value) {
    const auto known = std::ranges::find(m_rows.ranks, rank, &RankVisits::rank);
    RankVisits& own = known != m_rows.ranks.end() ? *known : m_rows.ranks.emplace_back(RankVisits{rank});
    own.visits.push_back({own.visits.size() + 1,
                          spot.event,
                          spot.pc,
                          0,
                          spot.moment,
                          {seek::VisitValue::Kind::Text, 0, value.toStdString()}});
    return std::ssize(own.visits);
}

Coverage Question::coverage() const {
    Coverage found = m_context.session.pastValues().scans().coverage(m_ranges);
    for (const auto& [rank, error] : m_errors) {
        const auto isAbsent = [id = rank](const Coverage::Gap& gap) {
            return gap.limit == Coverage::Limit::AbsentRank && gap.ranks.contains(id);
        };
        if (std::ranges::none_of(found.gaps(), isAbsent)) {
            found.dropRank(rank, Coverage::Limit::Unfinished, u"the rank "_s + error);
        }
    }
    return found;
}

QString Question::negative(RankId rank, const QString& claim) {
    m_hasWordedGaps = true;
    const RankRanges own{{rank, m_ranges.at(rank)}};
    return negativeAnswer(claim, m_context.session.pastValues().scans().coverage(own));
}

QString Question::negative(const QString& claim) {
    m_hasWordedGaps = true;
    return negativeAnswer(claim, coverage());
}

void Question::finish() {
    if (!m_ranges.empty()) {
        const Coverage examined = coverage();
        m_context.reply.set(u"coverage", examined.toJson());
        if (!m_hasWordedGaps) {
            m_notes << notesOnGaps(examined);
        }
    }
    m_notes.removeDuplicates();
    for (const QString& text : std::as_const(m_notes)) {
        m_context.print(u"note: "_s + text);
    }
    m_context.reply.set(u"notes", QJsonArray::fromStringList(m_notes));
    if (!m_rows.ranks.empty()) {
        m_context.session.pastValues().adopt(std::move(m_rows));
    }
}

QString Question::sourceOf(const seek::Spot& spot) const {
    return m_context.dispatcher.state<SourceLibrary>()
        .excerpt(locationOfSpot(spot), 0)
        .value(0)
        .text.trimmed();
}

QString Question::textOf(const std::vector<seek::NamedValue>& values) const {
    QStringList parts;
    for (const seek::NamedValue& one : values) {
        parts << u"%1 = %2"_s.arg(QString::fromStdString(one.name),
                                  m_context.tidy(visitValueText(one.value)));
    }
    return parts.join(u", ");
}

SourceLocation locationOfSpot(const seek::Spot& spot) {
    return {QString::fromStdString(spot.file), spot.line, QString::fromStdString(spot.function), {}};
}

QJsonObject valueJson(const seek::VisitValue& value) {
    if (value.kind == seek::VisitValue::Kind::Missing) {
        return {{u"error"_s, QString::fromStdString(value.text)}};
    }
    return {{u"value"_s, visitValueText(value)}};
}

QJsonArray namedValuesJson(const std::vector<seek::NamedValue>& values) {
    QJsonArray list;
    for (const seek::NamedValue& one : values) {
        QJsonObject json = valueJson(one.value);
        json[u"expression"] = QString::fromStdString(one.name);
        list << json;
    }
    return list;
}

QString timesText(std::uint64_t count) {
    return count == 1 ? u"once"_s : u"%1 times"_s.arg(count);
}

} // namespace stopline::app
