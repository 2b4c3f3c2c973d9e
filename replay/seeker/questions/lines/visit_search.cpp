#include "replay/seeker/questions/lines/visit_search.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/scan/cache_mapping.h"
#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/scan/scheduler.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"
#include "replay/seeker/mechanisms/search/trust/operators.h"
#include "replay/seeker/mechanisms/search/trust/unset_values.h"
#include "replay/seeker/questions/lines/library_loads.h"
#include "replay/seeker/questions/lines/python_visits.h"
#include "replay/seeker/questions/lines/visit_replay.h"
#include "replay/seeker/questions/lines/visit_taps.h"

#include <deque>
#include <filesystem>

namespace stopline::seek {

namespace {

/// Sends visits as partial answers.
class VisitPublisher {
  public:
    explicit VisitPublisher(Inquiry& inquiry) : m_inquiry(inquiry) {}

    /// `before` is added to their numbers. Those that have been sent are left out.
    void publish(std::vector<ThreadVisit> visits, std::uint64_t before) {
        constexpr std::size_t kAtOnce = 20'000;
        constexpr std::size_t kBytesAtOnce = 8 << 20;
        for (ThreadVisit& one : visits) {
            Visit& visit = one.visit;
            visit.number += before;
            if (visit.number <= m_lastNumber) {
                continue;
            }
            m_lastNumber = visit.number;
            ++m_count;
            visit.thread = m_threads.try_emplace(one.thread, m_threads.size()).first->second;
            const std::string text = std::exchange(visit.value.text, {});
            for (std::size_t at = 0; at == 0 || at < text.size(); at += kBytesAtOnce) {
                m_batch.emplace_back(visit).value.text = text.substr(at, kBytesAtOnce);
                m_bytes += m_batch.back().value.text.size();
                if (m_batch.size() == kAtOnce || m_bytes >= kBytesAtOnce) {
                    send();
                }
            }
        }
        if (!m_batch.empty()) {
            send();
        }
    }

    [[nodiscard]] std::uint64_t count() const { return m_count; }

  private:
    void send() {
        Answer partial;
        partial.partial = true;
        partial.result = wire::Box::of(std::exchange(m_batch, {}));
        m_bytes = 0;
        m_inquiry.publish(partial);
    }

    Inquiry& m_inquiry;
    std::vector<Visit> m_batch;
    std::size_t m_bytes = 0;
    std::uint64_t m_count = 0;
    std::uint64_t m_lastNumber = 0;
    std::map<Address, int> m_threads{{0, 0}}; ///< numbers by pointer
};

/// A rare line is cheapest with breakpoints in native code, and a busy one with taps in translated code. So
/// the replays stop at each visit until the line proves busy.
class VisitSearch {
  public:
    VisitSearch(Inquiry& inquiry, const HistorySearch& search, const VisitRequest& request)
        : m_inquiry(inquiry), m_search(search), m_request(request), m_line(search, request),
          m_pythonSearch(search) {
        const std::filesystem::path suffix = std::filesystem::path(request.file).extension();
        if (m_line.columns.empty() && m_pythonSearch.present() && (suffix == ".py" || suffix.empty())) {
            m_python.emplace(m_pythonSearch, request);
            return;
        }
        if (m_line.columns.empty()) {
            throw noSuchLine(request.file, request.line);
        }
        if (m_line.hasLeftFunction(search.image(), request.line)) {
            throw SearchError("has no code for line " + std::to_string(request.line) +
                              ", which is optimised out; choose a line of its caller, or use a debug build");
        }
        const LineCode& code = m_line.columns.front();
        STOPLINE_LOG("the line has ", code.evaluators.size(), " addresses; ",
                     code.whyGdb.empty() ? "the seeker evaluates" : "gdb evaluates, because " + code.whyGdb);
        if (request.section.form != SectionRequest::Form::None) {
            m_section.emplace(code, request);
        } else {
            nameLostVariables();
            m_recovering = m_line.needsGdb() ? m_line.withEntries(search.image()) : std::nullopt;
        }
        m_mayTranslate = !m_section && m_line.fitsTaps();
    }

    VisitSummary run(const Mark& stop) {
        Window whole = scan::windowOf(m_inquiry, m_search, m_request.range, stop);
        if (!m_python) {
            whole = sinceLastLoad(m_inquiry, m_search, m_line.addresses().front(), whole);
        }
        std::vector<Window> intervals = scan::intervalsOf(m_inquiry, m_search.replays(), whole);
        std::erase_if(intervals, [this](const Window& one) {
            return m_section && !m_section->wantsSegments(one.from.at.calls, one.to.calls);
        });
        std::optional<UnsetValues> unset;
        if (!m_python && !m_section && !m_line.needsGdb() && searchedBuild == 0) {
            unset.emplace(m_inquiry);
        }
        VisitList all(m_request);
        VisitPublisher publisher(m_inquiry);
        collect(m_inquiry, m_search.replays(), intervals, all, publisher);
        if (unset && all.summary().visits != 0) {
            unset->check(std::bind_front(&VisitSearch::repeat, this, std::cref(intervals)),
                         m_line.addresses().front());
        }
        publisher.publish(all.notable(), 0);
        return described(all.summary());
    }

  private:
    void nameLostVariables() {
        for (std::size_t i = 0; i < m_line.columns.size(); ++i) {
            const std::string name = m_line.lostVariable(i);
            const auto alwaysFails = [](const auto& one) { return one.second.alwaysFails(); };
            const bool isCondition = m_request.untilTrue || i == m_request.expressions.size();
            if (name.empty()) {
                continue;
            }
            if (isCondition && std::ranges::all_of(m_line.columns[i].evaluators, alwaysFails)) {
                throw SearchError(
                    "cannot test the condition, because `" + name +
                    "` is optimised out at this line; choose another line, or use a debug build");
            }
            m_inquiry.doubts.insert("has no location for `" + name + "` at this line; a debug build has one");
        }
    }

