#include "replay/session/search/last_value_finder.h"

#include "gdbmi/agent/protocol/wire.h"
#include "replay/job/rank_table.h"
#include "replay/session/search/search_operation.h"
#include "replay/session/stops/variable_inspector.h"

#include <QJsonArray>

namespace stopline::replay {

using namespace Qt::StringLiterals;

struct LastValueFinder::Job {
    RankId rank;
    FrameId frame;
    QString expression;
    bool follows;
    Progress progress;
    ResultHandler<Found> handler;
    seek::RegisterRequest request = {};
    Found found = {};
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
        handler(found);
    }
};

namespace {

/// `described` is from stopline_optimised.describe.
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

void LastValueFinder::find(RankId rank, FrameId frame, const QString& expression, const Progress& progress,
                           const ResultHandler<OptimisedVariables>& handler) {
    begin(std::make_shared<Job>(
        Job{rank, frame, expression, false, progress, [handler](const Result<Found>& found) {
                handler(found ? Result<OptimisedVariables>(found.value().variables) : found.error());
            }}));
}

void LastValueFinder::findStart(RankId rank, const QString& expression, const ResultHandler<Found>& handler) {
    begin(std::make_shared<Job>(Job{rank, {}, expression, true, {}, handler}));
}

void LastValueFinder::cancel(RankId rank) {
    bool replays = false;
    for (const std::weak_ptr<Job>& one : m_jobs) {
        if (const auto job = one.lock(); job && job->rank == rank) {
            job->cancelled = true;
            replays = replays || job->replays;
        }
    }
    // An operation has cancelled the earlier queries itself.
    if (replays && m_ranks.live(rank) != nullptr && !m_search.active()) {
        SeekClient::of(*m_ranks.live(rank)).cancel();
    }
}

void LastValueFinder::begin(const std::shared_ptr<Job>& job) {
    std::erase_if(m_jobs, [](const std::weak_ptr<Job>& one) { return one.expired(); });
    m_jobs.push_back(job);
    const auto named = [this, job](const Result<QJsonValue>& reply) {
        if (!reply) {
            job->handler(reply.error());
            return;
        }
        job->read(reply.value());
        RankProcess* process = m_ranks.current(job->rank);
        const QString why = process == nullptr || !process->stopped()
                                ? rankSentence(job->rank, "is not stopped")
                            : job->follows ? QString()
                                           : m_search.whyNot();
        if (job->request.parts.empty() || !why.isEmpty()) {
            job->fail(why);
            return;
        }
        m_search.markOf(process, [this, job](const Result<seek::Mark>& mark) {
            mark ? askSeeker(job, mark.value()) : job->fail(mark.error().text);
        });
    };
    const RankProcess* process = m_ranks.current(job->rank);
    if (job->frame.level < 0 && process != nullptr) {
        job->frame = currentFrame(m_inspector, process->view());
    }
    job->frame.interpreted() ? named(QJsonValue())
                             : m_inspector.callHelper(job->rank, job->frame, "optimised.variables",
                                                      {job->expression, job->follows}, named);
}

void LastValueFinder::askSeeker(const std::shared_ptr<Job>& job, const seek::Mark& mark) {
    RankProcess* live = m_ranks.live(job->rank);
    if (live == nullptr || job->cancelled) {
        job->fail(rankSentence(job->rank, "has no process; replay the whole job to search it"));
        return;
    }
    seek::Query query{seek::Query::Kind::LastValues, {}, mark};
    query.text = wire::encode(job->request);
    SeekClient& seeker = SeekClient::of(*live);
    const auto reports = job->progress
                             ? QObject::connect(&seeker, &SeekClient::progressed, &seeker, job->progress)
                             : QMetaObject::Connection();
    job->replays = true;
    seeker.ask(query, [this, job, reports](const seek::Answer& answer) {
        QObject::disconnect(reports);
        job->replays = false;
        for (const std::string& doubt : answer.doubts) {
            job->found.variables.notes << u"this may not be exact: "_s + rankSentence(job->rank, doubt);
        }
        const auto values = wire::decode<std::vector<seek::LastValue>>(answer.data);
        answer.error.empty() && values && values->size() == job->request.parts.size()
            ? describe(job, *values)
            : job->fail(rankSentence(job->rank, answer.error));
    });
}

void LastValueFinder::describe(const std::shared_ptr<Job>& job, const std::vector<seek::LastValue>& values) {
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
    m_inspector.callHelper(job->rank, job->frame, "optimised.describe", {job->expression, job->follows, list},
                           [job, values](const Result<QJsonValue>& reply) {
                               if (!reply) {
                                   job->fail(reply.error().text);
                                   return;
                               }
                               for (std::size_t i = 0; i < values.size(); ++i) {
                                   const QJsonValue described = reply.value()[qsizetype(i)];
                                   completeLastValue(job->found.variables.last[qsizetype(i)], values[i],
                                                     described);
                                   job->found.starts[i].held = values[i].held;
                                   job->found.starts[i].current = described[u"current"].toBool();
                               }
                               job->handler(job->found);
                           });
}

} // namespace stopline::replay
