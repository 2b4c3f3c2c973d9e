#pragma once

#include "replay/protocol/visit_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/lines/entry_registers.h"
#include "replay/seeker/questions/lines/line_code.h"
#include "replay/seeker/questions/lines/section_visits.h"
#include "replay/seeker/questions/lines/visit_list.h"
#include "replay/seeker/questions/lines/visited_line.h"

namespace stopline::seek {

/// Replays one window of the past, and stops at each visit of a line to evaluate expressions. The search for
/// visits makes one for each window, and the arguments of the constructor must outlive it.
class VisitReplay {
  public:
    /// Returns false to end the replay.
    using Visitor = std::function<bool(ThreadVisit)>;

    /// `section` is null unless the request has one. `recovering` is null, or VisitedLine::withEntries().
    VisitReplay(Inquiry& inquiry, Replays& replays, const VisitedLine& line, const VisitRequest& request,
                const SectionVisits* section, const VisitedLine* recovering)
        : m_inquiry(inquiry), m_replays(replays), m_line(line), m_request(request), m_section(section),
          m_recovering(recovering) {}

    /// False if it has given up, because the line is busy and `canTranslate` has agreed.
    bool run(const Window& window, const Visitor& visitor, std::function<bool()> canTranslate);

  private:
    struct Busy {};

    /// Throws Busy.
    void countStop(Probe& probe, const ThreadVisit& found);
    void evaluate(const Hit& hit, Probe& probe, ThreadVisit& found);
    /// The column that decides whether a visit is wanted.
    [[nodiscard]] std::optional<std::size_t> filterColumn() const;
    /// All threads can be observed at one address, and only the main thread at several. In that case it
    /// returns false as soon as there are other threads.
    bool observe(const Window& window, const std::vector<Address>& addresses, bool allThreads,
                 const Visitor& visitor);
    /// The visits have no values if gdb has to evaluate.
    void findAll(const Window& window, const Visitor& visitor);
    /// gdb recovers an argument only if the caller has kept it. True if the first visits show that it has
    /// not.
    [[nodiscard]] bool lacksArgument(const Window& window, std::size_t column,
                                     const std::vector<ThreadVisit>& visits);
    /// Replays again, and stops at the function's entry too. False if the rank has threads.
    [[nodiscard]] bool recoverArguments(const Window& window, const Visitor& visitor);
    /// The column gets no values. Throws SearchError if it is the condition.
    void giveUpArgument(std::size_t column, std::vector<ThreadVisit>& visits) const;
    /// Passes on visits that were collected up to the request's limit.
    void deliver(std::vector<ThreadVisit> visits, const Visitor& visitor) const;
    void evaluateInGdb(const Window& window, std::size_t column, std::vector<ThreadVisit>& visits);

    Inquiry& m_inquiry;
    Replays& m_replays;
    const VisitedLine& m_line;
    const VisitRequest& m_request;
    const SectionVisits* m_section;
    const VisitedLine* m_recovering;
    EntryRegisters m_entries;
    std::function<bool()> m_canTranslate;
    std::uint64_t m_stops = 0;
    std::uint64_t m_visitsSinceLook = 0;
    std::chrono::nanoseconds m_probeTime{}; ///< The probe's processor time at the last look.
    /// The limit for the visits that are held back for gdb or for sorting.
    std::uint64_t m_mostHeld = std::max<std::uint64_t>(m_request.mostVisits, 20'000);
};

} // namespace stopline::seek
