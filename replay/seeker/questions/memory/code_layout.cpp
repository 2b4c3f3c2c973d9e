#include "replay/seeker/questions/memory/code_layout.h"

#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/probe/lost_frames.h"

#include <algorithm>
#include <utility>

namespace stopline::memory {

namespace {

const process::Mapping* codeIn(const std::vector<process::Mapping>& mappings, Address address) {
    const auto found = std::ranges::upper_bound(mappings, address, {}, &process::Mapping::end);
    return found != mappings.end() && found->begin <= address && found->executable ? &*found : nullptr;
}

} // namespace

void CodeLayout::start(int pid) {
    m_pid = pid;
    refresh();
    m_initial = m_present;
}

const process::Mapping* CodeLayout::mappingAt(Address address) {
    if (codeIn(m_present, address) == nullptr) {
        refresh();
    }
    return codeIn(m_present, address);
}

Address CodeLayout::liveAddress(Address address) {
    const process::Mapping* own = codeIn(m_initial, address) == nullptr ? mappingAt(address) : nullptr;
    if (own == nullptr || !own->isFile()) {
        return address;
    }
    const std::uint64_t offset = address - own->begin + own->offset;
    const auto live = std::ranges::find_if(m_live, [&](const process::Mapping& one) {
        return one.executable && one.path == own->path && offset - one.offset < one.end - one.begin;
    });
    return live != m_live.end() ? live->begin + offset - live->offset : address;
}

translation::CodeFacts CodeLayout::factsAt(Address address) {
    using translation::CodeKind;
    constexpr Address kUnknownExtent = 4096;
    const process::Mapping* initial = codeIn(m_initial, address);
    if (const process::Mapping* mapping = mappingAt(address); mapping != nullptr && !mapping->isFile()) {
        const process::ProcessMemory memory(m_pid);
        if (const auto place = seek::DetourView(memory).placeAt(address)) {
            return {place->stage.isCopy() ? factsAt(place->pc).kind : CodeKind::Unchecked, initial == nullptr,
                    0, place->stageEnd};
        }
    }
    const Address live = liveAddress(address);
    if (const seek::Function* function = m_image.functionAt(live)) {
        // The cold part of a function runs in the frame of the hot one.
        const bool isEntered = function->symbol.find(".cold") == std::string::npos;
        return {CodeKind::Own, initial == nullptr, isEntered ? function->begin + address - live : 0,
                function->end + address - live, function->body != function->begin};
    }
    const seek::Module module = initial != nullptr ? m_image.moduleAt(address) : seek::Module::Other;
    const bool isUnchecked = module == seek::Module::Stopline || module == seek::Module::Loader ||
                             (initial != nullptr && initial->path == "[vdso]");
    const CodeKind checkedKind = module == seek::Module::C ? CodeKind::Libc : CodeKind::Library;
    return {isUnchecked ? CodeKind::Unchecked : checkedKind, initial == nullptr, 0,
            initial != nullptr ? initial->end : address + kUnknownExtent};
}

races::SiteTable::Program CodeLayout::program() {
    return {
        [this](Address code) { return m_image.functionAt(liveAddress(code)) != nullptr; },
        [this](Address code) {
            const seek::Function* function = m_image.functionAt(liveAddress(code));
            const seek::Row* row = function != nullptr ? &function->rowAt(liveAddress(code)) : nullptr;
            return row != nullptr ? debuginfo::CodeLine{*row->file, row->line, {}} : debuginfo::CodeLine();
        },
        [this](Address code) { return m_image.files().innermostLineAt(liveAddress(code)); },
        [this](Address data) {
            return m_image.moduleAt(data) == seek::Module::Stopline && m_image.files().isInSegment(data);
        }};
}

Stack CodeLayout::liveStack(std::span<const Address> returnAddresses) {
    Stack stack;
    for (const Address address : returnAddresses) {
        if (address != 0) {
            stack.push_back(liveAddress(address));
        }
    }
    return stack;
}

Stack CodeLayout::liveStack(const seek::Stack& frames) {
    Stack own;
    std::ranges::transform(frames, std::back_inserter(own),
                           [](const seek::StackFrame& one) { return one.code + 1; });
    return liveStack(own);
}

void CodeLayout::addTailCaller(seek::Stack& stack, Address jump) {
    const auto outer =
        std::ranges::find_if(stack, [](const seek::StackFrame& one) { return one.function != nullptr; });
    stack.insert(outer, {jump, jump, 0, m_image.functionAt(liveAddress(jump))});
}

seek::Stack CodeLayout::unwind(const seek::Tracee& tracee, const seek::Registers& registers) {
    constexpr std::size_t kMostFrames = 64;
    std::vector<process::Mapping> code;
    std::ranges::copy_if(m_present, std::back_inserter(code), &process::Mapping::isCode);
    if (std::exchange(m_unwinderCode, code) != code) {
        m_unwinder.map(m_pid);
    }
    seek::Stack stack = m_unwinder.unwind(tracee, registers, kMostFrames);
    for (seek::StackFrame& frame : stack) {
        frame.function = m_image.functionAt(liveAddress(frame.code));
    }
    if (stack.size() < kMostFrames) {
        seek::addLostFrames(stack, m_unwinder, tracee.memory(), registers,
                            [this](Address one) { return m_image.functionAt(liveAddress(one)); });
    }
    return stack;
}

} // namespace stopline::memory
