#include "replay/analyses/session/good_run/live_run.h"

#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/protocol/search_requests.h"

#include <unordered_map>

namespace stopline::replay {

using compare::CompareError;

namespace {

compare::RankEnding endingOfLive(const RankProcess* live) {
    if (live == nullptr) {
        return compare::RankEnding::Unfinished;
    }
    if (stoppedByFailure(live->view())) {
        return compare::RankEnding::FailedFirst;
    }
    if (live->ended()) {
        return compare::RankEnding::Ended;
    }
    return compare::RankEnding::Unfinished;
}

} // namespace

void MainThreadCalls::call(const std::function<void(const std::function<void()>&)>& work) {
    const auto self = shared_from_this();
    const auto done = [self] {
        const std::scoped_lock lock(self->m_lock);
        self->m_done = true;
        self->m_changed.notify_all();
    };
    std::unique_lock lock(m_lock);
    m_done = false;
    if (!m_cancelled) {
        // Only the main thread changes m_cancelled.
        QMetaObject::invokeMethod(
            &m_context, [self, work, done] { self->m_cancelled ? void() : work(done); },
            Qt::QueuedConnection);
    }
    m_changed.wait(lock, [this] { return m_done || m_cancelled; });
    lock.unlock();
    throwIfCancelled();
}

void MainThreadCalls::throwIfCancelled() {
    if (const std::scoped_lock lock(m_lock); m_cancelled) {
        throw CompareError("cancelled");
    }
}

void MainThreadCalls::cancel() {
    const std::scoped_lock lock(m_lock);
    m_cancelled = true;
    m_changed.notify_all();
}

class LiveRun::Rank final : public compare::RankSource {
  public:
    Rank(const LiveRun& run, RankId rank) : m_run(run), m_rank(rank) {}

    compare::SourceEvent next() override {
        if (m_next == m_batch.size() && !readBatch()) {
            return {};
        }
        const AxisEvent& event = m_batch[m_next++];
        m_last = &m_known.at(event.details.value());
        return {++m_event, m_last, event.time};
    }

    trace::CommInfo comm(CommIndex index) override {
        trace::CommInfo info;
        onMainThread([&] { info = m_run.m_recording.timeline().comm(m_rank, index); });
        return info;
    }

    SiteText site() override {
        SourceLocation found;
        onMainThread([&] { found = m_run.m_sources.siteOf(m_rank, m_last->site); });
        return {found.file.toStdString(), found.line,
                (found.function.isEmpty() ? found.module : found.function).toStdString()};
    }

    std::uint64_t firstRecord() override { return ask(trace::kCallStream, 0, 0).firstKept; }

    std::string read(std::size_t stream, std::uint64_t position, std::uint64_t size) override {
        constexpr std::uint64_t kReadAhead = 512 << 10;
        constexpr std::uint64_t kMostAtOnce = 8 << 20;
        Cache& cache = m_caches[stream];
        std::string bytes;
        while (bytes.size() < size) {
            const std::uint64_t at = position + bytes.size();
            if (at < cache.start || at - cache.start >= cache.bytes.size()) {
                cache = {at, ask(stream, at, std::clamp(size - bytes.size(), kReadAhead, kMostAtOnce)).bytes};
            }
            if (cache.bytes.empty()) {
                break;
            }
            bytes.append(cache.bytes, at - cache.start, size - bytes.size());
        }
        return bytes;
    }

  private:
    struct Cache {
        std::uint64_t start = 0;
        std::string bytes;
    };

    void onMainThread(const std::function<void()>& work) const {
        m_run.m_calls->call([&work](const auto& done) {
            work();
            done();
        });
    }

    bool readBatch() {
        constexpr std::uint64_t kBatch = 8192;
        m_batch.resize(std::min(kBatch, m_run.m_ends[std::size_t(m_rank.value())].event - m_event));
        m_next = 0;
        m_known.clear();
        bool kept = true;
        onMainThread([&] {
            const Timeline& timeline = m_run.m_recording.timeline();
            kept = m_batch.empty() || timeline.firstEvent(m_rank).value() <= m_event + 1;
            m_batch.resize(kept ? timeline.readEvents(m_rank, EventIndex(m_event + 1), m_batch) : 0);
            for (const AxisEvent& event : m_batch) {
                m_known.try_emplace(event.details.value(), *timeline.sharedDetails(m_rank, event.details));
            }
        });
        if (!kept) {
            throw CompareError("the history no longer starts at MPI_Init; run with --history-events 0");
        }
        return !m_batch.empty();
    }

    [[nodiscard]] seek::LogBytes ask(std::size_t stream, std::uint64_t position, std::uint64_t size) const {
        const auto result = std::make_shared<seek::Answer>(); // the answer can come after a cancel
        m_run.m_calls->call([&](const auto& done) {
            RankProcess* live = m_run.m_ranks.live(m_rank);
            if (live == nullptr) {
                result->error = "has no process; replay the whole job to compare it";
                done();
                return;
            }
            seek::LogRequest query;
            query.stream = int(stream);
            query.range = {position, size};
            live->seeker().ask(query, [result, done](const seek::Answer& answer) {
                *result = answer;
                done();
            });
        });
        if (!result->error.empty()) {
            throw CompareError("rank " + std::to_string(m_rank.value()) + ' ' + result->error);
        }
        return result->result.as<seek::LogBytes>().value_or(seek::LogBytes());
    }

    const LiveRun& m_run;
    RankId m_rank;
    std::vector<AxisEvent> m_batch;
    std::size_t m_next = 0;
    std::uint64_t m_event = 0;
    std::unordered_map<std::uint32_t, trace::EventDetails> m_known; ///< those of the batch, by DetailsId
    const trace::EventDetails* m_last = nullptr;
    Cache m_caches[trace::kDataStreams];
};

LiveRun::LiveRun(std::shared_ptr<MainThreadCalls> calls, const CurrentRecording& recording,
                 const SourceLocator& sources, const RankTable& ranks)
    : m_calls(std::move(calls)), m_recording(recording), m_sources(sources), m_ranks(ranks),
      m_program(sources.program(RankId(0)).toStdString()) {
    const Timeline& timeline = recording.timeline();
    for (int number = 0; number < timeline.rankCount(); ++number) {
        const RankId rank(number);
        const RankProcess* live = ranks.live(rank);
        const compare::RankEnding how = endingOfLive(live);
        m_ends.push_back({timeline.lastEvent(rank).value(), how});
        m_events += m_ends.back().event;
    }
}

std::unique_ptr<compare::RankSource> LiveRun::open(RankId rank) {
    return std::make_unique<Rank>(*this, rank);
}

} // namespace stopline::replay
