// Finds a printed number among the arguments of the calls that have formatted it.
#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/code_map.h"
#include "replay/seeker/mechanisms/search/stops/output_search.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/questions/experiment/passed_values.h"
#include "replay/seeker/questions/experiment/queries.h"

#include <cmath>
#include <regex>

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

bool isWhole(const std::string& text) {
    return text.find_first_not_of("+-0123456789") == std::string::npos;
}

constexpr const char* kPythonFormatter = "PyOS_double_to_string";

// NumPy's scalars format themselves. These names of their types stand for the functions, which have no
// symbols.
constexpr std::string_view kNumpyDouble = "numpy.float64";
constexpr std::string_view kNumpyFloat = "numpy.float32";

bool isNumpyFormatter(const std::string& name) {
    return name == kNumpyDouble || name == kNumpyFloat;
}

bool isPythonFormatter(const std::string& name) {
    return name == kPythonFormatter || isNumpyFormatter(name);
}

/// Finds the type objects in NumPy's data.
std::map<seek::Address, std::string> numpyFormatters(const seek::HistorySearch& search) {
    // In words from tp_name.
    constexpr std::size_t kSize = 1;
    constexpr std::size_t kRepr = 8;
    constexpr std::size_t kStr = 14;
    constexpr std::uint64_t kScalarBytes = 24;
    const process::ProcessMemory memory(search.replays().roots().back().slot->pid.load());
    std::map<seek::Address, std::string> entries;
    for (const process::ProcessMemory::Region& region : memory.regions()) {
        if (region.kind != process::ProcessMemory::Region::Kind::Static ||
            std::string(search.image().files().fileAt(region.begin)).find("_multiarray_umath") ==
                std::string::npos) {
            continue;
        }
        const std::string bytes = memory.read(region.begin, region.end - region.begin);
        std::vector<seek::Address> words(bytes.size() / sizeof(seek::Address));
        bytes.copy(reinterpret_cast<char*>(words.data()), words.size() * sizeof(seek::Address));
        for (std::size_t i = 0; i + kStr < words.size(); ++i) {
            const std::string name =
                words[i + kSize] == kScalarBytes ? memory.read(words[i], kNumpyDouble.size()) : "";
            if (isNumpyFormatter(name)) {
                entries[words[i + kRepr]] = entries[words[i + kStr]] = name;
            }
        }
    }
    entries.erase(0);
    return entries;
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
        unsigned count = 1;
        if (has("array")) {
            count = kMostArguments;
        } else if (has("complex")) {
            count = 2;
        } else if (has("character")) {
            count = 0;
        }
        // The descriptor of an array has the type of its elements.
        constexpr flow::Location kTypeInDescriptor = 29;
        constexpr std::uint64_t kIntegerType = 1;
        const bool isInteger =
            has("array") ? machine.number(data + kTypeInDescriptor, 1) == kIntegerType : has("integer");
        for (unsigned i = 0; i < count; ++i) {
            add((has("array") ? machine.number(data) : data) + i * size, size, !isInteger);
        }
    } else if (name == kPythonFormatter) {
        add(flow::vectorRegister(0), sizeof(double), true);
    } else if (isNumpyFormatter(name)) {
        constexpr flow::Location kObjectHeader = 16;
        add(machine.number(argument(0)) + kObjectHeader,
            name == kNumpyDouble ? sizeof(double) : sizeof(float), true);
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
                                               const process::ProcessMemory& memory) {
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
            one->next, std::bind_front(&process::ProcessMemory::read, &memory));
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

/// The first of these values that prints as `text`. A real number fits a whole text only if it is whole too,
/// unless it `mayBeRounded`.
std::optional<seek::Operand> valueLike(const std::string& text, const std::vector<seek::Operand>& values,
                                       bool mayBeRounded) {
    for (const seek::Operand& one : values) {
        if (one.real ? printsAs(flow::realOf(one.cell.bytes),
                                isWhole(text) && !mayBeRounded ? text + ".000" : text)
                     : isWhole(text) && printsAs(flow::integerOf(one.cell.bytes), text)) {
            return one;
        }
    }
    return std::nullopt;
}

