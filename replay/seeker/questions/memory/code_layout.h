#pragma once

#include "gdbmi/base/process/process_maps.h"
#include "replay/protocol/memory_protocol.h"
#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/mechanisms/translation/code_cache.h"
#include "replay/seeker/questions/data_races/site_table.h"

namespace stopline::memory {

/// The code of the probes of the memory search. Their heap is larger, so libraries that they load themselves
/// lie elsewhere than in the live rank. A search owns it, and lends it to its stretches.
class CodeLayout {
  public:
    /// `image` has the files and lines of the live process `pid`.
    CodeLayout(seek::ProgramImage& image, int pid) : m_image(image), m_live(process::mapsOf(pid)) {}

    /// Call it for each new probe, before that runs.
    void start(int pid);
    [[nodiscard]] translation::CodeFacts factsAt(Address address);
    /// Returns the address unchanged if the live rank lacks the file.
    [[nodiscard]] Address liveAddress(Address address);
    [[nodiscard]] Stack liveStack(std::span<const Address> returnAddresses);
    [[nodiscard]] Stack liveStack(const seek::Stack& frames);
    /// The frames have the probe's addresses and the live rank's functions.
    [[nodiscard]] seek::Stack unwind(const seek::Tracee& tracee, const seek::Registers& registers);
    /// Adds the frame that the program has left by this jump. Its `pc` is the jump itself.
    void addTailCaller(seek::Stack& stack, Address jump);
    [[nodiscard]] std::string functionName(Address address) { return m_image.nameAt(liveAddress(address)); }
    [[nodiscard]] seek::ProgramImage& image() const { return m_image; }
    [[nodiscard]] races::SiteTable::Program program();

  private:
    void refresh() { m_present = process::mapsOf(m_pid); }
    [[nodiscard]] const process::Mapping* mappingAt(Address address);

    seek::ProgramImage& m_image;
    std::vector<process::Mapping> m_live;
    int m_pid = 0;
    std::vector<process::Mapping> m_initial;
    std::vector<process::Mapping> m_present;
    seek::ProgramImage m_unwinder;
    std::vector<process::Mapping> m_unwinderCode; ///< as it was when the unwinder learned of it
};

} // namespace stopline::memory
