#pragma once

#include "tracelib/preload/features/checks/memory.h"

namespace stopline::preload {

/// Logs where arguments lie, so that the debugger can compare them with the program's debug information. It
/// takes only a sample of the calls. RankChecker owns it.
class PlaceLog {
  public:
    PlaceLog(Reporter& reporter, const ProcessMemory& memory) : m_reporter(reporter), m_memory(memory) {}

    /// Logs a buffer that is not on the heap.
    void logBuffer(const CheckedCall& call, Word begin, Word bytes, const trace::TypeSignature& type,
                   bool output);
    /// Logs the variables and registers that point to a buffer on the heap.
    void logPointers(const CheckedCall& call, Word begin, HeapBlock block, const trace::TypeSignature& type,
                     bool output);
    /// Reports an array on the heap that is too short, and logs any other.
    void checkArray(const CheckedCall& call, trace::PlaceUse use, Word begin, Word bytes);
    void logHandle(const CheckedCall& call, Word address);
    /// Logs the variable in which the call has stored its request.
    void logRequest(const CallMark& call, Word address);
    /// Logs a buffer whose datatype may describe a struct. Its displacements count from `origin`.
    void logMembers(const CheckedCall& call, Word origin, MPI_Datatype type,
                    const trace::TypeSignature& signature, bool output);
    void logArgumentList(const CallMark& call, std::size_t arguments, const char* function);

  private:
    /// The buffers of one argument of one call site that have been logged.
    struct LoggedPlaces {
        std::uint32_t count;
        Word highestEnd;
    };

    [[nodiscard]] bool isNew(std::initializer_list<Word> identity);
    /// Writes a record whose place is on the stack or static.
    void logVariable(CheckRecord& record) const;

    Reporter& m_reporter;
    const ProcessMemory& m_memory;
    RecentValues<LoggedPlaces, 2048> m_logged;
    RecentValues<bool, 8192> m_seen;
    std::uint32_t m_pointerSearches = 0;
    std::uint32_t m_arrays = 0;
    std::uint32_t m_structs = 0;
};

/// Writes a Buffer or Place record. It makes the address of the frame's code, or else that of the variable,
/// relative to its program or library.
void writePlace(CheckRecord record);

} // namespace stopline::preload
