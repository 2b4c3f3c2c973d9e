#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/questions/dependences/site.h"

#include <memory>
#include <unordered_map>

namespace stopline::dependences {

using seek::Address;

/// Numbers the instructions that a query has translated, and knows their places in the program. The query
/// owns it. An Entry keeps its address when others are added.
class SiteTable {
  public:
    static constexpr std::uint32_t kNone = UINT32_MAX;
    struct Entry {
        Site site;
        bool leavesMalloc = false;
        std::uint32_t statement = kNone; ///< The sweep sets this and `reads`.
        std::uint32_t reads = 0;
        const std::vector<Address>* deciders = nullptr;
    };

    /// `unpatched` is a process with the program's code.
    SiteTable(seek::ProgramImage& image, int unpatched) : m_image(image), m_code(unpatched) {}

    /// kNone if the instruction is not recorded.
    [[nodiscard]] std::uint32_t numberOf(const process::ProcessMemory& memory, Address code);
    [[nodiscard]] Entry& operator[](std::uint32_t number) { return *m_entries[number]; }
    [[nodiscard]] std::size_t size() const { return m_entries.size(); }

    /// For code of the author: the jumps on which it depends directly whether it runs. Equal lists are one
    /// object.
    [[nodiscard]] const std::vector<Address>* decidersOf(Entry& entry);
    [[nodiscard]] seek::ProgramImage& image() const { return m_image; }

  private:
    [[nodiscard]] Owner ownerAt(Address code);

    seek::ProgramImage& m_image;
    process::ProcessMemory m_code;
    flow::Decoder m_decoder;
    std::vector<std::unique_ptr<Entry>> m_entries;
    std::unordered_map<Address, std::uint32_t> m_numbers;
    std::unordered_map<Address, Owner> m_pageOwners;
    std::map<Address, expression::FlowGraph> m_graphs;
    std::unordered_map<Address, const std::vector<Address>*> m_blockDeciders;
    std::set<std::vector<Address>> m_deciders;
};

} // namespace stopline::dependences
