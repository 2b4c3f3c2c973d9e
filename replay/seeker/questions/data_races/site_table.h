#pragma once

#include "gdbmi/debuginfo/code_line.h"
#include "replay/seeker/questions/data_races/access_history.h"
#include "replay/seeker/questions/data_races/loaded_code.h"
#include "replay/seeker/questions/data_races/source_marks.h"

namespace stopline::races {

struct Site {
    enum class Kind : std::uint8_t {
        Access,
        Acquire,
        Release,
        Call,
        TailCall,     ///< a jump from the program into a library
        LibraryStore, ///< any store of the file in `function`, which has no source lines
    };
    Kind kind = Kind::Access;
    translation::InstructionFacts facts = {};
    bool isAtomic = false;
    LoadedCode::Function function = {};
    // These describe an access.
    Address caller = 0;      ///< the program's return address, if a function makes it
    bool isTailCall = false; ///< `caller` is the address of a jump, plus 1
    translation::Logging::Watch range = {};
    std::pair<std::shared_ptr<const std::string>, int> line = {};
    LineMark mark = LineMark::Plain;
    std::uint64_t usedBytes = UINT64_MAX; ///< The bytes of a vector load that are used, with a bit for each.
};

/// Decides what each instruction of one replay logs. ObservedThreads owns it.
class SiteTable {
  public:
    struct Program {
        std::function<bool(Address)> hasLines;
        std::function<debuginfo::CodeLine(Address)>
            lineAt; ///< as a step shows it, so outside the C++ library
        std::function<debuginfo::CodeLine(Address)> innermostLineAt;
        std::function<bool(Address)> isPreloadedData;
    };
    /// `flags` are ordinary loads and stores that count as synchronisation. `skipsOwnStacks` leaves out the
    /// accesses of each task to its own frames. `discardedLoads` are left out too.
    SiteTable(Program program, std::set<Address> flags, bool skipsOwnStacks,
              std::set<Address> discardedLoads = {})
        : m_program(std::move(program)), m_flags(std::move(flags)), m_skipsOwnStacks(skipsOwnStacks),
          m_discardedLoads(std::move(discardedLoads)) {}

    /// Call it for each probe, before that runs.
    void start(int pid, const trace::MemoryControl& control) {
        m_code = std::make_unique<LoadedCode>(pid, control);
    }
    /// Logs only the calls of known functions.
    [[nodiscard]] translation::Logging callLogging(const translation::InstructionFacts& facts);
    [[nodiscard]] translation::Logging logging(const translation::InstructionFacts& facts);
    /// The access of the function or block instruction `call` through one argument. `named` is the function
    /// that the program has called.
    [[nodiscard]] SiteId accessIn(SiteId call, std::uint8_t argument, SiteId named, Address caller);

    void narrow(SiteId load, std::uint64_t usedBytes) { m_sites[load]->usedBytes = usedBytes; }

    [[nodiscard]] const Site& operator[](SiteId id) const { return *m_sites[id]; }
    [[nodiscard]] bool has(SiteId id) const { return id < m_sites.size(); }
    [[nodiscard]] const Program& program() const { return m_program; }
    [[nodiscard]] bool skipsOwnStacks() const { return m_skipsOwnStacks; }
    [[nodiscard]] LoadedCode& code() { return *m_code; }
    [[nodiscard]] bool isChecked(Address address) {
        return m_code->partAt(address).role == LoadedCode::Role::Other && m_program.hasLines(address);
    }
    [[nodiscard]] bool sharesLineWithLock(const Site& site) const {
        return m_lockedLines.contains(site.line);
    }

  private:
    [[nodiscard]] SiteId markOf(const translation::InstructionFacts& facts);
    SiteId add(Site site);
    void locate(Site& site, Address code);

    Program m_program;
    std::set<Address> m_flags;
    bool m_skipsOwnStacks;
    std::set<Address> m_discardedLoads;
    std::unique_ptr<LoadedCode> m_code;
    SourceMarks m_marks;
    std::map<std::string, std::shared_ptr<const std::string>> m_files;
    std::set<decltype(Site::line)> m_lockedLines;
    std::vector<std::unique_ptr<Site>> m_sites{translation::kFirstSite};
    std::map<std::tuple<Address, Site::Kind, Address, std::uint8_t>, SiteId> m_ids;
};

} // namespace stopline::races
