#include "replay/seeker/questions/time_steps/frame_integers.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/mechanisms/expression/derived_counters.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>

namespace stopline::seek {

namespace {

using expression::Object;
using expression::Term;

bool isIntegerType(Dwarf_Die type) {
    const std::uint64_t encoding = debuginfo::constantOf(type, DW_AT_encoding).value_or(0);
    return debuginfo::tagOf(type) == DW_TAG_base_type &&
           (encoding == DW_ATE_signed || encoding == DW_ATE_unsigned);
}

bool isReferenceType(Dwarf_Die type) {
    return debuginfo::tagOf(type) == DW_TAG_reference_type;
}

/// The expression itself if it may be an integer, and otherwise its members that may be.
std::vector<std::string> integerTextsOf(const std::string& text, const expression::Scope& scope) try {
    const std::optional<Object> object =
        scope.given.contains(text) ? std::nullopt : expression::compileObject(text, scope);
    if (!object) {
        return {text};
    }
    const Object target = object->isPointer() || isReferenceType(object->type) ? object->target() : *object;
    if (isIntegerType(target.type)) {
        return {object->isPointer() && !scope.fortran ? "*" + text : text};
    }
    std::string access = object->isPointer() ? "->" : ".";
    if (scope.fortran) {
        access = "%";
    }
    std::vector<std::string> members;
    for (const Dwarf_Die member : debuginfo::childrenOf(target.type)) {
        if (debuginfo::tagOf(member) == DW_TAG_member && isIntegerType(expression::typeOf(member))) {
            members.push_back(text + access + std::string(debuginfo::nameOf(member)));
        }
    }
    return members;
} catch (const expression::Unsupported&) {
    return {};
}

std::optional<Term> integerTermOf(const std::string& text, const expression::Scope& scope) try {
    const Term term = expression::compile(text, scope);
    return term->type.isReal() || !survivesCalls(term) ? std::nullopt : std::optional(term);
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

} // namespace

std::optional<expression::Scope> scopeOfCaller(debuginfo::ProcessImage& image, Address code,
                                               const SourceFrame& line) try {
    expression::CodePoint point{.module = image.withDebugInformation(image.fileAt(code)), .address = code};
    point.asGdb = true;
    std::optional<Dwarf_Die> function = image.functionAt(code);
    Dwarf_Die unit = {};
    if (!function || dwarf_diecu(&*function, &unit, nullptr, nullptr) == nullptr ||
        dwfl_module_getdwarf(point.module, &point.bias) == nullptr) {
        return std::nullopt;
    }
    std::optional<expression::Scope> scope = expression::Scope::at(point, unit, line.file, line.line);
    if (scope) {
        scope->files = image.files();
        scope->readsAccessors = true;
    }
    return scope;
} catch (const expression::Unsupported&) {
    return std::nullopt;
}

bool survivesCalls(const Term& term) {
    if (term->kind == Term::Kind::Register) {
        return term->bits == processor::kSp ||
               std::ranges::count(machine::kSavedRegisters, int(term->bits)) != 0;
    }
    return std::ranges::all_of(term->operands, survivesCalls);
}

std::map<std::string, Term> integersOfFrame(debuginfo::ProcessImage& image, Address code,
                                            const SourceFrame& line,
                                            const std::vector<std::string>& expressions) {
    std::optional<expression::Scope> scope = scopeOfCaller(image, code, line);
    if (!scope) {
        return {};
    }
    scope->readsAccessors = false; // the texts come from the source
    try {
        scope = expression::withDerivedCounters(*scope);
    } catch (const expression::Unsupported&) {
        return {};
    }
    std::map<std::string, Term> terms;
    for (const std::string& expression : expressions) {
        for (const std::string& text : integerTextsOf(expression, *scope)) {
            if (const std::optional<Term> term = integerTermOf(text, *scope)) {
                terms.emplace(text, *term);
            }
        }
    }
    return terms;
}

} // namespace stopline::seek
