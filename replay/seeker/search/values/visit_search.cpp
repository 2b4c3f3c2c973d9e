#include "replay/seeker/search/values/visit_search.h"

#include "gdbmi/agent/protocol/wire.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/probe/detour_view.h"
#include "replay/seeker/probe/history_advice.h"
#include "replay/seeker/search/stops/stop_resolver.h"
#include "replay/seeker/search/trust/operators.h"
#include "replay/seeker/search/trust/unset_values.h"
#include "replay/seeker/search/values/python_visits.h"
#include "replay/seeker/search/values/visit_replay.h"

#include <atomic>
#include <bit>
#include <condition_variable>
#include <csignal>
#include <filesystem>
#include <mutex>
#include <thread>

namespace stopline::seek {

namespace {

bool isTrueValue(const VisitValue& value) {
    using Kind = VisitValue::Kind;
    return value.kind == Kind::Float || value.kind == Kind::Double ? std::bit_cast<double>(value.bits) != 0
                                                                   : value.bits != 0;
}

/// The whole history, earliest first.
std::vector<Window> intervalsBefore(const HistorySearch& search, const Mark& end) {
    std::vector<Window> windows;
    if (!search.replays().assignments().empty()) {
        windows = search.windowsBefore(end);
    } else {
        const std::vector<Root>& roots = search.replays().roots();
        Mark to = end;
        for (auto root = roots.rbegin(); root != roots.rend(); ++root) {
            if (const Mark from{root->firstSegment}; from != to && from.leadsTo(to)) {
                windows.push_back({Position::on(from), std::exchange(to, from)});
            }
        }
    }
    std::ranges::reverse(windows);
    return windows;
}

/// Hands the intervals to worker threads, each of which traces its own probes.
class ParallelVisits {
  public:
    ParallelVisits(Inquiry& inquiry, const Replays& replays, const expression::LineCode& code,
                   const VisitRequest& request, const std::vector<Window>& windows, PythonVisits* python)
        : m_inquiry(inquiry), m_replays(replays), m_code(code), m_request(request), m_python(python) {
        if (request.section.form != SectionRequest::Form::None) {
            m_section.emplace(code, request);
        }
        for (const Window& window : windows) {
            if (!m_section || m_section->wantsSegments(window.from.at.calls, window.to.calls)) {
                m_intervals.push_back({window});
            }
        }
        m_limit = m_intervals.size();
    }
    ~ParallelVisits() { stopWorkers(); }
    ParallelVisits(const ParallelVisits&) = delete;
    ParallelVisits& operator=(const ParallelVisits&) = delete;

    void run(VisitSummary& summary) {
        for (std::size_t count = workerCount(); m_workers.size() < count; ++m_working) {
            m_workers.emplace_back([this] { work(); });
        }
        for (std::size_t next = 0; next < m_limit;) {
            std::unique_lock lock(m_lock);
            Interval& interval = m_intervals[next];
            m_changed.wait_for(lock, kLookPeriod, [&interval] { return interval.done; });
            const Interval taken{{},
                                 std::exchange(interval.visits, {}),
                                 std::exchange(interval.tally, {}),
                                 interval.error,
                                 interval.done};
            lock.unlock();
            interruptWorkers();
            m_inquiry.tick();
            if (!publish(taken, summary)) {
                break;
            }
            if (!taken.error.empty()) {
                collectDoubts();
                throw SearchError(taken.error);
            }
            next += taken.done ? 1 : 0;
        }
        collectDoubts();
    }

  private:
    static constexpr std::chrono::milliseconds kLookPeriod{100};

    struct Interval {
        Window window;
        std::vector<ThreadVisit> visits = {}; ///< that have not been published, as the next one
        VisitSummary tally = {};
        std::string error = {};
        bool done = false;
    };
    struct Superseded {};

    /// The agent has made sure that there is memory for three probes.
    [[nodiscard]] std::size_t workerCount() const {
        constexpr std::uint64_t kBudgeted = 3;
        constexpr std::uint64_t kMost = 16;
        const ProcessMemory newest(m_replays.roots().back().slot->pid.load());
        std::uint64_t bytes = 1;
        for (const ProcessMemory::Region& region : newest.regions()) {
            bytes += region.end - region.begin;
        }
        const std::uint64_t cores =
            std::thread::hardware_concurrency() / static_cast<unsigned>(std::max(m_request.ranksOnHost, 1));
        return std::min({std::max<std::uint64_t>(cores, 1),
                         kBudgeted + m_inquiry.control.searchBytes.load() / bytes, kMost,
                         m_intervals.size()});
    }

    /// A worker that waits for its probe looks up only when a signal interrupts it.
    void interruptWorkers() {
        for (std::thread& worker : m_workers) {
            ::pthread_kill(worker.native_handle(), SIGALRM);
        }
    }

