#include "replay/analyses/session/good_run/chain_comparison.h"

#include "replay/analyses/comparison/differences/link_comparison.h"
#include "replay/analyses/session/good_run/live_run.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/background_protocol.h"

#include <QDateTime>
#include <QFileInfo>

namespace stopline::replay {

namespace {

/// A file that is newer than the program has been edited since.
std::optional<QString> textAsBuilt(const QString& path, std::int64_t builtAt) {
    constexpr qint64 kMostBytes = 16 << 20;
    const QFileInfo info(path);
    QFile file(path);
    if (!info.isFile() || info.size() > kMostBytes || info.lastModified().toSecsSinceEpoch() > builtAt ||
        !file.open(QIODevice::ReadOnly)) {
        return std::nullopt;
    }
    return QString::fromUtf8(file.readAll());
}

} // namespace

ChainComparison::ChainComparison(const RankTable& ranks, GoodChain& good) : m_ranks(ranks), m_good(good) {}

ChainComparison::~ChainComparison() {
    cancel();
}

void ChainComparison::cancel() {
    if (m_worker.joinable()) {
        m_calls->cancel();
        m_worker.join();
        m_calls.reset();
    }
}

seek::Query ChainComparison::withPriority(const seek::Query& query) const {
    return m_isInBackground ? seek::inBackground(query) : query;
}

void ChainComparison::begin(const GoodRun& good, const SourceFinder& findSource) {
    cancel();
    const auto ask = [this](parting::Run run, RankId rank, const seek::Query& query) {
        const auto answer = std::make_shared<seek::Answer>();
        m_calls->call([=, this](const std::function<void()>& done) {
            const auto keep = [answer, done](const seek::Answer& one) {
                *answer = one;
                done();
            };
            if (run == parting::Run::Good) {
                m_good.ask(rank, withPriority(query), keep);
            } else if (RankProcess* live = m_ranks.live(rank)) {
                live->seeker().ask(withPriority(query), keep);
            } else {
                answer->error = "has no process";
                done();
            }
        });
        return *answer;
    };
    const auto stored = std::make_shared<std::optional<RecordingFile>>();
    const auto read = [this, findSource, stored, recording = good.recording](
                          parting::Run run, const std::string& file, std::int64_t builtAt) {
        m_calls->throwIfCancelled();
        if (!*stored) { // a recording that cannot be read has no sources
            std::ignore = readRecordingFile(QFile::encodeName(recording).toStdString(), stored->emplace(),
                                            BlocksIn::Skipped);
        }
        if (const auto& texts = (*stored)->sources; run == parting::Run::Good && texts.contains(file)) {
            return std::optional(QString::fromStdString(texts.at(file)));
        }
        const auto path = std::make_shared<QString>(QFile::decodeName(file.c_str()));
        if (run == parting::Run::Bad && findSource && !QFileInfo::exists(*path)) {
            m_calls->call([path, findSource](const std::function<void()>& done) {
                *path = findSource(*path);
                done();
            });
        }
        return textAsBuilt(*path, builtAt);
    };
    m_links = std::make_unique<parting::LinkComparison>(ask, read, good);
    m_runs = std::make_unique<parting::RunPair>(ask, read, good.sameCalls);
}

Future<OriginChain> ChainComparison::examine(const std::function<void(parting::RunPair&)>& work) {
    return run([this, work] {
        work(*m_runs);
        return OriginChain();
    });
}

Future<OriginChain> ChainComparison::compare(const OriginChain& bad, const OriginChain& good) {
    return run([this, bad, good] { return m_links->compare(bad, good); });
}

Future<OriginChain> ChainComparison::compareStop(const OriginChain& bad, const seek::Mark& stop,
                                                 EventIndex call, EventIndex goodCall) {
    return run([=, this] { return m_links->compareStop(bad, stop, {call.value(), goodCall.value()}); });
}

Future<OriginChain> ChainComparison::run(const std::function<OriginChain()>& work) {
    cancel();
    m_calls = std::make_shared<MainThreadCalls>(*this);
    Future<OriginChain> result;
    m_worker = std::thread([this, work, handler = result.handler(), calls = m_calls] {
        const OriginChain compared = work();
        QMetaObject::invokeMethod(
            this, [this, calls, compared, handler] { calls == m_calls ? handler(compared) : void(); },
            Qt::QueuedConnection);
    });
    return result;
}

} // namespace stopline::replay
