#pragma once

#include "replay/protocol/verify_protocol.h"
#include "replay/seeker/questions/process_state/roots.h"
#include "tracelib/format/control/python_control.h"

#include <deque>
#include <set>

namespace stopline::verify {

/// Compares the Python variables of the main thread's frames, and the globals of their modules, by value. The
/// interpreter's own memory has reference counts, caches and free lists that differ in every replay. The
/// Verifier makes one for a comparison, and both views must outlive it.
class PythonComparison {
  public:
    /// `modules` are further dictionaries of globals, which have the same address in both processes.
    PythonComparison(ProcessView& live, ProcessView& replayed, const std::vector<Address>& modules,
                     const std::function<void()>& tick);

    /// The globals of the program's frames in a process.
    [[nodiscard]] static std::vector<Address> modulesOf(int pid);

    /// Numbers, strings and containers that differ.
    [[nodiscard]] const std::vector<Variable>& variables() const { return m_variables; }
    /// The elements of arrays are still to be compared.
    [[nodiscard]] const std::vector<Root>& arrays() const { return m_arrays; }
    /// Returns 0 if the interpreter runs no code.
    [[nodiscard]] std::uint64_t comparedBytes() const { return m_comparedBytes; }

  private:
    struct Pair {
        Address live = 0;
        Address replayed = 0;
        std::string name;
        std::string function;
    };
    void addVariables(const std::vector<Address>& modules);
    void compare(const Pair& pair);
    void report(const Pair& pair, std::string live, std::string replayed);

    ProcessView& m_live;
    ProcessView& m_replayed;
    trace::PythonLayout m_layout;
    std::deque<Pair> m_pending;
    std::set<std::pair<Address, Address>> m_seen;
    std::set<std::string> m_reported;
    std::vector<Variable> m_variables;
    std::vector<Root> m_arrays;
    std::uint64_t m_comparedBytes = 0;
};

} // namespace stopline::verify
