#include "replay/seeker/questions/dependences/site_table.h"

#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/search/fatal_calls.h"
#include "replay/seeker/questions/origins/discarded_value.h"
#include "replay/seeker/questions/origins/math_call.h"

namespace stopline::dependences {

Owner SiteTable::ownerAt(Address code) {
    if (const seek::Function* function = m_image.functionAt(code);
        function != nullptr && function->isAuthors()) {
        return Owner::Author;
    }
    const auto [known, isNew] = m_pageOwners.try_emplace(code >> 12);
    if (isNew) {
        using enum seek::Module;
        const seek::Module module = m_image.moduleAt(code);
        if (module == Stopline || module == Loader) {
            known->second = Owner::Runtime;
        } else if (seek::isParallelRuntime(m_image, code)) {
            known->second = Owner::Threads;
        } else if (module == C) {
            known->second = Owner::Libc;
        } else if (m_image.files().fileAt(code).empty()) {
            known->second = Owner::Generated;
        } else {
            known->second = Owner::Library;
        }
    }
    return known->second;
}

std::uint32_t SiteTable::numberOf(const process::ProcessMemory& memory, Address code) {
    const auto [known, isNew] = m_numbers.try_emplace(code, kNone);
    if (!isNew && (known->second == kNone || m_entries[known->second]->site.owner != Owner::Generated)) {
        return known->second;
    }
    auto instruction = m_decoder.decode(memory.read(code, processor::kLongestInstruction), code);
    if (!instruction) {
        return kNone;
    }
    const Owner owner = ownerAt(code);
    const bool mayBeFaulty =
        owner == Owner::Author ||
        (owner == Owner::Library && instruction->name == "imul" && seek::computesForAuthor(m_image, code));
    Entry entry{{*std::move(instruction), owner, mayBeFaulty}};
    if (entry.site.isRecorded()) {
        entry.leavesMalloc = entry.site.owner == Owner::Runtime && !entry.site.instruction.fallsThrough &&
                             m_image.files().symbolAt(code) == "malloc";
        known->second = std::uint32_t(m_entries.size());
        m_entries.push_back(std::make_unique<Entry>(std::move(entry)));
    }
    return known->second;
}

const std::vector<Address>* SiteTable::decidersOf(Entry& entry) {
    if (entry.deciders != nullptr) {
        return entry.deciders;
    }
    const Address code = entry.site.instruction.address;
    const seek::Function& function = *m_image.functionAt(code);
    auto graph = m_graphs.find(function.begin);
    if (graph == m_graphs.end()) {
        const std::string bytes =
            seek::DetourView(m_code).code(function.begin, function.end - function.begin);
        graph = m_graphs
                    .emplace(function.begin,
                             seek::graphWithEnds(m_code.pid(), {{function.begin, bytes}}, function.begin))
                    .first;
    }
    const std::vector<Address>*& known = m_blockDeciders[graph->second.blockOf(code)];
    known = known != nullptr ? known : &*m_deciders.insert(graph->second.jumpsControlling(code)).first;
    return entry.deciders = known;
}

} // namespace stopline::dependences
