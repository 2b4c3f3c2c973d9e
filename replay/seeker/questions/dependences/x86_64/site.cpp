#include "replay/seeker/questions/dependences/site.h"

#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"

#include <algorithm>
#include <cstring>
#include <sys/syscall.h>

namespace stopline::dependences {

namespace {

using Branch = flow::Instruction::Branch;
using SampledPart = translation::Sampling::Part;
constexpr flow::Location kRsi = flow::generalRegister(4);
constexpr flow::Location kRdi = flow::generalRegister(5);

/// All words have one value, which leaves room for negative displacements.
class UniformMachine : public flow::Machine {
  public:
    static constexpr std::uint64_t kWord = std::uint64_t{1} << 40;

    [[nodiscard]] std::string read(flow::Location /*at*/, std::uint64_t size) const override {
        std::string bytes(reinterpret_cast<const char*>(&kWord), sizeof kWord);
        bytes.resize(size);
        return bytes;
    }
};

} // namespace

class Site::SampledMachine : public flow::Machine {
  public:
    SampledMachine(const Site& site, Sample sample, std::uint64_t threadPointer)
        : m_site(site), m_sample(sample), m_threadPointer(threadPointer) {}

    [[nodiscard]] std::string read(flow::Location at, std::uint64_t size) const override {
        std::string bytes(size, '\0');
        const auto fill = [&](flow::Location begin, const std::uint64_t* data, std::uint64_t length) {
            if (at - begin < length) {
                std::memcpy(bytes.data(), reinterpret_cast<const char*>(data) + (at - begin),
                            std::min(size, length - (at - begin)));
            }
        };
        fill(flow::kThreadPointer, &m_threadPointer, sizeof m_threadPointer);
        Sample word = m_sample;
        for (const SampledPart& part : m_site.m_sampling.before) {
            const std::uint64_t flags = (*word >> 8 & 0xff) | (*word & 1) << 11; // from lahf and seto
            part.at == SampledPart::kMemory
                ? fill(*word, word + 1, part.bytes)
                : fill(part.at, part.at == flow::kFlags ? &flags : word, part.bytes);
            word += part.room() / 8;
        }
        return bytes;
    }

