#include "replay/seeker/mechanisms/translation/code_cache.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/translation/x86_64/trace_writer.h"

#include <algorithm>
#include <deque>
#include <sched.h>
#include <set>
#include <stdexcept>
#include <sys/reg.h>
#include <sys/syscall.h>
#include <sys/ucontext.h>
#include <unordered_map>
#include <utility>

namespace stopline::translation {

namespace {

constexpr std::uint64_t kSkip = 0xeb; ///< at Alarm::bypass

auto& valueOf(auto& registers, Register reg) {
    constexpr int kPlaces[] = {RAX, RCX, RDX, RBX, RSP, RBP, RSI, RDI, R8, R9, R10, R11, R12, R13, R14, R15};
    return registers.words[kPlaces[reg]];
}

/// Before clone or clone3. The latter takes a structure.
Served beforeClone(const Registers& registers, const process::ProcessMemory& memory) {
    constexpr Address kStackField = 40;
    const bool isOld = registers.words[RAX] == SYS_clone;
    const Address first = registers.words[RDI];
    if (((isOld ? first : memory.word(first)) & CLONE_THREAD) == 0) {
        return {};
    }
    const Address begin = isOld ? 0 : memory.word(first + kStackField);
    return {Served::Kind::BeforeClone,
            {},
            {begin, isOld ? registers.words[RSI] : begin + memory.word(first + kStackField + 8)}};
}

} // namespace

std::string missingFeature() {
    return __builtin_cpu_supports("bmi2") ? "" : "BMI2";
}

/// Links the traces, and keeps the probe's copy of them up to date. Threads of the probe run meanwhile, so
/// code that they can reach changes only by single bytes.
class CodeCache::State {
  public:
    State(const trace::MemoryControl& control, Plan plan) : translation{control, std::move(plan)} {
        translation.code.emit(std::string(kSlots - kBuckets, char(Assembler::kTrap)));
        for (const Address routine : control.checkRange) {
            translation.code.number(routine, 8);
        }
        translation.code.emit(std::string(kFirstCode - translation.code.here(), '\0'));
        if (translation.plan.checks == Checks::Threads) {
            constexpr Address kBucket = kBuckets + 8 * kHandleBucket;
            translation.code.emit(streamRoutines());
            link(kBucket, translation.code.here());
            m_lastLinks[kBucket] = StreamWriter(translation).writeHandlePad();
        }
    }

    void install() {
        STOPLINE_ASSERT(host.memory != nullptr, "the code is installed in a probe");
        for (const auto& [address, site] : translation.traps) {
            if (site.alarm.bypass != 0) { // only its own host can serve it
                change(site.alarm.bypass, bytesOf(kSkip, 1));
            }
        }
        forgetLateCode();
        m_changes.clear();
        m_aimedSlots.clear();
        aimFrameSlots();
        m_changes.clear();
        m_written = kBuckets;
        flush();
    }

    Address entryOf(Address source) {
        if (!m_entries.contains(source)) {
            translateFrom({source, false});
        }
        return m_entries.at(source);
    }

    void provideLandingPad(Address source) {
        if (!m_pads.contains(source)) {
            translateFrom({source, true});
        }
        STOPLINE_ASSERT(m_pads.contains(source), "a target that has been looked up has a landing pad");
    }

    void link(Address openLink, Address target) {
        if (std::uint8_t(translation.code.from(openLink).front()) == Assembler::kTrap) {
            change(openLink + 1, bytesOf(target - openLink - Assembler::kJumpBytes, 4));
            change(openLink, bytesOf(Assembler::kJump, 1));
        }
    }

    void forgetLateCode() {
        for (const Address source : std::exchange(m_lateEntries, {})) {
            m_entries.erase(source);
            if (const auto pad = m_pads.extract(source)) {
                change(pad.mapped(), bytesOf(0, 1));
            }
        }
        hasUnloaded = false;
    }

    void flush() {
        STOPLINE_ASSERT(m_written <= translation.code.here(), "code that a probe has is never taken back");
        write(std::exchange(m_written, translation.code.here()));
        for (const auto& [address, size] : std::exchange(m_changes, {})) {
            write(address, size);
        }
    }

