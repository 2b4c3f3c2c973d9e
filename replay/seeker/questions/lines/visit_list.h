#pragma once

#include "replay/protocol/visit_protocol.h"
#include "replay/seeker/mechanisms/expression/number.h"

#include <mutex>

namespace stopline::seek {

struct ThreadVisit {
    Address thread = 0;      ///< The thread's pointer, or zero for the main thread.
    Visit visit;             ///< without its numbers
    std::uint64_t times = 1; ///< it stands for so many visits at which the condition is false
    VisitValue condition = {VisitValue::Kind::Signed, 1};

    /// The expressions count from 0, and the condition follows them.
    [[nodiscard]] VisitValue& column(std::size_t index) {
        if (index == 0) {
            return visit.value;
        }
        return index <= visit.further.size() ? visit.further[index - 1] : condition;
    }
};

[[nodiscard]] VisitValue visitValueOf(const expression::Number& number);

/// The visits of an interval, or of several in a row: the first ones, and a summary of all. They count from
/// 1. The search for visits owns it, and the request must outlive it.
class VisitList {
  public:
    explicit VisitList(const VisitRequest& request);

    [[nodiscard]] const VisitRequest& request() const { return m_request; }
    /// Numbers the visit. True if its condition holds.
    bool add(ThreadVisit& found);
    /// Must get the last visit that add() has accepted.
    void keepLast(const ThreadVisit& found) {
        if (m_request.summarises && found.visit.number > m_last.visit.number) {
            m_last = found;
        }
    }
    [[nodiscard]] bool hasEnough() const;
    /// Appends the summary of a complete interval.
    void append(const VisitList& next);

    /// The listed visits since the last call. Only this may be called while another thread adds.
    [[nodiscard]] std::vector<ThreadVisit> takeListed();
    /// The last one, and those that the statistics name; ascending.
    [[nodiscard]] std::vector<ThreadVisit> notable() const;
    [[nodiscard]] VisitSummary summary() const;

  private:
    struct Extreme {
        long double value = 0; ///< exact for integers too
        ThreadVisit at = {};
    };
    struct Column {
        std::uint64_t numbers = 0;
        std::uint64_t nans = 0;
        double sum = 0;
        Extreme least = {};
        Extreme greatest = {};
        ThreadVisit firstNan = {};

        void add(const VisitValue& value, const ThreadVisit& found);
    };

    const VisitRequest& m_request;
    VisitSummary m_summary{};
    std::vector<Column> m_columns; ///< empty without a summary
    ThreadVisit m_last{};
    std::mutex m_lock; ///< It guards m_listed.
    std::vector<ThreadVisit> m_listed;
};

} // namespace stopline::seek
