#include "app/commands/watched_replay.h"

#include "app/commands/record_main.h"
#include "app/commands/replay_main.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/debugger/job/stored/alone_run.h"

#include <QDir>
#include <QElapsedTimer>
#include <QEventLoop>
#include <QTimer>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

WatchedReplay::WatchedReplay(const QString& path, const RecordingFile& file, RankId rank,
                             const WatchPlan& plan) {
    if (!writeFile(plan)) {
        m_problem = u"A temporary file cannot be made in %1: %2. Set TMPDIR to another directory."_s.arg(
            QDir::tempPath(), m_file.errorString());
        return;
    }
    run(path, file, rank);
    const trace::WatchHeader& header = *m_tables.header;
    if (header.state == trace::WatchHeader::State::Done ||
        header.event >= std::ranges::max(plan.watches, {}, &trace::Watch::to).to - 1) {
        m_problem.clear();
    } else if (header.state == trace::WatchHeader::State::Refused) {
        m_problem = u"This system allows no seccomp filter, which the replay needs."_s;
    } else if (m_problem.isEmpty()) {
        m_problem = u"The replay of rank %1 ended after event %2."_s.arg(rank.value()).arg(header.event);
    }
}

bool WatchedReplay::writeFile(const WatchPlan& plan) {
    const auto header = std::make_unique<trace::WatchHeader>();
    header->anchorCount = std::uint32_t(plan.anchors.size());
    header->groupCount = std::uint32_t(plan.groups.size());
    header->watchCount = std::uint32_t(plan.watches.size());
    const auto write = [this](auto items) {
        return m_file.write(reinterpret_cast<const char*>(items.data()), qint64(items.size_bytes())) ==
               qint64(items.size_bytes());
    };
    const std::vector<trace::WatchGroup> groups(plan.groups.size());
    const bool written = m_file.open() && write(std::span(header.get(), 1)) &&
                         write(std::span(plan.anchors)) && write(std::span(groups)) &&
                         write(std::span(plan.watches)) && m_file.flush();
    uchar* mapped = written ? m_file.map(0, m_file.size()) : nullptr;
    if (mapped != nullptr) {
        m_tables = trace::WatchTables(reinterpret_cast<trace::WatchHeader*>(mapped));
    }
    return mapped != nullptr;
}

void WatchedReplay::run(const QString& path, const RecordingFile& file, RankId rank) {
    constexpr int kLookMs = 200;
    AloneOptions options;
    options.rank = rank.value();
    options.ignoreSends = true; // an early read sees other data than it did live
    const auto stored = StoredRank::unpack(path, file, options, m_problem);
    if (!stored) {
        return;
    }
    stored->consent().assumeOwn();
    const auto lease = privateFiles(path, file, stored->launch().workingDirectory);
    AloneRun replay(stored, replayLayerSettings(lease.get()));
    // An OpenMP thread that spins would fault all the time.
    replay.setHidden({{QString::fromLatin1(trace::kWatchVariable), descriptorPath(m_file)},
                      {u"OMP_WAIT_POLICY"_s, u"passive"_s},
                      {u"GOMP_SPINCOUNT"_s, u"0"_s},
                      {u"KMP_BLOCKTIME"_s, u"0"_s}});
    QEventLoop loop;
    const auto explain = [this](const QString& text) { m_problem = m_problem.isEmpty() ? text : m_problem; };
    QObject::connect(&replay, &AloneRun::said, &loop, [&](const QString& text) {
        explain(stored->warning().isEmpty() ? text : stored->warning());
    });
    QObject::connect(&replay, &AloneRun::finished, &loop, &QEventLoop::quit);
    onInterrupt(&loop, [&](int) {
        m_interrupted = true;
        explain(u"It was interrupted."_s);
        replay.kill();
    });

    // A loop that polls memory without MPI calls never ends in a replay. Its first load is a hit.
    const trace::WatchHeader& header = *m_tables.header;
    const qint64 liveMs = file.took / 1'000'000;
    QElapsedTimer still;
    still.start();
    QTimer look;
    look.callOnTimeout([&, seen = std::uint64_t{0}]() mutable {
        const bool afterHit =
            header.hitCount > 0 &&
            header.hits[(header.hitCount - 1) % trace::WatchHeader::kMostHits].event == header.event;
        if (std::exchange(seen, header.progress) != header.progress) {
            still.start();
        } else if (still.hasExpired(afterHit ? 5'000 + 2 * liveMs : 60'000 + 10 * liveMs)) {
            explain(u"The replay of rank %1 made no MPI call after event %2."_s.arg(rank.value())
                        .arg(header.event));
            replay.kill();
        }
    });
    look.start(kLookMs);
    m_problem = replay.start(QByteArray::fromStdString(file.input));
    if (m_problem.isEmpty()) {
        loop.exec();
    }
}

} // namespace stopline::app
