#include "replay/seeker/mechanisms/probe/detour_view.h"

#include "gdbmi/base/process/traced_thread.h"
#include "replay/seeker/mechanisms/probe/hardware.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"

#include <algorithm>

namespace stopline::seek {

namespace {

template <typename Object>
std::optional<Object> readDetourPart(const DetourView::Reader& read, std::intptr_t address) {
    Object object;
    const std::size_t size =
        read(Address(address), sizeof object).copy(reinterpret_cast<char*>(&object), sizeof object);
    return size == sizeof object && object.name == Object::kName ? std::optional(object) : std::nullopt;
}

} // namespace

std::optional<machine::DetourBody> DetourView::bodyAround(Address pc) const {
    const auto body =
        readDetourPart<machine::DetourBody>(m_read, machine::DetourBody::around(std::intptr_t(pc)));
    return body && body->isAround(std::intptr_t(pc)) ? body : std::nullopt;
}

std::vector<DetourView::Patch> DetourView::patchesIn(Address address, std::uint64_t size) const {
    const std::string bytes = m_read(address, size + processor::kLongestInstruction);
    const machine::Code code(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
    std::vector<Patch> patches;
    for (Address site = address; site - address < std::min(size, code.size()); ++site) {
        const auto jump = machine::decodeDetourJump(std::intptr_t(site), code.subspan(site - address));
        if (!jump || Address(jump->pad) - address < size) {
            continue;
        }
        const auto pad = readDetourPart<machine::DetourPad>(m_read, jump->pad);
        if (const auto body = pad ? bodyAround(Address(pad->entry)) : std::nullopt;
            body && Address(body->site) == site) {
            const auto resume = Address(body->pad.resume);
            patches.push_back(
                {site, resume, site + jump->length, Address(jump->pad),
                 Address(body->addressOf(machine::DetourBody::Stage::Kind::LockedCopy)),
                 std::string(body->original.begin(), body->original.end()).substr(0, resume - site)});
        }
    }
    return patches;
}

std::string DetourView::code(Address address, std::uint64_t size) const {
    std::string bytes = m_read(address, size);
    for (const Patch& patch : patchesIn(address, bytes.size())) {
        patch.original.copy(&bytes[patch.site - address], bytes.size() - (patch.site - address));
    }
    return bytes;
}

std::optional<DetourView::Place> DetourView::placeAt(Address pc) const {
    const auto body = bodyAround(pc);
    if (!body) {
        return std::nullopt;
    }
    const machine::DetourBody::Stage& stage = body->stageAt(std::intptr_t(pc));
    const std::size_t end = &stage != &body->stages.back() ? std::next(&stage)->offset : body->code.size();
    return Place{stage, Address(machine::DetourBody::around(std::intptr_t(pc))) + end,
                 Address(stage.isDone() ? body->pad.resume : body->site), Address(body->lock)};
}

Address DetourView::siteOf(Address pc) const {
    const auto place = placeAt(pc);
    return place ? place->pc : pc;
}

Registers DetourView::inProgram(Registers registers) const {
    if (const auto place = placeAt(registers.pc())) {
        registers.setPc(place->pc);
        setStackPointer(registers, registers.sp() + place->stage.stack);
    }
    return registers;
}

void DetourExits::leave(int thread, Registers& registers, bool faulted) {
    const DetourView view(m_memory);
    const auto place = view.placeAt(registers.pc());
    if (!place || (place->stage.isDone() ? place->stage.stack != 0 : !faulted)) {
        return;
    }
    registers = view.inProgram(registers);
    std::ignore = requireIfAlive(process::TracedThread(thread).setRegisters(registers));
    if (place->stage.hasLock()) {
        m_holder = thread;
        m_lock = place->lock;
    }
}

void DetourExits::beforeRestart(int thread) {
    if (thread == m_holder) {
        m_holder = 0;
        std::ignore = m_memory.write(m_lock, std::string(sizeof(std::uint32_t), '\0')); // it may have died
    }
}

} // namespace stopline::seek