    void stopWorkers() {
        m_limit = 0;
        for (std::unique_lock lock(m_lock); m_working > 0; m_changed.wait_for(lock, kLookPeriod / 10)) {
            interruptWorkers();
        }
        for (std::thread& worker : std::exchange(m_workers, {})) {
            worker.join();
        }
    }

    void collectDoubts() {
        stopWorkers();
        m_inquiry.doubts.merge(m_doubts);
        m_inquiry.trust.add(m_trust);
        m_inquiry.operators.merge(m_operators);
    }

    /// False once there are enough visits.
    bool publish(const Interval& part, VisitSummary& summary) {
        constexpr std::size_t kAtOnce = 20'000;
        constexpr std::size_t kBytesAtOnce = 8 << 20;
        std::vector<Visit> batch;
        std::size_t bytes = 0;
        const auto send = [&] {
            bytes = 0;
            Answer partial;
            partial.partial = true;
            partial.data = wire::encode(std::exchange(batch, {}));
            m_inquiry.publish(partial);
        };
        bool wanted = true;
        for (const ThreadVisit& one : part.visits) {
            const std::uint64_t number =
                m_request.untilTrue ? summary.visits + part.tally.visits : ++m_published;
            if (wanted = m_published <= m_request.mostVisits; !wanted) {
                summary.truncated = true;
                m_inquiry.doubts.insert("has more visits than the " + std::to_string(m_request.mostVisits) +
                                        " that are listed");
                break;
            }
            const Visit& visit = one.visit;
            const int thread = m_threads.try_emplace(one.thread, m_threads.size()).first->second;
            m_inquiry.event = visit.event;
            for (std::size_t at = 0; at == 0 || at < visit.value.text.size(); at += kBytesAtOnce) {
                batch.push_back(
                    {number,
                     visit.event,
                     visit.pc,
                     thread,
                     visit.moment,
                     {visit.value.kind, visit.value.bits, visit.value.text.substr(at, kBytesAtOnce)}});
                bytes += batch.back().value.text.size();
                if (batch.size() == kAtOnce || bytes >= kBytesAtOnce) {
                    send();
                }
            }
        }
        if (!batch.empty()) {
            send();
        }
        m_inquiry.passes = summary.visits += part.tally.visits;
        summary.missing += part.tally.missing;
        summary.whyMissing = summary.whyMissing.empty() ? part.tally.whyMissing : summary.whyMissing;
        return wanted && (!m_request.untilTrue || part.visits.empty());
    }

    /// False once the interval needs no more visits.
    bool add(std::size_t index, std::uint64_t& kept, ThreadVisit found) {
        const std::scoped_lock lock(m_lock);
        Interval& interval = m_intervals[index];
        const VisitValue& value = found.visit.value;
        interval.tally.visits += found.times;
        if (value.kind == VisitValue::Kind::Missing && interval.tally.missing++ == 0) {
            interval.tally.whyMissing = value.text;
        }
        if (m_request.untilTrue && !isTrueValue(value)) {
            return true;
        }
        interval.visits.push_back(std::move(found));
        if (m_request.untilTrue || ++kept > m_request.mostVisits) {
            m_limit = std::min(m_limit.load(), index + 1);
            return false;
        }
        return true;
    }

    void work() {
        std::size_t index = 0;
        Inquiry own{m_inquiry.control, [&] { index < m_limit ? void() : throw Superseded(); },
                    m_inquiry.context, {},
                    m_inquiry.gdb,     m_inquiry.writeFilter};
        own.checkEnd = m_inquiry.checkEnd;
        own.order = m_inquiry.order;
        while ((index = m_next++) < m_limit) {
            std::string error;
            try {
                Replays replays(own, m_replays);
                std::uint64_t kept = 0;
                const auto visitor = [&](ThreadVisit found) { return add(index, kept, std::move(found)); };
                if (m_python != nullptr) {
                    m_python->run(replays, m_intervals[index].window, visitor);
                } else {
                    VisitReplay(own, replays, m_code, m_request, m_section ? &*m_section : nullptr)
                        .run(m_intervals[index].window, visitor);
                }
            } catch (const Superseded&) {
                break;
            } catch (const SearchError& failure) {
                error = failure.what();
            } catch (const std::exception& failure) {
                error = std::string("cannot be searched: ") + failure.what();
            }
            const std::scoped_lock lock(m_lock);
            m_intervals[index].error = error;
            m_intervals[index].done = true;
            m_doubts.merge(own.doubts);
            m_trust.add(own.trust);
            m_operators.merge(own.operators);
            m_changed.notify_all();
        }
        const std::scoped_lock lock(m_lock);
        --m_working;
        m_changed.notify_all();
    }

