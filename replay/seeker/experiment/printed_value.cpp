// Finds a printed number among the arguments of the calls that have formatted it.
#include "replay/seeker/experiment/queries.h"
#include "replay/seeker/flow/arithmetic.h"
#include "replay/seeker/search/code_map.h"

#include <cmath>

namespace stopline::experiment {

namespace {

/// True if the value is printed as this text, with as many digits.
bool printsAs(double value, const std::string& text) {
    const double shown = std::strtod(text.c_str(), nullptr);
    if (!std::isfinite(shown)) {
        return std::isnan(shown) ? std::isnan(value) : std::isinf(value);
    }
    const std::size_t exponent = std::min(text.find_first_of("eE"), text.size());
    const std::size_t point = text.find('.');
    const double decimals = point < exponent ? double(exponent - point - 1) : 0;
    const double unit =
        std::pow(10.0, (exponent < text.size() ? std::strtod(&text[exponent + 1], nullptr) : 0) - decimals);
    return std::abs(value - shown) <= 0.501 * unit + 1e-15 * std::abs(shown);
}

/// The places in which a function of this name can get a number. Unknown ones are taken to be like printf.
std::vector<seek::Operand> numberArguments(const std::string& name, const flow::Machine& machine) {
    constexpr unsigned kRealRegisters = 8;
    constexpr unsigned kMostArguments = 16;
    std::vector<seek::Operand> all;
    const auto add = [&](flow::Location at, std::uint64_t size, bool real) {
        all.push_back({.cell = {at, machine.read(at, size)}, .real = real});
    };
    const auto argument = [&machine](unsigned number) { return flow::argumentBeforeCall(number, machine); };
    const auto has = [&name](const char* part) { return name.find(part) != std::string::npos; };
    if (has("_gfortran_transfer")) {
        const std::uint64_t size =
            std::min<std::uint64_t>(machine.number(argument(2), sizeof(int)), sizeof(double));
        const flow::Location data = machine.number(argument(1));
        for (unsigned i = 0; i < (has("array")       ? kMostArguments
                                  : has("complex")   ? 2
                                  : has("character") ? 0
                                                     : 1);
             ++i) {
            add((has("array") ? machine.number(data) : data) + i * size, size, !has("integer"));
        }
    } else if (has("_ZNSo")) { // std::ostream
        if (has("lsEd") || has("insertId") || has("lsEf")) {
            add(flow::vectorRegister(0), has("lsEf") ? sizeof(float) : sizeof(double), true);
        } else if (has("lsE") || has("insertI")) {
            add(argument(1), sizeof(int), false);
        }
    } else if (name.empty() || (has("printf") && !has("v"))) {
        // A variadic call has the number of its real arguments in the register of results.
        const std::uint64_t reals = std::min<std::uint64_t>(
            machine.number(flow::generalRegister(processor::kResult), 1), kRealRegisters);
        for (unsigned i = 0; i < reals; ++i) {
            add(flow::vectorRegister(i), sizeof(double), true);
        }
        for (unsigned i = 1; i < kMostArguments; ++i) {
            const bool real = reals == kRealRegisters && !flow::isRegister(argument(i));
            add(argument(i), real ? sizeof(double) : sizeof(int), real);
        }
    }
    return all;
}

/// By their addresses, the names of the library functions that a frame calls near its line.
std::map<seek::Address, std::string> callsNear(seek::ProgramImage& image, const seek::StackFrame& frame,
                                               const seek::ProcessMemory& memory) {
    constexpr int kNearLines = 40;
    const seek::Row& own = frame.function->rowAt(frame.code);
    seek::CodeMap code;
    std::map<seek::Address, std::string> calls;
    for (const flow::Instruction* one : code.instructionsOf(memory, *frame.function)) {
        const seek::Row& row = frame.function->rowAt(one->address);
        if (one->branch != flow::Instruction::Branch::Call ||
            (row.file == own.file && row.file == frame.function->rows.front().file &&
             std::abs(row.line - own.line) > kNearLines)) {
            continue;
        }
        const seek::Address slot = processor::importSlot(
            memory.read(one->next - processor::kLongestInstruction, processor::kLongestInstruction),
            one->next, std::bind_front(&seek::ProcessMemory::read, &memory));
        const std::string name = slot != 0 ? image.files().symbolAt(memory.word(slot)) : "";
        if (name.find("printf") != std::string::npos || name.starts_with("_gfortran_transfer") ||
            name.starts_with("_ZNSo")) {
            calls[one->address] = name;
        } else if (one->next == frame.pc && !name.starts_with('_') && name != "fflush" &&
                   name.find("put") == std::string::npos) {
            calls[one->address] = ""; // it may be the program's own printf
        }
    }
    return calls;
}

/// The argument of a function that is about to be called, or has just been entered, that prints as `text`.
std::optional<seek::Operand> argumentLike(const std::string& text, const std::string& function,
                                          seek::Probe& probe) {
    const bool isWhole = text.find_first_not_of("+-0123456789") == std::string::npos;
    for (const seek::Operand& one : numberArguments(function, probe.tracee().machine())) {
        if (one.real ? printsAs(flow::realOf(one.cell.bytes), isWhole ? text + ".000" : text)
                     : isWhole && printsAs(flow::integerOf(one.cell.bytes), text)) {
            return one;
        }
    }
    return std::nullopt;
}

/// A program can format a number into a string anywhere, and print that later.
std::optional<seek::Operand> findFormatted(const seek::HistorySearch& search, const seek::Window& window,
                                           const std::string& text) {
    std::set<seek::Address> entries;
    for (const std::string& file : search.image().files().files()) {
        if (file.find("/libc.so") == std::string::npos && file.find("/libc-") == std::string::npos) {
            continue;
        }
        for (const debuginfo::FunctionSymbol& one : search.image().files().functionsOf(file)) {
            const bool formats = one.name.find("sprintf") != std::string::npos ||
                                 one.name.find("snprintf") != std::string::npos;
            if (formats && one.name.find_first_of("v.") == std::string::npos) {
                entries.insert(one.begin);
            }
        }
    }
    std::optional<seek::Operand> found;
    seek::Address call = 0;
    search.forEach(window, {{{entries.begin(), entries.end()}}},
                   [&](const seek::Hit& hit, seek::Probe& probe) {
                       const seek::Address caller = probe.memory().word(probe.registers().sp());
                       if (const auto one = argumentLike(text, "printf", probe);
                           one && flow::isRegister(one->cell.address) &&
                           search.image().functionAt(caller - 1) != nullptr) {
                           found = one;
                           found->moment = hit.position.at;
                           call = seek::CodeMap().callBefore(probe.memory(), caller);
                       }
                       return true;
                   });
    const auto calling = found && call != 0 ? search.last(found->moment, {{{call}}}) : std::nullopt;
    if (!found || !calling) {
        return std::nullopt;
    }
    found->moment = calling->moment();
    return found;
}

} // namespace

seek::Operand findPrintedValue(const Setup& setup) {
    constexpr std::uint64_t kNearSegments = 8;
    const seek::HistorySearch& search = setup.search;
    const std::string& text = setup.request.change.value;
    const seek::Mark end =
        setup.request.witness.moment.then({seek::Trigger::Kind::Output, setup.request.until});
    const std::uint64_t first = std::max(end.calls - std::min(end.calls, kNearSegments),
                                         search.replays().rootOf(end.calls).firstSegment);
    const auto writer = search.replays().reach(end);
    for (const seek::StackFrame& frame : search.image().unwind(writer->tracee())) {
        if (frame.function == nullptr) {
            continue;
        }
        const auto calls = callsNear(search.image(), frame, writer->memory());
        seek::Wanted wanted;
        std::ranges::transform(calls, std::back_inserter(wanted.observed.code),
                               [](const auto& one) { return one.first; });
        std::optional<seek::Operand> found;
        search.forEach({seek::Position::on({first}), end}, wanted,
                       [&](const seek::Hit& hit, seek::Probe& probe) {
                           if (const auto one = argumentLike(text, calls.at(hit.trigger.address), probe)) {
                               found = one;
                               found->moment = hit.position.at;
                           }
                           return true;
                       });
        if (found) {
            return *found;
        }
    }
    if (const auto formatted = findFormatted(search, {seek::Position::on({first}), end}, text)) {
        return *formatted;
    }
    throw seek::SearchError("passes no such number to printf, a C++ stream or a Fortran unit there");
}

} // namespace stopline::experiment
