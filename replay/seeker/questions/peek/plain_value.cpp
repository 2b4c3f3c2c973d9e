#include "replay/seeker/questions/peek/plain_value.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/code_in_file.h"
#include "replay/seeker/mechanisms/expression/objects.h"
#include "replay/seeker/mechanisms/expression/statement_order.h"
#include "replay/seeker/mechanisms/expression/unused_arguments.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <iomanip>
#include <sstream>

namespace stopline::peek {

namespace {

using expression::Number;
using expression::Term;

std::optional<expression::Scope> scopeOfFrame(debuginfo::ProcessImage& image, const SourceFrame& frame) {
    const std::uint64_t code = frame.state.code;
    expression::CodePoint point{image.withDebugInformation(image.fileAt(code)), code};
    point.asGdb = true;
    std::optional<Dwarf_Die> function = image.functionAt(code);
    Dwarf_Die unit;
    if (!function || dwarf_diecu(&*function, &unit, nullptr, nullptr) == nullptr ||
        dwfl_module_getdwarf(point.module, &point.bias) == nullptr) {
        return std::nullopt;
    }
    auto scope = expression::Scope::at(point, unit, frame.shown.file, frame.shown.line);
    if (scope) {
        scope->files = image.files();
    }
    return scope && frame.shown.function.ends_with(debuginfo::nameOf(scope->blocks.back())) ? scope
                                                                                            : std::nullopt;
}

bool isCertain(const Term& term, const debuginfo::ProcessImage& image, const SourceFrame& frame) {
    if (term->kind == Term::Kind::Register) {
        return frame.hasAllRegisters ? term->bits < processor::kGeneralCount
                                     : term->bits == processor::kSp ||
                                           std::ranges::count(machine::kSavedRegisters, int(term->bits)) != 0;
    }
    // The loader may have bound a library's global variable to a copy elsewhere.
    if (term->kind == Term::Kind::Constant && !frame.shown.library.empty() && image.isInSegment(term->bits)) {
        return false;
    }
    return !term.isMissing() &&
           std::ranges::all_of(term->operands, [&](const Term& one) { return isCertain(one, image, frame); });
}

/// `bits` are those in memory, because a conversion changes a signalling NaN.
std::string realText(std::uint64_t bits, bool single) {
    const double value =
        single ? double(std::bit_cast<float>(std::uint32_t(bits))) : std::bit_cast<double>(bits);
    std::ostringstream text;
    if (!std::isnan(value)) {
        text << std::setprecision(single ? 9 : 17) << value;
    } else { // gdb prints the mantissa in words, of which only the first has no leading zeros
        text << (std::signbit(value) ? "-nan(0x" : "nan(0x") << std::hex << std::setfill('0')
             << std::setw(single ? 1 : 9) << (bits & ((std::uint64_t{1} << (single ? 23 : 52)) - 1)) << ')';
    }
    return text.str();
}

std::string objectText(const expression::Object& object, const expression::ThreadView& thread, bool fortran) {
    using Kind = expression::NumberType::Kind;
    const Number value = object.value()(thread);
    switch (debuginfo::constantOf(object.type, DW_AT_encoding).value_or(0)) {
    case DW_ATE_float:
        return realText(object.storage.load({Kind::Unsigned, value.type.bytes})(thread).bits(),
                        value.type.bytes == sizeof(float));
    case DW_ATE_boolean:
        if (value.integer == 0) {
            return fortran ? ".FALSE." : "false";
        }
        if (value.integer == 1) {
            return fortran ? ".TRUE." : "true";
        }
        return "";
    case DW_ATE_signed:
    case DW_ATE_unsigned:
        if (value.type.bytes == 1 || debuginfo::nameOf(object.type) == "wchar_t") {
            return {}; // gdb adds the character
        }
        return value.type.kind == Kind::Signed ? std::to_string(value.integer)
                                               : std::to_string(std::uint64_t(value.integer));
    default:
        return {};
    }
}

std::string doubtIn(const SourceFrame& frame, const expression::Scope& scope, const std::string& text) {
    const auto read = [&scope](std::uint64_t address, std::uint64_t size) {
        return std::string(debuginfo::codeInFile(scope.point.module, address, size));
    };
    return frame.state.code == frame.state.pc
               ? expression::StatementOrder(scope, read).doubtAbout(text, scope)
               : expression::doubtAboutArguments(text, scope);
}

} // namespace

std::string plainValue(debuginfo::ProcessImage& image, const process::ProcessMemory& memory,
                       const SourceFrame& frame, const std::string& text) try {
    const auto scope = scopeOfFrame(image, frame);
    const auto object = scope ? expression::compileObject(text, *scope) : std::nullopt;
    if (!scope || !object || debuginfo::tagOf(object->type) != DW_TAG_base_type ||
        !isCertain(object->value().forMachineCode(), image, frame)) {
        return {};
    }
    const expression::ThreadView thread{
        frame.state.registers,
        [](unsigned) -> std::string { throw expression::NoValue("in a vector register"); },
        [&memory](std::uint64_t address, std::uint64_t size) { return memory.read(address, size); }};
    const std::string value = objectText(*object, thread, scope->fortran);
    const std::string doubt = value.empty() || !scope->optimised ? "" : doubtIn(frame, *scope, text);
    return doubt.empty() ? value : value + " <" + doubt + '>';
} catch (const std::runtime_error&) { // Unsupported or NoValue
    return {};
}

} // namespace stopline::peek
