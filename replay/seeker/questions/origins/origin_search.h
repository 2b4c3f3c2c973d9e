#pragma once

#include "replay/protocol/other_lines.h"
#include "replay/protocol/pending_send_protocol.h"
#include "replay/seeker/mechanisms/search/replayed_call.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/questions/origins/operand_search.h"
#include "replay/seeker/questions/origins/write_journal.h"

namespace stopline::seek {

class SharedStore;

/// Follows a value back through one rank, until it was computed or received. It appends links to the answer.
/// It lives for one query, and the answer must outlive it. Call startAt() before follow().
class OriginSearch {
  public:
    OriginSearch(Inquiry& inquiry, const HistorySearch& search, Provenance& answer, std::uint64_t term = 0,
                 bool compares = false)
        : m_inquiry(inquiry), m_search(search), m_log(inquiry, search.replays()), m_answer(answer),
          m_operands(inquiry, search, term, compares), m_compares(compares) {}

    /// Call it before the probes that look for the moment of startAt(), which then watch the cell already.
    void expect(const Cell& cell);
    /// Starts at memory of the process that the user sees.
    void startAt(const Mark& moment, const Cell& cell);
    /// Starts in a send buffer, with a link for the send.
    void startAt(const SentElement& element, const std::string& received);
    /// Follows the write with which the program has changed the buffer of a nonblocking send. Adds no link
    /// if there is none.
    void followPendingSend(const PendingSendRequest& request);
    void follow();
    /// Starts at memory or a register of the moment's replays, and follows it.
    void followOperand(const Mark& moment, const Cell& cell);
    /// Adds the link of the operation that is about to make a NaN or an infinity.
    void explainException(const Mark& moment);
    /// Follows a value that another rank has found in a window. Adds no link if it is not from this rank.
    void followInWindow(const WindowElement& element, const std::string& value);
    /// Returns the moment of the instruction that has computed or loaded the value of the last link with
    /// operands.
    [[nodiscard]] const std::optional<Mark>& source() const { return m_source; }

  private:
    // These return true if the value came from other memory of this rank, at which the search now stands.
    bool followOnce();
    bool explainCall(const Found& write);
    bool explainLibrary(const Found& write, const StackFrame& caller);
    bool explainPython(const Found& write);
    bool explainAllocation(const Allocation& allocation);
    bool followOnlyCopy();
    /// For the last link, if optimised code has merged branches. A masked lane keeps its value, and is no
    /// link.
    bool settleStore(const StackFrame& frame, Address code);
    /// If the write has only moved a variable from its register to the stack, this gives the last link the
    /// statement that has assigned the variable, and returns true. The probe stands after the write.
    bool passSpill(const Found& write, Probe& probe);
    /// Gives the last link the statement that has assigned its cell, if several share the store. The probe
    /// stands after that store.
    void settleSharedStore(Probe& probe, Address cell);
    /// Adds the last link's lines in other branches to the candidates. Their targets have the same addresses,
    /// so an address cannot rule them out.
    void keepOtherBranches(const SharedStore& store, std::vector<int>& lines) const;
    /// Gives the last link the first of these lines, and makes the others its doubt. In a comparison the link
    /// keeps the line that the line table has, unless `isCertain`.
    void chooseLine(std::vector<int> lines, bool isCertain);
    [[nodiscard]] OtherLines otherLines() const;

    [[nodiscard]] std::string routineName(const StackFrame& caller, Address running);
    /// Replaces the operands that a library has written during the call in this line by their own operands.
    void passLibraryBuffers(const Found& line);

    /// Makes one operand of the single bytes in which pickle has copied a float.
    void joinPickledBytes(std::vector<Operand>& operands, const std::string& value) const;
    /// The operands of a write, with those of the temporary arrays and objects that its Python line has made.
    void addPythonOperands(const Found& write, const Operand& result, const trace::PythonVisit& line,
                           int& budget);

    /// Adds the last link if there is no write. An allocation after the last write takes its place.
    std::optional<Found> lastWrite(std::optional<Allocation>& allocation);
    /// Returns an address in the store, which can be that of an earlier write; see findOperands().
    Address explainAssignment(Found write);
    void explainRegister();
    /// Sets the answer's computation. If an earlier write has decided the value, the search moves there.
    void findOperands(Found& write);
    /// At the instruction, or at the line that has called its library.
    [[nodiscard]] Spot spotOfInstruction(const Mark& moment) const;
    void add(Link::Kind kind, Spot spot, std::string by = {});
    /// See call_wrapper.h.
    [[nodiscard]] std::string nameWithCaller(const ReplayedCall& call) const;
    [[nodiscard]] Spot spotOfCall(const ReplayedCall& call, std::uint64_t event) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    CallLog m_log;
    Provenance& m_answer;
    OperandSearch m_operands;
    bool m_compares;
    std::unique_ptr<WriteJournal> m_journal; ///< for the next lastWrite()
    PythonSearch m_python{m_search};
    // The value, and where it is in the replays of the moment.
    Mark m_moment;
    Address m_address = 0;
    std::string m_value;
    std::optional<Mark> m_source;
    std::vector<Address> m_makers; ///< This and m_isSelected are as in Slice.
    bool m_isSelected = false;
};

} // namespace stopline::seek