using Offer = std::function<std::vector<seek::Operand>(seek::Address call, const flow::Machine& machine)>;

/// The last value that one of the calls passes, and that prints as `text`.
template <typename Calls>
std::optional<seek::Operand> lastPassed(const seek::HistorySearch& search, const seek::Window& window,
                                        const Calls& calls, const Offer& offer, const std::string& text) {
    if (calls.empty()) {
        return std::nullopt;
    }
    seek::Wanted wanted;
    std::ranges::transform(calls, std::back_inserter(wanted.observed.code),
                           [](const auto& one) { return one.first; });
    std::optional<seek::Operand> found;
    seek::Address exactCall = 0;
    search.forEach(window, wanted, [&](const seek::Hit& hit, seek::Probe& probe) {
        const seek::Address call = hit.trigger.address;
        const std::vector<seek::Operand> values = offer(call, probe.tracee().machine());
        const auto exact = valueLike(text, values, false);
        // A rounded value replaces an exact one only when the same statement prints again.
        if (exact) {
            exactCall = call;
        } else if (exactCall == call) {
            exactCall = 0;
        }
        if (const auto one = exactCall != 0 ? exact : valueLike(text, values, true)) {
            found = one;
            found->moment = hit.position.at;
        }
        return true;
    });
    return found;
}

/// The functions of the runtime libraries that can turn a number into this text, by their entries.
std::map<seek::Address, std::string> formattersOf(const seek::HistorySearch& search,
                                                  const std::string& text) {
    seek::ProgramImage& image = search.image();
    std::map<seek::Address, std::string> entries = numpyFormatters(search);
    for (const std::string& file : image.files().files()) {
        const auto is = [&file](const char* library) { return file.find(library) != std::string::npos; };
        if (!is("/libc.so") && !is("/libc-") && !is("/libstdc++") && !is("/libgfortran") &&
            !is("/bin/python") && !is("/libpython")) {
            continue;
        }
        for (const debuginfo::FunctionSymbol& one : image.files().functionsOf(file)) {
            static const std::regex kFormatter(
                "_*(IO_)?(f|s|sn)?printf(_chk)?|_ZNSo(lsEd|lsEf|9_M_insertIdE\\w+)|"
                "_gfortran_transfer_(real|complex|array)_write");
            static const std::regex kOfIntegers(
                "_ZNSo(lsE[ijlmxy]|9_M_insertI[lmxy]E\\w+)|_gfortran_transfer_integer_write");
            if (one.name == kPythonFormatter || std::regex_match(one.name, kFormatter) ||
                (isWhole(text) && std::regex_match(one.name, kOfIntegers))) {
                entries[one.begin] = one.name;
            }
        }
    }
    return entries;
}

struct Formatted {
    seek::Operand argument;
    seek::Found call;
};

/// The first or last call of the program that passes the number to one of these functions.
std::optional<Formatted> findFormatted(const seek::HistorySearch& search, const seek::Window& window,
                                       const std::map<seek::Address, std::string>& entries,
                                       const std::string& text, bool first, bool mayBeRounded = false) {
    seek::Wanted wanted;
    std::ranges::transform(entries, std::back_inserter(wanted.observed.code),
                           [](const auto& one) { return one.first; });
    std::optional<seek::Operand> found;
    seek::Address call = 0;
    search.forEach(window, wanted, [&](const seek::Hit& hit, seek::Probe& probe) {
        const seek::Address caller = probe.memory().word(probe.registers().sp());
        const std::string& name = entries.at(hit.trigger.address);
        // At the entry, the arguments on the stack have moved.
        if (const auto one = valueLike(text, numberArguments(name, probe.tracee().machine()), mayBeRounded);
            one &&
            (flow::isRegister(one->cell.address) || name.starts_with("_gfortran") ||
             isNumpyFormatter(name)) &&
            (isPythonFormatter(name) || search.image().functionAt(caller - 1) != nullptr)) {
            found = one;
            found->moment = hit.position.at;
            call = seek::CodeMap().callBefore(probe.memory(), caller);
        }
        return !first || !found;
    });
    const auto calling = found && call != 0 ? search.last(found->moment, {{{call}}}) : std::nullopt;
    if (!found || !calling) {
        return std::nullopt;
    }
    found->moment = calling->moment();
    return Formatted{*found, *calling};
}