    Translation translation;
    Host host;
    bool hasUnloaded = false;

  private:
    struct Wanted {
        Address source;
        bool withPad;
    };

    void write(Address address, std::size_t size = std::string_view::npos) const {
        const std::string_view bytes = translation.code.from(address).substr(0, size);
        if (!bytes.empty() && !host.memory->write(address, bytes)) {
            throw std::runtime_error("its translated code cannot be written; the host may be out of memory");
        }
    }

    void change(Address address, const std::string& bytes) {
        translation.code.overwrite(address, bytes);
        if (address < m_written) {
            m_changes.emplace_back(address, bytes.size());
        }
    }

    void aimFrameSlots() {
        constexpr Address kPlain = machine::kMemoryAreaBegin + offsetof(trace::MemoryArea, plainFrame);
        constexpr Address kSelected = machine::kMemoryAreaBegin + offsetof(trace::MemoryArea, selectedFrame);
        for (const auto& [function, slot] : translation.frameSlots) {
            if (m_aimedSlots.size() == translation.frameSlots.size()) {
                break;
            }
            if (m_aimedSlots.insert(slot).second) {
                change(slot, bytesOf((host.isSelected(function) ? kSelected : kPlain) +
                                         trace::MemoryArea::kFrameBytes,
                                     8));
            }
        }
    }

    [[nodiscard]] std::vector<SourceInstruction> decodeTrace(Address source, Address end) const {
        constexpr std::uint64_t kMostBytes = 768;
        const std::uint64_t bytes = kMostBytes + processor::kLongestInstruction;
        // An atomic instruction is classified by its neighbours, which its detour lacks.
        const std::string code = translation.plan.checks == Checks::Threads
                                     ? seek::DetourView(*host.memory).code(source, bytes)
                                     : host.memory->read(source, bytes);
        std::vector<SourceInstruction> trace;
        for (Address at = source; at - source < std::min(code.size(), kMostBytes); at = trace.back().next()) {
            trace.push_back(
                SourceInstruction::decode(m_decoder, std::string_view(code).substr(at - source), at));
            if (!trace.back().fallsThrough() || trace.back().next() >= end ||
                m_entries.contains(trace.back().next()) ||
                translation.plan.goals.contains(trace.back().next())) {
                break;
            }
        }
        return trace;
    }

    /// The thread then gets the fault that it would get without translation.
    void jumpToUnreadable(Address source) {
        translation.origins.push_back({translation.code.here(), source});
        translation.code.jump({0xff, 0x25}); // jmp [rip]
        translation.code.number(source, 8);
    }

    void addLandingPad(Address source) {
        const LandingPad pad = writeLandingPad(translation, source);
        const Address bucket = kBuckets + 8 * (source % kBucketCount);
        m_newLinks.emplace_back(
            std::exchange(m_lastLinks.try_emplace(bucket, bucket).first->second, pad.link), pad.begin);
        m_pads[source] = pad.hit;
    }

    /// Also translates some of the code that follows, since each trap of the probe costs as much as many
    /// instructions.
    void translateFrom(Wanted first) {
        constexpr std::size_t kMostInstructions = 100;
        Assembler& code = translation.code;
        std::vector<Exit> exits;
        std::deque<Wanted> wanted{first};
        for (std::size_t done = 0; !wanted.empty() && done < kMostInstructions; wanted.pop_front()) {
            const auto [source, withPad] = wanted.front();
            const auto known = m_entries.find(source);
            if (known != m_entries.end()) {
                if (withPad && !m_pads.contains(source)) {
                    addLandingPad(source);
                    code.aim(code.jump(), known->second);
                }
                continue;
            }
            const CodeFacts facts = host.factsAt(source);
            const std::vector<SourceInstruction> trace = decodeTrace(source, facts.end);
            if (trace.empty() && source != first.source) {
                continue;
            }
            if (withPad) {
                addLandingPad(source);
            }
            m_entries[source] = code.here();
            if (facts.late) {
                m_lateEntries.push_back(source);
            }
            if (trace.empty()) {
                jumpToUnreadable(source);
                break;
            }
            for (const Exit& exit : TraceWriter(translation, host, facts).write(trace)) {
                exits.push_back(exit);
                if (!exit.isCall) {
                    wanted.push_back({exit.target, false});
                }
            }
            using enum SourceInstruction::Flow;
            if (trace.back().flow == Call || trace.back().flow == IndirectCall) {
                wanted.insert(wanted.begin() + 1, {trace.back().next(), true});
            }
            done += trace.size();
        }
        aimExits(exits);
        aimFrameSlots(); // before any jump leads to the new code
        for (const auto& [openLink, pad] : std::exchange(m_newLinks, {})) {
            link(openLink, pad);
        }
        if (!CodeCache::holds(code.here())) {
            throw std::runtime_error("its translated code is too large");
        }
    }

