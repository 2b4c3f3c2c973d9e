#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/questions/path/source_places.h"

namespace stopline::path {

/// An instruction whose executions a path records.
struct Site {
    enum class Kind : std::uint8_t { Decision, Call, Return, Target };
    Kind kind = Kind::Decision;
    Address address = 0;
    std::size_t level = 0; ///< of the outermost frame of its function
    std::size_t inner = 0; ///< of a call or its return: the level that it enters
    bool taken = false;    ///< This and `decision` are set for a Decision.
    seek::Decision decision = {};
};

/// The code that leads to a statement in one calling context: the calls, and the branches on which they and
/// the statement depend. The context is given in source lines, so it holds in another build too. It lives for
/// one query, and the arguments of the constructor must outlive it.
class ContextSites {
  public:
    /// `memory` has no patches.
    ContextSites(SourcePlaces& places, const process::ProcessMemory& memory,
                 const seek::PathRequest& request);

    [[nodiscard]] const std::vector<Site>& sites() const { return m_sites; }
    [[nodiscard]] std::size_t levelsWithCode() const { return m_levelsWithCode; }

  private:
    /// The instructions of one function on which the context depends.
    struct Seeds {
        std::size_t level = SIZE_MAX;
        std::vector<Address> addresses;
        const seek::Function* coldPart = nullptr; ///< if it has some of them, as with a `throw`
    };

    void addLevel(std::size_t level);
    /// The level of the outermost frame at the address, if its frames are those of the context up to `level`.
    [[nodiscard]] std::optional<std::size_t> match(Address address, std::size_t level);
    void addDecisions(const seek::Function& function, const Seeds& seeds);
    [[nodiscard]] int lineAfter(const seek::Function& function, Address address,
                                const seek::SourceFrame& branch);

    SourcePlaces& m_places;
    const process::ProcessMemory& m_memory;
    const seek::PathRequest& m_request;
    seek::CodeMap m_code;
    std::map<const seek::Function*, Seeds> m_seeds;
    std::vector<Site> m_sites;
    std::vector<bool> m_hasCode;
    std::size_t m_levelsWithCode = 0;
};

} // namespace stopline::path
