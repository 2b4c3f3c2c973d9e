#pragma once

#include "replay/seeker/questions/origins/accumulation.h"

namespace stopline::seek {

/// Finds the memory that has flowed into a value, by replaying and decoding the instructions before it. It
/// lives for one query, often as a part of an OriginSearch.
class OperandSearch {
  public:
    struct Result {
        Computation computation = {};
        /// The moment of the instruction that has computed or loaded the value.
        std::optional<Mark> source = {};
        /// An earlier write by the same statement, which has made the value NaN or infinite, or has decided a
        /// running minimum or maximum. The operands are those of that write.
        std::optional<Term> earlierWrite = {};
        std::vector<Address> makers = {}; ///< This and `selects` are as in Slice.
        bool selects = false;
    };

    /// `term` and `compares` as in OriginRequest.
    OperandSearch(Inquiry& inquiry, const HistorySearch& search, std::uint64_t term, bool compares = false)
        : m_inquiry(inquiry), m_search(search), m_term(term), m_compares(compares) {}

    /// `write` is the moment of a store to `cell`. A failure becomes the gap of the computation.
    [[nodiscard]] Result ofWrite(const Mark& write, const Cell& cell);
    /// Works like ofWrite() for the value that a register has at a moment.
    [[nodiscard]] Result ofRegister(const Mark& moment, const Cell& cell, bool real);
    /// Works like ofWrite() for the condition of the jump at which the moment stands.
    [[nodiscard]] Result ofBranch(const Mark& moment);
    /// Works like ofWrite() for the address that the instruction at the moment accesses.
    [[nodiscard]] Result ofAddress(const Mark& moment, const flow::Instruction& instruction);
    [[nodiscard]] CodeMap& code() { return m_code; }

  private:
    /// Widens the trace until all operands are found.
    [[nodiscard]] Slice sliceBefore(const Mark& end, const flow::Part& value, bool real,
                                    std::set<Input> ends = {});
    [[nodiscard]] std::optional<Slice> sliceRepeatedStatement(const Mark& store, const Cell& cell);
    [[nodiscard]] std::optional<Mark> lastSpill(const Slice::Open& open) const;
    [[nodiscard]] Result explainWrite(const Mark& write, const Cell& cell);
    /// For a write that has only kept the value. Nothing if it is the first of its kind.
    [[nodiscard]] std::optional<Result> explainKeptValue(const Mark& write, const Cell& cell, bool real);
    /// The leaves of a slice, with the terms of its accumulations in place of their last ones.
    [[nodiscard]] Result explainSlice(const Slice& slice, const Mark& end);
    void addSum(const Cycle& cycle, bool isOnly, bool isLast, Computation& computation);
    [[nodiscard]] AccumulationSearch accumulations() { return {m_search, m_code, m_compares}; }
    /// Lists the largest terms, or the one that was asked for.
    void addFiniteTerms(const Accumulation& sum, bool real, bool multiplies, bool isLast,
                        Computation& computation);
    void addTerm(const Term& term, bool real, const std::string& remark, Computation& computation);
    void markForeignAddresses(Computation& computation, const Mark& end) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    std::uint64_t m_term;
    bool m_compares;
    CodeMap m_code;
    InstructionTracer m_tracer{m_search, m_code};
};

} // namespace stopline::seek
