#pragma once

#include "tracelib/format/codec.h"
#include "tracelib/format/logs/check_log.h"
#include "tracelib/preload/base/recent_values.h"
#include "tracelib/preload/features/checks/checks.h"
#include "tracelib/preload/rank/mpi/call.h"

#include <utility>

namespace stopline::preload {

using trace::CallMark;
using trace::CheckRecord;
using trace::RankProblem;

/// A call under examination.
struct CheckedCall : LoggedCall {
    CallMark mark;
    Word stackPointer; ///< This is the stack pointer of its entry point.
    std::span<const HandleArgument> handles;
    std::size_t argumentCount;
    Word programStatus; ///< This is the status argument, before the data log has replaced it.
    bool fortran;       ///< It has come through a Fortran entry point.
};

/// Builds the text of a record that holds a list of numbers.
class NumberList {
  public:
    static constexpr std::size_t kMostBytes = 32 << 10;

    void clear() { m_writer = {m_bytes, sizeof m_bytes}; }
    void add(std::initializer_list<std::int64_t> numbers) {
        for (const std::int64_t number : numbers) {
            m_writer.signedVarint(number);
        }
    }
    /// The result is empty if the numbers did not fit.
    [[nodiscard]] std::string_view text() const {
        return {reinterpret_cast<const char*>(m_bytes), m_writer.ok() ? m_writer.used() : 0};
    }

  private:
    std::byte m_bytes[kMostBytes] = {};
    trace::ByteWriter m_writer{m_bytes, sizeof m_bytes};
};

/// Writes the check log, and limits the repeats of each problem. RankChecker owns one, and end_stacks.cpp has
/// one for a rank without checks. It serves one thread at a time.
class Reporter {
  public:
    static void write(const CheckRecord& record);
    static void write(CheckRecord::Kind kind, const CallMark& call, std::uint64_t count,
                      std::string_view text = {});
    /// Writes one of the records that can come with every call. They get half of the log, so that a long run
    /// leaves room for problems and for the inputs of a replay. Returns false if that half is used up.
    bool writeBulk(const CheckRecord& record);
    bool writeBulk(CheckRecord::Kind kind, const CallMark& call, std::uint64_t count,
                   std::string_view text = {});
    /// Returns the reporter's only list, after emptying it.
    [[nodiscard]] NumberList& numbers();
    /// `other` is a second call that takes part, if any.
    __attribute__((format(printf, 5, 6))) void report(RankProblem problem, const CallMark& call,
                                                      const CallMark& other, const char* format, ...);

  private:
    RecentValues<std::uint32_t, 1024> m_repeats;
    NumberList m_numbers;
    std::byte m_encoded[NumberList::kMostBytes + 1024] = {};
    std::size_t m_bulkBytes = 0;
};

} // namespace stopline::preload