    Inquiry& m_inquiry;
    const Replays& m_replays;
    const expression::LineCode& m_code;
    const VisitRequest& m_request;
    PythonVisits* m_python; ///< null for compiled code
    std::optional<SectionVisits> m_section;
    std::vector<std::thread> m_workers;
    std::uint64_t m_published = 0;
    std::map<Address, int> m_threads{{0, 0}}; ///< numbers by pointer
    std::atomic<std::size_t> m_next = 0;
    std::atomic<std::size_t> m_limit = 0; ///< intervals from here on are not needed
    std::atomic<int> m_working = 0;
    std::mutex m_lock; ///< for the rest
    std::condition_variable m_changed;
    std::vector<Interval> m_intervals;
    std::set<std::string> m_doubts;
    trust::Report m_trust;
    std::set<Address> m_operators;
};

} // namespace

void findVisits(Inquiry& inquiry, const HistorySearch& search, const Query& query, Answer& answer) {
    const VisitRequest request = wire::decode<VisitRequest>(query.text).value_or(VisitRequest());
    const std::vector<Root>& roots = search.replays().roots();
    const ProcessMemory memory(roots.back().slot->pid.load());
    const expression::ProgramCode program{
        search.image().ownModules(),
        [&memory](Address at, std::uint64_t size) { return DetourView(memory).code(at, size); },
        [&search](Address at) {
            const Function* function = search.image().functionAt(at);
            return function == nullptr ? 0 : at == function->begin ? function->body : at;
        },
        search.image().files().files()};
    const bool ofSection = request.section.form != SectionRequest::Form::None; // which is compiled later
    auto code =
        expression::findLine(program, request.file, request.line, ofSection ? "0" : request.expression);
    const PythonSearch pythonSearch(search);
    std::optional<PythonVisits> python;
    const std::filesystem::path suffix = std::filesystem::path(request.file).extension();
    if (!code && pythonSearch.present() && (suffix == ".py" || suffix.empty())) {
        python.emplace(pythonSearch, request);
        code.emplace().file = request.file;
        code->line = request.line;
    }
    if (!code) {
        throw SearchError("has no code at or after " + request.file + ":" + std::to_string(request.line) +
                          "; check the name and the line, and that this file was compiled with -g");
    }
    STOPLINE_LOG("the line has ", code->evaluators.size(), " addresses; ",
                 code->whyGdb.empty() ? "the seeker evaluates" : "gdb evaluates, because " + code->whyGdb);
    const std::uint64_t logged = inquiry.context.end.calls;
    const Mark end = request.exited              ? Mark::endOf(logged)
                     : query.mark.calls > logged ? Mark{logged}
                                                 : resolveStop(inquiry, search, query.mark);
    VisitSummary summary{code->file, code->line, code->function, 0, 0, {}};
    std::optional<UnsetValues> unset;
    if (!python && !ofSection && code->whyGdb.empty() && searchedBuild == 0) {
        unset.emplace(inquiry);
    }
    ParallelVisits(inquiry, search.replays(), *code, request, intervalsBefore(search, end),
                   python ? &*python : nullptr)
        .run(summary);
    if (unset && summary.visits != 0) {
        const auto repeat = [&](Inquiry& again, std::uint64_t mostVisits) {
            VisitRequest shorter = request;
            shorter.mostVisits = std::min(request.mostVisits, mostVisits);
            VisitSummary ignored;
            ParallelVisits(again, search.replays(), *code, shorter, intervalsBefore(search, end), nullptr)
                .run(ignored);
        };
        unset->check(repeat, code->evaluators.begin()->first);
    }
    if (python) {
        python->describe(summary);
    }
    for (const auto& entry : code->evaluators) {
        doubtCodeOfOperator(inquiry, search.image(), entry.first);
    }
    if (summary.visits == 0) {
        doubtAnyOperator(inquiry, search.image());
    }
    if (python && summary.visits == 0) {
        inquiry.doubts.insert("has run no statement at that line in its main thread since MPI_Init");
    }
    constexpr std::uint64_t kEndOfInit = 2;
    if (roots.front().info.event > kEndOfInit) {
        summary.startsLate = true;
        inquiry.doubts.insert("has no history before event " + std::to_string(roots.front().info.event) +
                              historyAdvice(inquiry.control));
    }
    if (!code->doubt.empty()) {
        inquiry.doubts.insert("may give wrong values for " + request.expression + ", because " + code->doubt);
    }
    if (code->optimised) {
        inquiry.doubts.insert(
            "runs optimised code here, in which visits can be merged and stores can be moved");
    }
    answer.data = wire::encode(summary);
}

} // namespace stopline::seek
