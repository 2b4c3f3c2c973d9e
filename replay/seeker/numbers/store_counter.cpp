#include "replay/seeker/numbers/store_counter.h"

#include "replay/seeker/flow/instruction.h"

#include <filesystem>

namespace stopline::numbers {

/// The number of a site is the size of its store, or 0 if that varies.
std::optional<translation::Sampling> StoreCounter::samplingOf(const seek::ProcessMemory& memory,
                                                              Address code) {
    using std::filesystem::path;
    const seek::Function* function = m_image.functionAt(code);
    const seek::Row* row = function != nullptr ? &function->rowAt(code) : nullptr;
    if (row == nullptr || row->line != m_statement.line ||
        path(*row->file).filename() != path(m_statement.file).filename()) {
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
    return translation::Sampling{instruction->lanes || instruction->repeated ? 0
                                                                             : std::uint32_t(access->size)};
}

std::size_t StoreCounter::read(std::uint32_t site, const char* /*parts*/) {
    m_stores = {m_stores.bytes + site, m_stores.isExact && site != 0};
    return 0;
}

} // namespace stopline::numbers
