#include "replay/seeker/questions/origins/carried_values.h"

namespace stopline::seek {

void CarriedValues::skipIterations(const Slice::Open& open, InstructionTrace& later) {
    const Slice::Want& want = open.wants.front();
    const Operand& read = want.leaf.operand;
    if (open.wants.size() != 1 || open.inside != 0 || !flow::isRegister(want.part.at) ||
        read.cell.address != want.part.at || read.cell.bytes.size() != want.part.size) {
        return;
    }
    if (m_seen.try_emplace({want.pc, read.cell.bytes, want.leaf.path}, read.moment).first->second ==
        read.moment) {
        return;
    }
    const StackFrame frame = m_search.at(read.moment).stack.front();
    if (frame.function == nullptr || want.pc <= frame.function->begin) {
        return;
    }
    Wanted other = m_search.inFrame(frame, {frame.function->begin, want.pc});
    other.accepts = [&, isInFrame = other.accepts](const Hit& hit, Probe& probe) {
        return (hit.trigger.address != want.pc ||
                probe.tracee().machine().read(want.part.at, want.part.size) != read.cell.bytes) &&
               (!isInFrame || isInFrame(hit, probe));
    };
    const auto before = m_search.last(read.moment, other);
    if (!before) {
        return;
    }
    std::optional<Mark> first;
    m_search.forEach({before->hit.position, read.moment}, m_search.inFrame(frame, {want.pc}),
                     [&](const Hit& hit, Probe& probe) {
                         if (probe.tracee().machine().read(want.part.at, want.part.size) == read.cell.bytes) {
                             first = hit.position.at;
                         }
                         return !first;
                     });
    if (first) {
        later = {*first, m_search.at(*first).stack};
    }
}

} // namespace stopline::seek
