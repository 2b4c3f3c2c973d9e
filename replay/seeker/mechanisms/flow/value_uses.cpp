#include "replay/seeker/mechanisms/flow/value_uses.h"

#include <algorithm>

namespace stopline::flow {

namespace {

/// The vector registers on a path, as far as they are copies of the initial state.
class PathMachine final : public Machine {
  public:
    explicit PathMachine(const Machine& start) : m_start(&start) {}

    [[nodiscard]] std::string read(Location at, std::uint64_t size) const override {
        const auto changed = m_vectors.find(at - at % kRegisterBytes);
        std::string bytes;
        if (changed == m_vectors.end()) {
            bytes = m_start->read(at, size);
        } else if (changed->second) {
            bytes = changed->second->substr(at % kRegisterBytes, size);
        }
        bytes.resize(size);
        return bytes;
    }

    [[nodiscard]] bool knows(const Part& part) const {
        const auto changed = m_vectors.find(part.at - part.at % kRegisterBytes);
        return isRegister(part.at) ? isVector(part.at) && (changed == m_vectors.end() || changed->second)
                                   : part.base == 0 && part.index == 0;
    }

    void apply(const std::vector<Flow>& flows, bool chooses) {
        if (flows.empty() || !isVector(flows.front().to.at)) {
            return;
        }
        const Flow& first = flows.front();
        std::optional<std::string> bytes;
        if (!chooses && first.operation == Operation::Copy && flows.size() <= 2 && first.to.size >= 16 &&
            (flows.size() == 1 || flows.back().from.empty()) && !first.from.empty() && knows(first.from[0])) {
            bytes.emplace(first.from[0].value).resize(kRegisterBytes);
        }
        m_vectors[first.to.at - first.to.at % kRegisterBytes] = bytes;
    }

  private:
    const Machine* m_start;
    std::map<Location, std::optional<std::string>> m_vectors;
};

struct Path {
    PathMachine machine;
    Taint taint = {};
    std::uint64_t next = 0;
    bool isCertain = true;
    bool hasLeftLoop = false;
};

class UseSearch {
  public:
    explicit UseSearch(const CodeReader& code) : m_code(code) {}

    Uses run(const Instruction& first, const Part& bytes, const Machine& machine) {
        constexpr int kMostSteps = 1000;
        Path start{PathMachine(machine)};
        const auto label = [&] {
            for (std::uint64_t i = 0; i < std::min(bytes.size, kRegisterBytes); ++i) {
                start.taint.mark(bytes.piece(i, 1), Taint::Labels{1} << i);
            }
        };
        if (isRegister(bytes.at)) {
            pass(start, first, {});
            label();
        } else {
            label();
            pass(start, first, first.access()->writes ? Part() : bytes);
        }
        m_open.push_back(std::move(start));
        for (int steps = 0; !m_open.empty();) {
            Path path = std::move(m_open.back());
            m_open.pop_back();
            while ((path.taint.all() & ~m_uses.possible) != 0) {
                const Instruction* one = ++steps < kMostSteps ? m_code(path.next) : nullptr;
                if (one == nullptr) {
                    m_uses.possible |= path.taint.all();
                } else {
                    pass(path, *one, {});
                    branch(path, *one);
                }
            }
        }
        return m_uses;
    }

  private:
    void pass(Path& path, const Instruction& instruction, const Part& loaded) {
        std::vector<Flow> flows = flowsOf(instruction, path.machine);
        bool chooses = instruction.mask != 0;
        for (Flow& one : flows) {
            chooses = chooses || one.condition.size != 0 || !path.machine.knows(one.position);
            path.isCertain = path.isCertain && one.truthTable == 0;
            one.truthTable = 0; // masks differ between executions
        }
        if (chooses) {
            path.isCertain = false;
            m_uses.possible |= path.taint.around(instruction, path.machine);
        }
        Taint::Labels used = path.taint.pass(instruction, flows, path.machine);
        path.taint.take(loaded);
        const Taint::Labels stored = path.taint.take({0, kRegisters});
        const Argument* memory = instruction.access();
        m_uses.possible |= used | stored;
        used |= memory != nullptr && memory->base != generalRegister(processor::kSp) ? stored : 0;
        m_uses.certain |= path.isCertain ? used : 0;
        path.machine.apply(flows, chooses);
        path.next = instruction.next;
    }

    /// After a loop, the upper lanes are left over from it. In one, they can be arguments of a vector
    /// function.
    void leaveFunction(Path& path) {
        constexpr unsigned kArguments = 8;
        m_uses.possible |= path.hasLeftLoop ? path.taint.in({kRegisters, generalRegister(32) - kRegisters})
                                            : path.taint.all();
        for (unsigned number = 0; number < kArguments; ++number) {
            m_uses.possible |= path.taint.in({vectorRegister(number), sizeof(double)});
        }
    }

    void branch(Path& path, const Instruction& instruction) {
        if (instruction.branch == Instruction::Branch::None) {
            return;
        }
        if (instruction.branch != Instruction::Branch::Jump || instruction.target() == 0) {
            leaveFunction(path);
            path.taint = {};
            return;
        }
        std::vector<Taint>& seen = m_seen[{instruction.address, path.hasLeftLoop}];
        if (std::ranges::count(seen, path.taint) != 0) {
            path.taint = {};
            return;
        }
        seen.push_back(path.taint);
        if (instruction.fallsThrough) {
            path.isCertain = false;
            m_open.push_back(path);
            m_open.back().hasLeftLoop = path.hasLeftLoop || instruction.target() < instruction.address;
        }
        path.next = instruction.target();
    }

    const CodeReader& m_code;
    Uses m_uses;
    std::vector<Path> m_open;
    std::map<std::pair<std::uint64_t, bool>, std::vector<Taint>> m_seen;
};

} // namespace

Uses usesOf(const Instruction& instruction, const Part& bytes, const Machine& machine,
            const CodeReader& code) {
    return UseSearch(code).run(instruction, bytes, machine);
}

} // namespace stopline::flow
