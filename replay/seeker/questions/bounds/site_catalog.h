#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/questions/bounds/pointer_types.h"

#include <deque>
#include <unordered_map>

namespace stopline::bounds {

/// An access whose address has a known base.
struct Site {
    enum class Kind : std::uint8_t {
        Static,
        Frame,
        Member, ///< of the record to which the base points
        Passed, ///< the base may point into an array of another function
    };
    Address instruction = 0;
    Address next = 0;
    Access access = {};
    std::optional<Holder> holder = {}; ///< This and `way` tell where the base is.
    std::optional<Way> way = {};       ///< only for a store
    Kind kind = Kind::Static;
    std::optional<Pointee> pointee = {};
    bool isOptimised = false;
    Address savedAt = 0; ///< the instruction that saves the base, if one does
    translation::PointerSave save = {};
    /// For a constant address, these bound the adjacent bytes that its line accesses in the same way, as an
    /// unrolled loop does. They count from the base, and include the site's own bytes.
    std::int64_t runBegin = 0;
    std::int64_t runEnd = 0;

    [[nodiscard]] bool isUnrolled() const { return runBegin != runEnd; }
};

/// Decides which accesses of the program are checked. It analyses a function when it is first asked about it.
/// The image and the memory must outlive it. Its sites keep their addresses, and their ids count from 1.
class SiteCatalog {
  public:
    SiteCatalog(seek::ProgramImage& image, const process::ProcessMemory& memory)
        : m_image(image), m_memory(memory) {}

    /// Returns null if the instruction has no checks.
    [[nodiscard]] const translation::ArrayChecks* checksAt(Address instruction);
    [[nodiscard]] const Site& site(std::uint32_t id) const { return m_sites.at(id - 1); }
    /// Finds a file by an address of code or data. Returns null unless the file has source lines.
    [[nodiscard]] ProgramFile* fileAt(Address address);
    [[nodiscard]] seek::ProgramImage& image() const { return m_image; }
    [[nodiscard]] const process::ProcessMemory& memory() const { return m_memory; }

  private:
    class Analysis;

    seek::ProgramImage& m_image;
    const process::ProcessMemory& m_memory;
    std::deque<ProgramFile> m_files;
    ArrayHolders m_holders;
    std::set<const void*> m_analysed; ///< the functions of the image, and their entries
    std::deque<Site> m_sites;
    std::unordered_map<Address, translation::ArrayChecks> m_checks;
    std::uint32_t m_pointers = 0;
};

} // namespace stopline::bounds
