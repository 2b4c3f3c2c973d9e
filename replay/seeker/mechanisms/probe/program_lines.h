#pragma once

#include "gdbmi/debuginfo/unit_tables.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// The rows of the program's functions. A unit's line table is read when one of its functions is needed.
/// ProgramImage owns it.
class ProgramLines {
  public:
    /// The functions of one file.
    void add(const std::vector<debuginfo::FunctionSymbol>& symbols,
             std::unique_ptr<debuginfo::UnitTables> tables);

    [[nodiscard]] bool empty() const { return m_functions.empty(); }
    /// Null if the address has no function with lines. The result stays valid.
    [[nodiscard]] const Function* functionAt(Address address);
    [[nodiscard]] const std::vector<Address>& statements(const std::function<void()>& tick);

  private:
    struct Entry {
        Function function;
        debuginfo::UnitTables* tables = nullptr;
        /// The unread units that cover its start, in their order. Only the first one that starts the function
        /// describes it, because the others have discarded copies.
        std::vector<std::uint64_t> units = {};
    };

    /// Leaves it without unread units.
    void complete(Entry& entry);
    void readUnit(debuginfo::UnitTables& tables, std::uint64_t unit);

    std::vector<std::unique_ptr<debuginfo::UnitTables>> m_tables;
    std::set<std::string> m_files;
    std::map<Address, Entry> m_functions;
    std::optional<std::vector<Address>> m_statements;
};

} // namespace stopline::seek
