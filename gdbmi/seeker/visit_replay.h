#pragma once

#include "gdbmi/expression/line_code.h"
#include "gdbmi/protocol/visit_protocol.h"
#include "gdbmi/seeker/history_search.h"

namespace stopline::seek {

struct ThreadVisit {
    Address thread = 0; ///< its pointer; 0: the main thread
    Visit visit;        ///< without its numbers
};

/// Replays one window of the past, and evaluates an expression at each visit of a line.
class VisitReplay {
  public:
    /// Returns false to end the replay.
    using Visitor = std::function<bool(ThreadVisit)>;

    VisitReplay(Inquiry& inquiry, Replays& replays, const expression::LineCode& code,
                const VisitRequest& request)
        : m_inquiry(inquiry), m_replays(replays), m_code(code), m_request(request) {}

    void run(const Window& window, const Visitor& visitor);

  private:
    /// False if the process has threads, whose visits were not seen because there are several addresses.
    bool observe(const Window& window, const std::vector<Address>& addresses, const Visitor& visitor);
    [[nodiscard]] std::vector<ThreadVisit> collect(const Window& window,
                                                   const std::vector<Address>& addresses);
    void evaluateInGdb(const Window& window, std::vector<ThreadVisit>& visits);

    Inquiry& m_inquiry;
    Replays& m_replays;
    const expression::LineCode& m_code;
    const VisitRequest& m_request;
};

} // namespace stopline::seek
