#pragma once

#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/features/checks/reporter.h"

#include <optional>

namespace stopline::preload {

/// Why a handle is invalid.
struct HandleFault {
    HandleKind kind;
    HandleKey handle;
    bool freed;
    CallMark freedAt; ///< It has no site if the place is not known.

    void report(Reporter& reporter, const CheckedCall& call, const char* argument) const;
};

/// Counts the references that the program holds to each handle. MPI reuses freed handles, so a stale copy is
/// recognised only until then. RankChecker owns it.
class HandleTable {
  public:
    /// A `mark` without a site stands for a call that is not the program's, or for a handle that is only
    /// lent.
    void onMade(HandleKind kind, HandleKey handle, const CallMark& mark);
    void onFreed(HandleKind kind, HandleKey handle, const CallMark& mark);
    void onCommit(HandleKey type, const CallMark& mark);
    /// Call it when MPI vouches for the handle.
    void onSeen(HandleKind kind, HandleKey handle);
    /// See noteFortranHandle().
    void onFortran(HandleKind kind, HandleKey handle, int number);

    [[nodiscard]] std::optional<HandleFault> faultOf(HandleKind kind, HandleKey handle);
    /// Leaves out the kinds that the trace shows, and only lists the requests.
    void reportLeaks();

  private:
    struct Entry {
        HandleKey handle; ///< It is 0 in a free slot.
        HandleKind kind;
        bool predefined;
        bool committed;
        std::int32_t references;
        std::int32_t owed; ///< The program has to free this many of the references.
        int fortran;       ///< It is 0 if it is not known.
        CallMark mark;     ///< This marks its creation, commit or release.
    };

    [[nodiscard]] std::span<Entry> entries() { return {m_entries.data(), m_entries.capacity()}; }
    [[nodiscard]] Entry& slotOf(HandleKind kind, HandleKey handle);
    /// Returns null if there is no room.
    [[nodiscard]] Entry* entryOf(HandleKind kind, HandleKey handle);
    bool grow();
    [[nodiscard]] HandleFault faultOfNull(HandleKind kind);

    Pool<Entry, 1024> m_entries;
    std::size_t m_used = 0;
    bool m_complete = true; ///< No handle has been lost for lack of room.
    std::optional<std::pair<HandleKind, int>> m_unconverted;
};

/// A view of the handles in one argument of a call. It reads the program's memory, and so is valid only
/// during that call.
class HandleList {
  public:
    HandleList(const LoggedCall& call, const HandleArgument& argument);

    [[nodiscard]] Word size() const { return m_size; }
    [[nodiscard]] Word addressOf(Word index) const { return m_word + index * m_bytes; }
    [[nodiscard]] HandleKey operator[](Word index) const;

  private:
    Word m_word;
    Word m_bytes;
    Word m_size;
    bool m_byValue;
};

} // namespace stopline::preload
