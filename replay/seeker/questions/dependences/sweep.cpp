#include "replay/seeker/questions/dependences/sweep.h"

#include <ranges>

namespace stopline::dependences {

void Sweep::pass(const Record::Run& run) {
    m_now = run.context;
    for (Sample word = run.words.data() + run.words.size(); word != run.words.data();) {
        --word;
        m_now.site = std::uint32_t(*word);
        m_now.visit = std::uint32_t(*word >> 32);
        m_entry = &m_sites[m_now.site];
        word -= m_entry->site.words();
        passInstruction(word);
    }
}

void Sweep::end() {
    m_registers.takeAll([this](flow::Location at, std::uint64_t size, Want want) {
        if (m_earliest && (flow::isGeneral(at) || flow::isVector(at))) {
            m_graph.noteRead(*m_earliest, at, size, want, {});
        }
        m_graph.addSources(Source::Why::Earlier, at, size);
    });
}

void Sweep::forget(const std::vector<flow::Part>& registers) {
    for (const flow::Part& part : registers) {
        m_registers.take(part.at, part.size, [](auto...) {});
    }
}

void Sweep::endAt(Source::Why why, Address at, std::uint64_t size) {
    m_memory.take(at, size, [this, why](Address begin, std::uint64_t bytes, Want) {
        m_graph.addSources(why, begin, bytes);
    });
}

void Sweep::passInstruction(Sample sample) {
    using enum flow::Instruction::Branch;
    static const std::vector<flow::Part> kResults = flow::resultRegisters();
    static const std::vector<flow::Part> kScratch = scratchRegisters();
    Site& site = m_entry->site;
    const auto branch = site.instruction.branch;
    if (branch == Return) {
        m_frames.push_back({site.returnSlot(sample), site.passedWord(sample), m_later == Owner::Runtime});
    }
    const Want called = branch == Call ? leaveFrame(sample) : Want();
    Frame& frame = m_frames.back();
    frame.allocates = frame.allocates || m_entry->leavesMalloc;
    const Owner owner = frame.isInRuntime && site.owner != Owner::Author && site.owner != Owner::Threads
                            ? Owner::Runtime
                            : site.owner;
    const Owner later = std::exchange(m_later, owner);
    if (owner >= Owner::Threads && later < Owner::Generated && branch > Jump) {
        forget(branch == Return ? kResults : kScratch);
    }
    if (owner >= Owner::Threads || site.isSystemCall) {
        for (const flow::Flow& one : site.flowsIn(sample, m_threadPointer)) {
            if (!flow::isRegister(one.to.at)) {
                endAt(Source::Why::Call, one.to.at, one.to.size);
            } else if (owner < Owner::Threads) {
                forget({one.to});
            }
        }
        frame.best = std::max(frame.best, called.through(Kind::Control));
        return;
    }
    m_earliest = m_now;
    if (called) {
        passChoice(called);
    } else if (branch == Jump && owner == Owner::Author && later != owner && later != Owner::Generated &&
               frame.best) {
        passChoice(std::exchange(frame.best, {})); // a tail call of a library
    } else if (branch == Jump) {
        passJump();
    } else if (branch == None) {
        passFlows(sample);
    }
}

Want Sweep::leaveFrame(Sample sample) {
    constexpr std::uint64_t kLargestBlock = std::uint64_t{1} << 34;
    const Address slot = m_entry->site.returnSlot(sample);
    const auto found = std::ranges::find(m_frames.rbegin(), m_frames.rend(), slot, &Frame::slot);
    if (found == m_frames.rend() && m_frames.size() > 1) { // an exception has left it
        return {};
    }
    m_frames.erase(found != m_frames.rend() ? found.base() : m_frames.end(), m_frames.end());
    const Frame callee = std::exchange(m_frames.back(), {});
    m_frames.resize(std::max<std::size_t>(m_frames.size() - 1, 1));
    m_frames.back().lowest = std::min(m_frames.back().lowest, slot);
    // What is still wanted in a new frame or block was never set.
    if (constexpr Address kLargestFrame = 8 << 20; callee.best && slot - callee.lowest < kLargestFrame) {
        endAt(Source::Why::Abnormal, callee.lowest, slot - callee.lowest);
    }
    if (callee.allocates && callee.result != 0 && m_entry->site.passedWord(sample) < kLargestBlock) {
        endAt(Source::Why::Abnormal, callee.result, m_entry->site.passedWord(sample));
    }
    return callee.best;
}

void Sweep::passJump() {
    Want best;
    std::erase_if(m_frames.back().decisions, [&](const Decision& one) {
        const bool isMade = std::ranges::count(*one.jumps, m_entry->site.instruction.address) != 0;
        best = isMade ? std::max(best, one.want) : best;
        return isMade;
    });
    if (best) {
        passChoice(best);
    }
}

void Sweep::passChoice(Want want) {
    const Want next = include(want, true).through(Kind::Control);
    for (const flow::Part& part : m_entry->site.choosers()) {
        if (part.at != flow::generalRegister(processor::kSp)) {
            m_registers.add(part.at, part.size, next);
        }
    }
}

Want Sweep::include(Want want, bool isStatement) {
    Frame& frame = m_frames.back();
    if (m_entry->site.owner != Owner::Author) { // the line that calls a library stands for its work
        frame.best = std::max(frame.best, want);
        return want;
    }
    want = isStatement ? m_graph.pass(m_now, want) : want;
    const Want control = want.through(Kind::Control);
    frame.best = std::max(frame.best, control);
    if (const std::vector<Address>* jumps = m_sites.decidersOf(*m_entry); !jumps->empty()) {
        const auto known = std::ranges::find(frame.decisions, jumps, &Decision::jumps);
        if (known != frame.decisions.end()) {
            known->want = std::max(known->want, control);
        } else {
            frame.decisions.push_back({jumps, control});
        }
    }
    return want;
}

/// All flows of an instruction read before any of them writes.
void Sweep::passFlows(Sample sample) {
    m_taken.clear();
    for (const flow::Flow& one : m_entry->site.flowsIn(sample, m_threadPointer)) {
        const bool keepsValue =
            one.operation == flow::Operation::Copy && !one.from.empty() && one.from[0].at == one.to.at;
        // A register that keeps its value has been chosen. A masked store skips the element, as a branch
        // would.
        const bool isChosen = one.condition.size != 0 && flow::isRegister(one.to.at);
        if (!keepsValue || isChosen) {
            bytesAt(one.to.at).take(one.to.at, one.to.size,
                                    [&](flow::Location at, std::uint64_t size, Want want) {
                                        m_taken.push_back({&one, at - one.to.at, size, want});
                                    });
        }
    }
    for (const Taken& taken : m_taken) {
        passFlow(taken, sample);
    }
}

void Sweep::wantAddressOf(const flow::Part& part, Want want) {
    const bool isOnStack = part.base == flow::generalRegister(processor::kSp);
    if (Frame& frame = m_frames.back();
        isOnStack || std::min(frame.lowest, frame.slot - 1) - part.at < processor::kRedZone) {
        frame.lowest = std::min(frame.lowest, part.at);
    }
    if (part.base != 0 && !isOnStack) {
        m_registers.add(part.base, sizeof(Address), want.through(Kind::Index));
    }
    if (part.index != 0) {
        m_registers.add(part.index, part.indexBytes, want.through(Kind::Index));
    }
}

void Sweep::passFlow(const Taken& taken, Sample sample) {
    using enum flow::Operation;
    const Site& site = m_entry->site;
    const flow::Flow& one = *taken.flow;
    const flow::Location at = one.to.at + taken.offset;
    const bool stores = !flow::isRegister(at);
    const bool isOwn = site.owner == Owner::Author && !site.savesRegister;
    // Statements share the register with a global's address. Its line is that of any one of them.
    if (isOwn && site.loadsFixedAddress && taken.want.kind() != Kind::Value) {
        return;
    }
    const bool bytewise = one.operation <= Bitwise;
    // The compiler gives any line to a move between registers, or to the reload of a spilled value.
    const bool onlyMoves =
        one.operation == Copy && !stores && !one.from.empty() &&
        (flow::isRegister(one.from[0].at) || one.from[0].base == flow::generalRegister(processor::kSp));
    Want want = site.savesRegister ? taken.want : include(taken.want, !onlyMoves);
    if (want.isPlain != 0 && want.kind() != Kind::Control && one.to.size == sizeof(int) && !bytewise &&
        site.overflows(sample)) {
        m_graph.addOverflow(m_now, one.to, taken.want);
    }
    if (want.realWords * 4UL == one.to.size && site.storesNoReal(sample)) {
        m_graph.addSources(Source::Why::Abnormal, at, taken.size);
    }
    if (isOwn && !bytewise && want.kind() == Kind::Value) {
        m_graph.noteComputation(want);
    }
    const bool isResult = isOwn && want.kind() == Kind::Value &&
                          one.to.base != flow::generalRegister(processor::kSp); // or a spill
    // A line that has stored its own operand has run before. Temporaries in the frame tell nothing.
    const bool isTemporary =
        one.to.base == flow::generalRegister(processor::kFramePointer) && one.to.index == 0;
    if (stores && isResult && !isTemporary && want.reader == taken.want.reader && want.nearness > 0) {
        --want.nearness;
    }
    User user = stores ? User() : userOf(at);
    for (std::uint64_t offset = (taken.size + 3) / 4 * 4; stores && offset > 0;) {
        user = m_graph.noteStore(at + (offset -= 4), isResult ? want : Want());
    }
    if (!bytewise) {
        user = isOwn ? m_now : User();
    }
    if (stores) {
        wantAddressOf(one.to, want);
    }
    if (isOwn) {
        for (const flow::Part* choice : {&one.condition, &one.position}) {
            this->want(choice->at, choice->size, want.through(Kind::Control));
        }
        m_registers.add(site.instruction.mask, site.instruction.mask != 0 ? 8 : 0,
                        want.through(Kind::Control));
    }
    want.isPlain &= site.scrambles || (site.owner == Owner::Libc && one.operation != Copy) ? 0 : 1;
    for (const flow::Part& source : one.from) {
        const bool isNarrowed = (bytewise || one.byLanes) && taken.offset + taken.size <= source.size;
        const flow::Location begin = source.at + (isNarrowed ? taken.offset : 0);
        const std::uint64_t size = isNarrowed ? taken.size : source.size;
        if (!bytewise) {
            want.realWords = one.real && size <= sizeof(double) && !flow::isGeneral(begin) ? size / 4 : 0;
        }
        if (!flow::isRegister(begin)) {
            m_memory.add(begin, size, want);
            m_graph.noteRead(m_now, begin, size, want, user);
            wantAddressOf(source, want);
        } else if (source.at != flow::generalRegister(processor::kSp)) {
            m_registers.add(begin, size, want);
            userOf(begin) = user;
        }
    }
}

} // namespace stopline::dependences
