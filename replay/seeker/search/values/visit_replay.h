#pragma once

#include "gdbmi/agent/protocol/visit_protocol.h"
#include "replay/seeker/expression/line_code.h"
#include "replay/seeker/search/history_search.h"
#include "replay/seeker/search/values/section_visits.h"

namespace stopline::seek {

struct ThreadVisit {
    Address thread = 0;      ///< its pointer; 0: the main thread
    Visit visit;             ///< without its numbers
    std::uint64_t times = 1; ///< it stands for so many visits at which a condition is false
};

/// Replays one window of the past, and evaluates an expression at each visit of a line.
class VisitReplay {
  public:
    /// Returns false to end the replay.
    using Visitor = std::function<bool(ThreadVisit)>;

    /// `section` is null unless the request has one.
    VisitReplay(Inquiry& inquiry, Replays& replays, const expression::LineCode& code,
                const VisitRequest& request, const SectionVisits* section)
        : m_inquiry(inquiry), m_replays(replays), m_code(code), m_request(request), m_section(section) {}

    void run(const Window& window, const Visitor& visitor);

  private:
    /// All threads can be observed at one address, and only the main thread at several. In that case it
    /// returns false as soon as there are other threads.
    bool observe(const Window& window, const std::vector<Address>& addresses, bool allThreads,
                 const Visitor& visitor);
    /// Without values if gdb has to evaluate.
    void findAll(const Window& window, const Visitor& visitor);
    /// Passes on visits that were collected up to the request's limit.
    void deliver(std::vector<ThreadVisit> visits, const Visitor& visitor) const;
    void evaluateInGdb(const Window& window, std::vector<ThreadVisit>& visits);

    Inquiry& m_inquiry;
    Replays& m_replays;
    const expression::LineCode& m_code;
    const VisitRequest& m_request;
    const SectionVisits* m_section;
};

} // namespace stopline::seek