    void repeat(const std::vector<Window>& intervals, Inquiry& again, std::uint64_t mostVisits) {
        VisitRequest shorter = m_request;
        shorter.mostVisits = std::min(m_request.mostVisits, mostVisits);
        shorter.summarises = false;
        Replays replays(again, m_search.replays());
        VisitList all(shorter);
        VisitPublisher publisher(again);
        collect(again, replays, intervals, all, publisher);
    }

    void collect(Inquiry& asking, Replays& checkpoints, const std::vector<Window>& intervals, VisitList& all,
                 VisitPublisher& publisher) {
        std::deque<VisitList> lists;
        while (lists.size() < intervals.size()) {
            lists.emplace_back(all.request());
        }
        scan::Scheduler scheduler(asking, checkpoints, intervals, m_request.range.ranksOnHost);
        const auto work = [&](std::size_t index, Inquiry& inquiry, Replays& replays) {
            replay(inquiry, replays, intervals[index], lists[index]);
            if (lists[index].hasEnough()) {
                scheduler.endAfter(index);
            }
        };
        scheduler.run(work, [&](std::size_t index, bool isComplete) {
            std::vector<ThreadVisit> listed = lists[index].takeListed();
            listed.resize(std::min(listed.size(), all.request().mostVisits - publisher.count()));
            publisher.publish(std::move(listed), all.summary().visits);
            if (isComplete) {
                all.append(lists[index]);
            }
            return !all.hasEnough();
        });
    }

    [[nodiscard]] bool canTranslate(Inquiry& inquiry, const Replays& replays) {
        try {
            std::ignore = scan::libraryFacts(inquiry, replays);
        } catch (const scan::NoTranslation& reason) {
            STOPLINE_LOG("the visits stay stops, because it ", reason.what());
            m_mayTranslate = false;
        }
        return m_mayTranslate;
    }

    void replay(Inquiry& inquiry, Replays& replays, Window window, VisitList& list) {
        VisitTaps::Counts known; // since `window.from`, which follows the visits from segment to segment
        const Window whole = window;
        const auto visitor = [&](ThreadVisit found) {
            if (found.visit.moment.calls != window.from.at.calls) {
                window.from = Position::on({found.visit.moment.calls});
                known.clear();
            }
            known[{found.thread, found.visit.pc}] += found.times;
            if (list.add(found)) {
                list.keepLast(found);
            }
            return !list.hasEnough();
        };
        if (m_python) {
            return m_python->run(replays, whole, visitor);
        }
        VisitReplay stops(inquiry, replays, m_line, m_request, m_section ? &*m_section : nullptr,
                          m_recovering ? &*m_recovering : nullptr);
        if (stops.run(whole, visitor, [&] { return m_mayTranslate && canTranslate(inquiry, replays); })) {
            return;
        }
        VisitTaps taps(m_line, m_request, known, list);
        scan::TranslatedReplay(inquiry, replays, window, taps).runTo(window.to);
        taps.finish();
    }

    VisitSummary described(VisitSummary summary) const {
        m_inquiry.passes = summary.visits;
        summary.startsLate = scan::doubtLateStart(m_inquiry, m_search.replays(), m_request.range);
        if (summary.truncated && !m_request.summarises) {
            m_inquiry.doubts.insert("has more visits than the " + std::to_string(m_request.mostVisits) +
                                    " that are listed");
        }
        // The first doubt gives its line to the answer.
        for (const Address address : m_python ? std::vector<Address>() : m_line.addresses()) {
            doubtCodeOfOperator(m_inquiry, m_search.image(), address);
        }
        if (summary.visits == 0) {
            doubtAnyOperator(m_inquiry, m_search.image());
        }
        if (m_python) {
            summary.file = m_request.file;
            summary.line = m_request.line;
            m_python->describe(summary);
            if (summary.visits == 0 && m_request.condition.empty() && m_request.range.from.before == 0) {
                m_inquiry.doubts.insert(
                    "has run no statement at that line in its main thread since MPI_Init");
            }
            return summary;
        }
        const LineCode& code = m_line.columns.front();
        summary.file = code.file;
        summary.line = code.line;
        summary.function = code.function;

        for (std::size_t i = 0; i < m_line.columns.size(); ++i) {
            if (const std::string& doubt = m_line.columns[i].doubt; !doubt.empty()) {
                m_inquiry.doubts.insert("may give wrong values for " + m_line.texts[i] + ", because " +
                                        doubt);
            }
        }
        if (code.optimised) {
            m_inquiry.doubts.insert(
                "runs optimised code here, in which visits can be merged and stores can be moved");
        }
        if (code.optimised && summary.visits == 0 && m_request.condition.empty() && !m_request.untilTrue) {
            m_inquiry.doubts.insert(
                "may have run the line without a visit, if the compiler has moved its work to other lines");
        }
        return summary;
    }

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    const VisitRequest& m_request;
    VisitedLine m_line;
    std::optional<VisitedLine> m_recovering;
    PythonSearch m_pythonSearch;
    std::optional<PythonVisits> m_python;
    std::optional<SectionVisits> m_section;
    std::atomic<bool> m_mayTranslate = false;
};

} // namespace

VisitSummary findVisits(Inquiry& inquiry, const HistorySearch& search, const VisitRequest& request,
                        const Mark& stop) {
    return VisitSearch(inquiry, search, request).run(stop);
}

} // namespace stopline::seek
