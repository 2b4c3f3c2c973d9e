#pragma once

#include "gdbmi/seeker/history_search.h"

namespace stopline::seek {

/// Answers the queries about one rank. It keeps line tables and snapshots from one to the next.
class Seeker {
  public:
    using Extension = std::function<void(Inquiry&, const HistorySearch&, const Query&, Answer&)>;

    /// Paths need translated code, which lies in a higher layer.
    Seeker(Inquiry& inquiry, Extension answerPath)
        : m_inquiry(inquiry), m_answerPath(std::move(answerPath)) {}

    Answer answer(const Query& query);
    [[nodiscard]] const HistorySearch& search() const { return m_search; }
    bool trimSnapshots(std::uint64_t bytes) { return m_replays.trimSnapshots(bytes); }

  private:
    void perform(const Query& query, Answer& result);
    [[nodiscard]] Mark resolve(const Mark& mark);
    [[nodiscard]] Address translate(Address address, int from, int to);

    Inquiry& m_inquiry;
    Extension m_answerPath;
    Replays m_replays{m_inquiry};
    ProgramImage m_image;
    HistorySearch m_search{m_replays, m_image};
    /// By Stop::number. They are found by the state of their process, which is gone when a search is undone.
    std::map<std::uint64_t, Mark> m_workerStops;
};

} // namespace stopline::seek