    void aimExits(const std::vector<Exit>& exits) {
        Assembler& code = translation.code;
        for (const Exit& exit : exits) {
            const auto known = m_entries.find(exit.target);
            const Address target = known != m_entries.end() ? known->second : code.openLink();
            if (known == m_entries.end()) {
                translation.traps[target] = {TrapSite::Kind::Link, exit.target};
            }
            code.aim(exit.jumpEnd, target);
        }
    }

    flow::Decoder m_decoder;
    std::unordered_map<Address, Address> m_entries;   ///< the translations, by their source
    std::unordered_map<Address, Address> m_pads;      ///< LandingPad::hit, by the target
    std::unordered_map<Address, Address> m_lastLinks; ///< the open end of each bucket's chain
    std::vector<std::pair<Address, Address>> m_newLinks;
    std::vector<Address> m_lateEntries;
    std::set<Address> m_aimedSlots;
    Address m_written = kBuckets; ///< the probe has the code before it
    std::vector<std::pair<Address, std::size_t>>
        m_changes; ///< in that part, in the order in which they are safe
};

CodeCache::CodeCache(const trace::MemoryControl& control, Plan plan)
    : m_state(std::make_unique<State>(control, std::move(plan))) {}

CodeCache::~CodeCache() = default;

void CodeCache::install(Host host) {
    m_state->host = std::move(host);
    m_state->install();
}

Address CodeCache::entryOf(Address source) {
    return m_state->entryOf(source);
}

void CodeCache::enter(Registers& registers) {
    constexpr long kFirstRestart = 512; // the kernel's ERESTARTSYS, up to ERESTART_RESTARTBLOCK
    constexpr long kLastRestart = 516;
    constexpr Address kSystemCallBytes = 2;
    if (const long error = -long(registers.words[RAX]);
        registers.systemCall() >= 0 && error >= kFirstRestart && error <= kLastRestart) {
        registers.words[RAX] = std::exchange(registers.words[ORIG_RAX], -1);
        registers.setPc(registers.pc() - kSystemCallBytes);
    }
    registers.words[GS_BASE] = machine::kShadowBegin;
    registers.setPc(m_state->entryOf(registers.pc()));
    m_state->flush();
}

Served CodeCache::serve(Registers& registers) {
    State& state = *m_state;
    const process::ProcessMemory& memory = *state.host.memory;
    const Address at = registers.pc() - processor::kTrapDistance;
    if (state.translation.plan.checks == Checks::Threads && at - kFirstCode < streamRoutines().size()) {
        return {Served::Kind::Stream};
    }
    const auto found = state.translation.traps.find(at);
    if (found == state.translation.traps.end() && (at < kBuckets || at >= kSlots)) {
        return {Served::Kind::Foreign};
    }
    TrapSite site = found != state.translation.traps.end() ? found->second : TrapSite{TrapSite::Kind::Lookup};
    switch (site.kind) {
    case TrapSite::Kind::Link:
        state.link(at, state.entryOf(site.source));
        registers.setPc(at);
        break;
    case TrapSite::Kind::Lookup:
        state.provideLandingPad(memory.word(registers.threadPointer() +
                                            Address(state.translation.control.threadOffset) +
                                            offsetof(trace::MemoryThread, target)));
        registers.setPc(at);
        break;
    case TrapSite::Kind::SignalReturn: // from a handler that was running when the thread entered the cache
        if (const Address saved =
                registers.sp() + offsetof(ucontext_t, uc_mcontext.gregs) + REG_RIP * sizeof(greg_t);
            !holds(memory.word(saved))) {
            std::ignore = memory.write(saved, bytesOf(state.entryOf(memory.word(saved)), 8));
        }
        break;
    case TrapSite::Kind::Load:
        if (state.hasUnloaded) {
            state.forgetLateCode();
        }
        break;
    case TrapSite::Kind::Unload:
        state.hasUnloaded = true;
        break;
    case TrapSite::Kind::BeforeClone:
        return beforeClone(registers, memory);
    case TrapSite::Kind::AfterClone:
        return {Served::Kind::AfterClone, {}, {.id = int(registers.words[RAX])}};
    case TrapSite::Kind::Goal:
        return {Served::Kind::Goal};
    case TrapSite::Kind::FullStream:
        return {Served::Kind::Stream};
    case TrapSite::Kind::Untranslatable:
        return {Served::Kind::Untranslatable};
    case TrapSite::Kind::Alarm:
        site.alarm.site = at;
        site.alarm.address = valueOf(registers, site.address);
        site.alarm.bytes = site.size != NoRegister ? valueOf(registers, site.size) : site.alarm.bytes;
        return {Served::Kind::Alarm, site.alarm};
    }
    state.flush();
    return {};
}

void CodeCache::setStream(Registers& registers, Address stream) {
    registers.words[GS_BASE] = stream;
}

Address CodeCache::streamOf(const Registers& registers) {
    return registers.words[GS_BASE];
}

void CodeCache::silence(const Alarm& alarm) {
    constexpr std::uint64_t kNop = 0x90;
    std::ignore = alarm.bypass != 0 ? m_state->host.memory->write(alarm.bypass, bytesOf(kSkip, 1))
                                    : m_state->host.memory->write(alarm.site, bytesOf(kNop, 1));
}

void CodeCache::grant(const Alarm& alarm, const Window& window) {
    std::ignore = m_state->host.memory->write(alarm.site + ArrayWriter::kWindowDistance,
                                              bytesOf(window.begin, 8) + bytesOf(window.bytes, 8));
}

Registers CodeCache::original(const Registers& registers) const {
    const Translation& translation = m_state->translation;
    const auto later = std::ranges::upper_bound(translation.origins, registers.pc(), {}, &Origin::translated);
    if (!holds(registers.pc()) || later == translation.origins.begin()) {
        return registers;
    }
    Registers result = registers;
    result.setPc(std::prev(later)->source);
    if (const Register scratch = std::prev(later)->scratch; scratch != NoRegister) {
        valueOf(result, scratch) = m_state->host.memory->word(
            registers.threadPointer() + Address(translation.spill(Translation::Scratch).displacement));
    }
    return result;
}

// Taps and the jump at the end of a trace still belong to the instruction that has written.
Address CodeCache::afterWrite(Address pc) const {
    const std::vector<Origin>& origins = m_state->translation.origins;
    const auto later = std::ranges::upper_bound(origins, pc, {}, &Origin::translated);
    if (!holds(pc) || later == origins.begin()) {
        return pc;
    }
    const Origin& origin = *std::prev(later);
    const auto writer = flow::Decoder().decode(
        m_state->host.memory->read(origin.source, processor::kLongestInstruction), origin.source);
    if (origin.translated == pc || !writer || writer->repeated) {
        return origin.source;
    }
    return writer->target() != 0 ? writer->target() : writer->next;
}

std::optional<Address> CodeCache::afterFailedTerm(Address pc) const {
    const std::map<Address, Address>& terms = m_state->translation.termBegins;
    const auto term = terms.upper_bound(pc);
    return term != terms.end() && term->second <= pc ? std::optional(term->first) : std::nullopt;
}

const std::vector<CountedBlock>& CodeCache::blocks() const {
    return m_state->translation.blocks;
}

std::vector<Address> CodeCache::filledFunctions() const {
    std::vector<Address> functions;
    std::ranges::transform(m_state->translation.frameSlots, std::back_inserter(functions),
                           [](const auto& one) { return one.first; });
    return functions;
}

const std::set<Address>& CodeCache::unfilledFunctions() const {
    return m_state->translation.unfilled;
}

std::uint64_t CodeCache::uncheckedInstructions() const {
    return m_state->translation.unchecked;
}

} // namespace stopline::translation