  private:
    const Site& m_site;
    Sample m_sample;
    std::uint64_t m_threadPointer;
};

Site::Site(flow::Instruction decoded, Owner ownedBy, bool mayBeFaulty)
    : instruction(std::move(decoded)), owner(ownedBy), m_flows(flow::flowsOf(instruction, UniformMachine())) {
    const std::string& name = instruction.name;
    savesRegister = name == "push" || name == "pop" || name == "leave";
    scrambles = name == "xor" || name == "rol" || name == "ror" || name == "rorx";
    loadsFixedAddress =
        name == "lea" && instruction.arguments.back().base == 0 && instruction.arguments.back().index == 0;
    isSystemCall = name == "syscall";
    if (instruction.branch == Branch::Call || instruction.branch == Branch::Return) {
        record(flow::kRsp);
        record(instruction.branch == Branch::Call ? kRdi : flow::kRax);
    }
    if (instruction.branch == Branch::Jump && instruction.fallsThrough) {
        m_choosers = {flow::conditionRegister()};
    } else if (instruction.branch != Branch::None && !instruction.arguments.empty()) {
        for (const flow::Location at : {instruction.arguments[0].base, instruction.arguments[0].index}) {
            m_choosers.insert(m_choosers.end(), flow::isGeneral(at) ? 1 : 0, {at, 8});
        }
    }
    if (isSystemCall) {
        std::ranges::for_each(std::array{flow::kRax, kRsi, flow::kRdx},
                              [this](flow::Location at) { record(at); });
        return;
    }
    m_varies = instruction.mask != 0 || instruction.lanes || (instruction.repeated && !m_flows.empty()) ||
               std::ranges::any_of(m_flows, [](const flow::Flow& one) {
                   return one.condition.size + one.position.size != 0;
               });
    m_varies ? recordChoices() : recordAddresses();
    if (mayBeFaulty && !m_varies && !m_flows.empty() && m_flows[0].from.size() - 1 < 2) {
        recordSuspects();
    }
}

bool Site::isRecorded() const {
    const flow::Argument* memory = instruction.access();
    const bool leaves = instruction.branch != Branch::None &&
                        (instruction.branch != Branch::Jump || !instruction.fallsThrough);
    return owner < Owner::Threads || leaves || isSystemCall ||
           (memory != nullptr && memory->writes && memory->base != flow::kRsp);
}

int Site::record(flow::Location at, std::uint64_t bytes) {
    int word = 0;
    for (const SampledPart& part : m_sampling.before) {
        if (part.at == at && part.bytes >= bytes) {
            return word;
        }
        word += int(part.room() / 8);
    }
    m_words += m_sampling.before.emplace_back(SampledPart{at, std::uint32_t(bytes)}).room() / 8;
    return word;
}

int Site::recordValue(const flow::Part& part) {
    return flow::isRegister(part.at) ? record(part.at) : record(SampledPart::kMemory, part.size) + 1;
}

void Site::recordAddresses() {
    const flow::Argument* memory = instruction.access();
    const auto add = [&](const flow::Part& part, std::size_t number, int source) {
        const bool threadLocal = memory != nullptr && memory->threadLocal && memory->base == part.base;
        const bool hasBase = flow::isGeneral(part.base);
        const std::uint64_t scale = memory != nullptr && flow::isGeneral(part.index) ? memory->scale : 0;
        const std::uint64_t words = scale + (hasBase ? 1 : 0) + (threadLocal ? 1 : 0);
        if (!flow::isRegister(part.at) && words != 0) {
            m_moving.push_back({number, source, part.at - words * UniformMachine::kWord,
                                hasBase ? record(part.base) : -1, scale != 0 ? record(part.index) : -1, scale,
                                threadLocal});
        }
    };
    for (std::size_t i = 0; i < m_flows.size(); ++i) {
        add(m_flows[i].to, i, -1);
        for (std::size_t source = 0; source < m_flows[i].from.size(); ++source) {
            add(m_flows[i].from[source], i, int(source));
        }
    }
}

void Site::recordChoices() {
    const auto add = [this](flow::Location at) {
        at -= at % flow::kRegisterBytes;
        if (flow::isVector(at)) {
            record(at, std::max<std::uint64_t>(instruction.vectorBytes, 16));
        } else if (flow::isRegister(at)) {
            record(at, at < flow::kFirstMask || __builtin_cpu_supports("avx512bw") ? 8 : 2);
        }
    };
    add(instruction.mask);
    add(instruction.lanes ? instruction.lanes->mask : 0);
    add(instruction.repeated ? flow::kRcx : 0);
    for (const flow::Argument& one : instruction.arguments) {
        if (one.kind == flow::Argument::Kind::Memory) {
            add(one.base);
            add(one.index);
        }
    }
    flow::Instruction unmasked = instruction;
    unmasked.mask = 0;
    for (const flow::Flow& one : instruction.lanes ? m_flows : flow::flowsOf(unmasked, UniformMachine())) {
        add(one.condition.at);
        add(one.position.at);
        if (one.position.size != 0 && !flow::isRegister(one.position.at) && instruction.mask == 0) {
            record(SampledPart::kMemory, instruction.access()->size);
        }
    }
}

void Site::recordSuspects() {
    constexpr std::int64_t kHashConstant = 1 << 14;
    const flow::Flow& first = m_flows.front();
    const bool grows =
        first.operation == flow::Operation::Add || first.operation == flow::Operation::Multiply;
    if (grows && first.to.size == 4 && !flow::isVector(first.to.at) &&
        std::abs(first.constant) < kHashConstant) {
        for (const flow::Part& source : first.from) {
            m_integers.push_back(recordValue(source));
        }
    } else if (first.operation == flow::Operation::Copy && !flow::isRegister(first.to.at) &&
               first.to.size >= 4 && flow::isGeneral(first.from[0].at) && !savesRegister) {
        m_stored = record(first.from[0].at);
    }
}

std::span<const flow::Flow> Site::flowsIn(Sample sample, std::uint64_t threadPointer) {
    if (isSystemCall) {
        m_flows = {{{flow::kRax, 8}}};
        if (sample[0] == SYS_read || sample[0] == SYS_pread64) {
            m_flows.push_back(
                {{sample[1] & ~flow::kRegisters, std::min<std::uint64_t>(sample[2], INT32_MAX)}});
        }
    } else if (m_varies) {
        m_flows = flow::flowsOf(instruction, SampledMachine(*this, sample, threadPointer));
    }
    for (const Moving& one : m_moving) {
        flow::Flow& moved = m_flows[one.flow];
        const auto base = one.base < 0 ? 0 : sample[one.base];
        const auto scaled = one.index < 0 ? 0 : sample[one.index] * one.scale;
        const auto segment = one.threadLocal ? threadPointer : 0;
        flow::Part& part = one.source < 0 ? moved.to : moved.from[std::size_t(one.source)];
        part.at = (one.offset + base + scaled + segment) & ~flow::kRegisters;
    }
    return m_flows;
}

bool Site::overflows(Sample sample) const {
    if (m_integers.empty()) {
        return false;
    }
    const std::int64_t first = std::int32_t(sample[m_integers[0]]);
    const std::int64_t second =
        m_integers.size() > 1 ? std::int32_t(sample[m_integers[1]]) : m_flows[0].constant;
    return first > 0 && second > 0 &&
           (m_flows[0].operation == flow::Operation::Add ? first + second : first * second) > INT32_MAX;
}

bool Site::storesNoReal(Sample sample) const {
    if (m_stored < 0) {
        return false;
    }
    const bool isSingle = m_flows[0].to.size == sizeof(float);
    const std::uint64_t bits = isSingle ? std::uint32_t(sample[m_stored]) : sample[m_stored];
    return bits != 0 && bits < std::uint64_t{1} << (isSingle ? 23 : 52);
}

std::uint64_t Site::returnSlot(Sample sample) const {
    return sample[0] - (instruction.branch == Branch::Call ? 8 : 0);
}

std::uint64_t Site::passedWord(Sample sample) const {
    return sample[1];
}

std::vector<flow::Part> scratchRegisters() {
    std::vector<flow::Part> parts{flow::conditionRegister(),
                                  {flow::vectorRegister(0), 32 * flow::kRegisterBytes}};
    for (const unsigned number : {0U, 1U, 2U, 4U, 5U, 8U, 9U, 10U, 11U}) {
        parts.push_back({flow::generalRegister(number), 8});
    }
    return parts;
}

} // namespace stopline::dependences
