#include "replay/seeker/questions/numbers/store_counter.h"

#include "replay/seeker/mechanisms/flow/instruction.h"

#include <map>

namespace stopline::numbers {

std::optional<translation::Sampling> StoreCounter::samplingOf(const process::ProcessMemory& memory,
                                                              Address code) {
    const seek::Function* function = m_image.functionAt(code);
    if (function == nullptr || !function->isAuthors()) {
        return std::nullopt;
    }
    const auto instruction = flow::Decoder().decode(memory.read(code, processor::kLongestInstruction), code);
    const flow::Argument* access = instruction ? instruction->access() : nullptr;
    if (access == nullptr || !access->writes) {
        return std::nullopt;
    }
    const bool isInFrame = access->base == flow::generalRegister(processor::kSp) ||
                           (access->base == flow::generalRegister(processor::kFramePointer) &&
                            function->body != function->begin);
    if (isInFrame && access->index == 0) {
        return std::nullopt;
    }
    m_sites.push_back({code, instruction->lanes || instruction->repeated ? 0 : access->size});
    return translation::Sampling{std::uint32_t(m_sites.size() - 1)};
}

std::size_t StoreCounter::read(std::uint32_t site, const char* /*parts*/) {
    if (m_sites.at(site).visits++ == 0) {
        m_visited.push_back(site);
    }
    return 0;
}

std::vector<Stores> StoreCounter::stores() const {
    std::vector<Stores> lines;
    std::map<std::pair<Address, std::string>, std::size_t> indices;
    for (const std::uint32_t number : m_visited) {
        const Site& site = m_sites[number];
        const seek::Function& function = *m_image.functionAt(site.code);
        const debuginfo::CodeLine line = m_image.files().lineAt(site.code).value_or(debuginfo::CodeLine());
        const seek::Spot spot{{}, 0, 0, line.file, line.line, line.function};
        const auto [known, isNew] = indices.try_emplace({function.begin, spot.place()}, lines.size());
        Stores& sum =
            isNew ? lines.emplace_back(Stores{spot, function.end - function.begin}) : lines[known->second];
        sum.bytes += site.bytes * site.visits;
        sum.isExact = sum.isExact && site.bytes != 0 && line.line != 0;
    }
    return lines;
}

} // namespace stopline::numbers
