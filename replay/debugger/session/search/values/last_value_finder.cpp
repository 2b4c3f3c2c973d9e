#include "replay/debugger/session/search/values/last_value_finder.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/api/last_operands.h"
#include "replay/debugger/session/search/operation/ask_gdb.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/stops/variable_inspector.h"
#include "replay/protocol/wire.h"

#include <QJsonArray>

namespace stopline::replay {

using namespace Qt::StringLiterals;

struct LastValueFinder::Job {
    RankId rank;
    FrameId frame;
    QString expression;
    bool follows;
    Progress progress;
    seek::RegisterRequest request = {};
    Found found = {};
    bool isInSearch = false;
    bool replays = false;
    bool cancelled = false;

    void read(const QJsonValue& reply) {
        const QJsonValue place = reply[u"frame"];
        request.task =
            follows ? seek::RegisterRequest::Task::Starts : seek::RegisterRequest::Task::LastValues;
        request.frame = {quint64(place[0].toInteger()), quint64(place[1].toInteger()), place[2].toInt(),
                         place[3].toInt()};
        for (const QJsonValue part : reply[u"parts"].toArray()) {
            request.parts.push_back({part[u"variable"].toString().toStdString(), part[u"line"].toInt(),
                                     quint64(part[u"offset"].toInteger()), quint64(part[u"size"].toInteger()),
                                     part[u"kind"] == u"pointer"_s});
            found.variables.last << LastValue{part[u"text"].toString(), part[u"hiddenBy"].toInt()};
            found.starts.push_back({part[u"kind"].toString()});
        }
        for (const QJsonValue one : reply[u"merged"].toArray()) {
            found.variables.merged << MergedVariable{one[u"name"].toString(), one[u"place"].toString(),
                                                     one[u"others"].toVariant().toStringList()};
        }
    }

    void fail(const QString& why) {
        for (LastValue& value : found.variables.last) {
            value.remark = cancelled ? u"the search was cancelled"_s : why;
        }
    }
};

namespace {

/// `described` is from optimised.describe.
void completeLastValue(LastValue& value, const seek::LastValue& found, const QJsonValue& described) {
    if (!found.whyNone.empty()) {
        value.remark = QString::fromStdString(found.whyNone);
    } else if (const int line = described[u"changed"].toInt(); line != 0) {
        value.remark = u"line %1 may have changed it since it last had a location"_s.arg(line);
    } else if (described[u"differs"].toBool() && !found.foreignAddress) {
        value.remark = u"it has another value in a replay, so it may be uninitialised"_s;
    } else {
        value.value = described[u"value"].toString();
        value.file = described[u"file"].toString();
        value.line = found.line;
        value.earlierIteration = found.earlierIteration;
        QStringList remarks;
        if (found.foreignAddress) {
            remarks << u"the address is that of a replay"_s;
        }
        if (described[u"unchecked"].toBool()) {
            remarks << u"without its source file, later assignments are not noticed"_s;
        }
        value.remark = remarks.join(u"; ");
    }
}

} // namespace

Task<OptimisedVariables> LastValueFinder::find(RankId rank, FrameId frame, QString expression,
                                               Progress progress) {
    const auto job = std::make_shared<Job>(Job{rank, frame, expression, false, progress});
    std::erase_if(m_jobs[rank], [](const std::weak_ptr<Job>& one) { return one.expired(); });
    m_jobs[rank].push_back(job);
    const Found found = co_await search(job);
    co_return found.variables;
}

Task<LastValueFinder::Found> LastValueFinder::findStart(RankId rank, const QString& expression) {
    const auto job = std::make_shared<Job>(Job{rank, {}, expression, true, {}});
    job->isInSearch = true;
    return search(job);
}

Task<LastValueFinder::Found> LastValueFinder::findOperands(RankId rank, const QString& expression) {
    const auto job = std::make_shared<Job>(Job{rank, {}, withLastOperands(expression), false, {}});
    job->isInSearch = true;
    return search(job);
}

void LastValueFinder::cancel(RankId rank) {
    bool replays = false;
    for (const std::weak_ptr<Job>& one : m_jobs[rank]) {
        if (const auto job = one.lock(); job) {
            job->cancelled = true;
            replays = replays || job->replays;
        }
    }
    // An operation has cancelled the earlier queries itself.
    if (replays && m_ranks.live(rank) != nullptr && !m_search.active()) {
        m_ranks.live(rank)->seeker().cancel();
    }
}

Task<LastValueFinder::Found> LastValueFinder::search(std::shared_ptr<Job> job) {
    if (const RankProcess* process = m_ranks.current(job->rank); job->frame.level < 0 && process != nullptr) {
        job->frame = currentFrame(m_inspector, process->view());
    }
    if (job->frame.interpreted()) {
        co_return job->found;
    }
    const Result<QJsonValue> reply = co_await askGdb(m_inspector, job->rank, job->frame,
                                                     "optimised.variables", job->expression, job->follows);
    job->read(co_await reply);
    if (!job->request.parts.empty()) {
        const Status recovered = co_await attempt(recover(*job));
        if (!recovered) {
            job->fail(recovered.error().text);
        }
    }
    co_return job->found;
}

Task<std::vector<seek::LastValue>> LastValueFinder::askSeeker(Job& job, const seek::Mark& mark) {
    RankProcess* live = m_ranks.live(job.rank);
    if (live == nullptr || job.cancelled) {
        co_return failure(rankSentence(job.rank, SearchOperation::kNoProcess));
    }
    const seek::Query query(job.request, mark);
    const QObject listener;
    if (job.progress) {
        QObject::connect(&live->seeker(), &SeekClient::progressed, &listener, job.progress);
    }
    job.replays = true;
    const seek::Answer answer = co_await m_search.ask(job.rank, query);
    job.replays = false;
    for (const std::string& doubt : answer.doubts.texts()) {
        job.found.variables.notes << u"this may not be exact: "_s + rankSentence(job.rank, doubt);
    }
    const auto values = answer.result.as<std::vector<seek::LastValue>>();
    if (!answer.error.empty() || !values || values->size() != job.request.parts.size()) {
        co_return failure(rankSentence(job.rank, answer.error));
    }
    co_return *values;
}

Task<> LastValueFinder::recover(Job& job) {
    if (!job.isInSearch) {
        co_await failureIfAny(m_search.whyNot());
    }
    const Mark mark = co_await m_search.currentMark(job.rank);
    const std::vector<seek::LastValue> values = co_await askSeeker(job, mark);
    QJsonArray list;
    for (const seek::LastValue& value : values) {
        QJsonArray since;
        for (const seek::SourcePoint& point : value.since) {
            since << QJsonValue(QJsonArray{point.line, point.column});
        }
        const QString bytes = QString::fromLatin1(QByteArray::fromStdString(value.shown).toHex());
        list << (value.whyNone.empty() ? QJsonValue(QJsonArray{bytes, value.held.inMemory, since})
                                       : QJsonValue());
    }
    const Result<QJsonValue> reply = co_await askGdb(m_inspector, job.rank, job.frame, "optimised.describe",
                                                     job.expression, job.follows, list);
    const QJsonValue descriptions = co_await reply;
    for (std::size_t i = 0; i < values.size(); ++i) {
        const QJsonValue described = descriptions[qsizetype(i)];
        completeLastValue(job.found.variables.last[qsizetype(i)], values[i], described);
        job.found.starts[i].held = values[i].held;
        job.found.starts[i].current = described[u"current"].toBool();
    }
    co_return Unit{};
}

} // namespace stopline::replay
