#include "replay/seeker/questions/experiment/passed_values.h"

#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/search/code_map.h"

#include <cstdlib>
#include <utility>

namespace stopline::experiment {

namespace {

/// A number can be written to a string first, or without advancing.
std::set<int> outputLinesNear(const std::string& path, int line) {
    constexpr int kNearLines = 40;
    const std::string text = source::readText(path);
    const source::SourceFile file(text, source::formOf(path, text));
    std::set<int> lines{line};
    for (const source::Statement& one : file.statements()) {
        const auto words = std::abs(one.firstLine() - line) <= kNearLines ? expression::namesIn(one)
                                                                          : std::set<std::string>();
        for (int each = one.firstLine();
             each <= one.lastLine() && (words.contains("print") || words.contains("write")); ++each) {
            lines.insert(each);
        }
    }
    return lines;
}

} // namespace

std::vector<seek::Operand> PassedValues::numbers(const flow::Machine& machine) const {
    constexpr std::uint64_t kArrayBytes = 128;
    constexpr flow::Location kLowestAddress = 1 << 16;
    std::vector<seek::Operand> all;
    const auto add = [&](flow::Location at, std::uint64_t size, bool real) {
        all.push_back({.cell = {at, machine.read(at, size)}, .real = real});
    };
    const auto addMemory = [&](flow::Location start, std::uint64_t bytes) {
        for (const auto& [size, real] :
             {std::pair(sizeof(double), true), {sizeof(int), false}, {sizeof(float), true}}) {
            for (std::uint64_t offset = 0; offset < bytes && start % size == 0; offset += size) {
                add(start + offset, size, real);
            }
        }
    };
    const auto isAddress = [](flow::Location at) { return at >= kLowestAddress && at >> 47 == 0; };
    for (const flow::Location at : {flow::vectorRegister(0), flow::vectorRegister(1)}) {
        if (written.contains(at)) {
            add(at, sizeof(double), true);
            add(at, sizeof(float), true);
        }
    }
    // The first argument is the state of the statement. An integer after an address is a length.
    bool hasAddress = false;
    for (unsigned number = 1; flow::isRegister(flow::argumentBeforeCall(number, machine)); ++number) {
        const flow::Location at = flow::argumentBeforeCall(number, machine);
        if (written.contains(at) && !constant.contains(at) && !hasAddress) {
            add(at, sizeof(int), false);
        }
        if (const flow::Location data = machine.number(at); written.contains(at) && isAddress(data)) {
            hasAddress = true;
            addMemory(data, 1);
            addMemory(machine.number(data), isAddress(machine.number(data)) ? kArrayBytes : 0);
        }
    }
    return all;
}

std::map<seek::Address, PassedValues> callsOfOutputStatements(seek::ProgramImage& image,
                                                              const seek::StackFrame& frame,
                                                              const process::ProcessMemory& memory) {
    const seek::Row& own = frame.function->rowAt(frame.code);
    if (!source::isFortranFile(*own.file)) {
        return {};
    }
    const std::set<int> lines = outputLinesNear(*own.file, own.line);
    seek::CodeMap code;
    std::map<seek::Address, PassedValues> calls;
    PassedValues next;
    for (const flow::Instruction* one : code.instructionsOf(memory, *frame.function)) {
        if (one->branch != flow::Instruction::Branch::Call) {
            for (const flow::Part& part : flow::registersWrittenBy(*one)) {
                next.written.insert(part.at);
                next.constant.erase(part.at);
            }
            for (const flow::Flow& move : flow::flowsOf(*one)) {
                if (move.operation == flow::Operation::Copy && move.from.empty()) {
                    next.constant.insert(move.to.at);
                }
            }
            continue;
        }
        const seek::Row& row = frame.function->rowAt(one->address);
        // A call that gets no state computes an item, and its result may be passed on as it is.
        const bool computes = image.functionAt(one->target()) != nullptr ||
                              !next.written.contains(flow::generalRegister(processor::kFirstArgument));
        if (row.file == own.file && lines.contains(row.line) && !computes) {
            calls[one->address] = next;
        }
        next = {};
        if (computes) {
            next.written.insert(flow::vectorRegister(0));
        }
    }
    return calls;
}

} // namespace stopline::experiment