/// Python's print() writes each argument before it formats the next one.
seek::Mark writeOfLine(const seek::HistorySearch& search, const seek::Mark& statement,
                       const seek::Trigger& output, std::uint64_t lastSegment) {
    seek::Mark end = statement.then(output);
    if (seek::PythonSearch(search).present()) {
        search.forEach({seek::Position::on(statement), seek::Mark::endOf(lastSegment)}, {{{}, {output}}},
                       [&end](const seek::Hit& hit, seek::Probe& probe) {
                           end = hit.position.at;
                           return !seek::bytesToWrite(probe).ends_with('\n');
                       });
    }
    return end;
}

} // namespace

seek::Operand findPrintedValue(const Setup& setup) {
    constexpr std::uint64_t kNearSegments = 8;
    const seek::HistorySearch& search = setup.search;
    const std::string& text = setup.request.change.value;
    const seek::Mark end =
        writeOfLine(search, setup.request.witness.moment, {seek::Trigger::Kind::Output, setup.request.until},
                    setup.inquiry.context.end.calls);
    const std::uint64_t first = std::max(end.calls - std::min(end.calls, kNearSegments),
                                         search.replays().rootOf(end.calls).firstSegment);
    const seek::Window window{seek::Position::on({first}), end};
    const auto writer = search.replays().reach(end);
    for (const seek::StackFrame& frame : search.image().unwind(writer->tracee())) {
        if (frame.function == nullptr) {
            continue;
        }
        const auto calls = callsNear(search.image(), frame, writer->memory());
        const auto isNamed = [](const auto& one) { return one.second.starts_with("_gfortran"); };
        const auto unknown = std::ranges::none_of(calls, isNamed)
                                 ? callsOfOutputStatements(search.image(), frame, writer->memory())
                                 : std::map<seek::Address, PassedValues>();
        const auto byName = [&calls](seek::Address call, const flow::Machine& machine) {
            return numberArguments(calls.at(call), machine);
        };
        const auto byCode = [&unknown](seek::Address call, const flow::Machine& machine) {
            return unknown.at(call).numbers(machine);
        };
        const auto found = unknown.empty() ? lastPassed(search, window, calls, byName, text)
                                           : lastPassed(search, window, unknown, byCode, text);
        if (found) {
            return *found;
        }
    }
    // A program can format a number into a string anywhere, and print that later.
    auto entries = formattersOf(search, text);
    std::erase_if(entries, [](const auto& one) {
        return !isPythonFormatter(one.second) && one.second.find("sprintf") == std::string::npos &&
               one.second.find("snprintf") == std::string::npos;
    });
    for (const bool mayBeRounded : {false, true}) {
        if (const auto formatted = findFormatted(search, window, entries, text, false, mayBeRounded)) {
            return formatted->argument;
        }
    }
    // A helper or an operator<< can have returned before the line is flushed.
    if (const auto formatted = findFormatted(search, window, formattersOf(search, text), text, false)) {
        return formatted->argument;
    }
    throw seek::SearchError("passes no such number to printf, a C++ stream or a Fortran unit there");
}

std::optional<NumberWrite> findFormattedNumber(const Setup& setup, const FormattedRequest& request) {
    const seek::HistorySearch& search = setup.search;
    const seek::Mark oldest{search.replays().roots().front().firstSegment};
    const seek::Mark begin = request.begin != seek::Mark() ? request.begin : oldest;
    const std::uint64_t end = seek::CallLog(setup.inquiry, search.replays()).callOfEvent(request.endEvent);
    if (const auto found =
            end > begin.calls
                ? findFormatted(search,
                                {seek::Position{begin, seek::Mark{begin.calls}}, seek::Mark::endOf(end - 1)},
                                formattersOf(search, request.number), request.number, true)
                : std::nullopt) {
        return NumberWrite{.argument = found->argument,
                           .statement = seek::authorsSpot(search.image(), found->call)};
    }
    return std::nullopt;
}

} // namespace stopline::experiment
