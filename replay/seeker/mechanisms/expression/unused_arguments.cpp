#include "replay/seeker/mechanisms/expression/unused_arguments.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/locations.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <climits>
#include <dwarf.h>

namespace stopline::expression {

namespace {

debuginfo::Anchor directPlaceOf(Dwarf_Die entry) {
    return debuginfo::LocationExpression::of(attributeOf(entry, DW_AT_location)).direct();
}

debuginfo::Anchor passedValueOf(Dwarf_Die argument) {
    const auto value = attributeOf(argument, DW_AT_call_value);
    return debuginfo::LocationExpression::of(value ? value : attributeOf(argument, DW_AT_GNU_call_site_value))
        .direct();
}

/// One of the functions around a line, with its callers in the same unit.
class CalledFunction {
  public:
    CalledFunction(Dwarf_Die function, const Scope& scope) : m_function(function), m_scope(scope) {
        for (Dwarf_Die one : names::descendantsOf(scope.unit)) {
            const int tag = tagOf(one);
            if (tag == DW_TAG_call_site || tag == DW_TAG_GNU_call_site || tag == DW_TAG_inlined_subroutine) {
                const auto callee =
                    referenceOf(one, tag == DW_TAG_call_site ? DW_AT_call_origin : DW_AT_abstract_origin);
                if (callee && names::identityOf(*callee) == names::identityOf(function)) {
                    m_calls.push_back(one);
                }
            } else if ((tag == DW_TAG_subprogram || tag == DW_TAG_module || names::isClass(one)) &&
                       dwarf_hasattr(&one, DW_AT_declaration) == 0) {
                endBefore(one);
            }
        }
    }

    [[nodiscard]] bool isCalledInUnit() const { return !m_calls.empty(); }

    /// A caller passes the address of one of its variables, and passes it to no other call.
    [[nodiscard]] bool isOnlyUserOf(Dwarf_Die parameter) const {
        const std::vector<LocationRange> ranges = rangesOf(parameter, 0);
        const auto isSoleUse = [&ranges](Dwarf_Die argument) {
            const auto value = passedValueOf(argument);
            const auto isPassedIn = [place = directPlaceOf(argument)](unsigned number) {
                return place.isRegister(number);
            };
            if ((value.kind != debuginfo::Anchor::Kind::FromFrameBase && !value.isFrom(processor::kSp)) ||
                (!ranges.empty() && std::ranges::none_of(ranges[0].registers, isPassedIn))) {
                return false;
            }
            const names::Entries around = names::scopesAround(argument);
            const auto caller = std::ranges::find(around, DW_TAG_subprogram, tagOf);
            return caller != around.end() &&
                   std::ranges::count(names::descendantsOf(*caller), value, passedValueOf) == 1;
        };
        return std::ranges::any_of(
            m_calls, [&](Dwarf_Die call) { return std::ranges::any_of(childrenOf(call), isSoleUse); });
    }

    /// Its executable statements have the name. Without the source, that is assumed.
    [[nodiscard]] bool uses(const std::string& name, bool isPart) const {
        const auto hides = [&name](Dwarf_Die one) {
            return tagOf(one) == DW_TAG_variable && nameOf(one) == name;
        };
        if (!m_scope.fortran && !isPart && std::ranges::any_of(names::descendantsOf(m_function), hides)) {
            return false;
        }
        const std::string path = names::fileOf(m_function);
        const std::string text = source::readText(path);
        const source::SourceFile file(text, source::formOf(path, text, m_scope.fortran));
        const int first = names::lineOf(m_function) + int(m_scope.fortran);
        return text.empty() || std::ranges::any_of(file.statements(), [&](const source::Statement& one) {
                   return first <= one.firstLine() && one.firstLine() < m_end &&
                          std::ranges::any_of(designatorsIn(one), [&](const AssignedName& used) {
                              return isPart || used.variable == "this" ? namesIn(one).contains(name)
                                                                       : used.variable == name;
                          });
               });
    }

  private:
    void endBefore(Dwarf_Die other) {
        const int line = names::lineOf(other);
        if (line > names::lineOf(m_function) && line < m_end &&
            debuginfo::declaredFileOf(other) == debuginfo::declaredFileOf(m_function) &&
            std::ranges::count(names::scopesAround(other), names::identityOf(m_function),
                               names::identityOf) == 0) {
            m_end = line;
        }
    }

    Dwarf_Die m_function;
    const Scope& m_scope;
    names::Entries m_calls;
    int m_end = INT_MAX; ///< the line of the next function, module or class
};

/// The function around the line that has such a parameter, and that parameter.
std::optional<std::pair<Dwarf_Die, Dwarf_Die>> parameterNamed(std::string_view name, const Scope& scope) {
    names::Entries functions{scope.blocks.back()};
    std::ranges::copy_if(scope.outer, std::back_inserter(functions), names::isFunction);
    for (const Dwarf_Die function : functions) {
        for (const Dwarf_Die one : names::contentsOf(function)) {
            if (tagOf(one) == DW_TAG_formal_parameter && nameOf(one) == name) {
                return std::pair(function, one);
            }
        }
    }
    return std::nullopt;
}

/// The name in a designator whose store may be missing, or else nothing.
std::string unusedNameIn(const AssignedName& read, const Scope& scope) {
    using enum names::Meaning::Kind;
    if (!parameterNamed(read.variable, scope) && (scope.fortran || !parameterNamed("this", scope))) {
        return {};
    }
    const names::Meaning meaning = names::resolve(scope, read.variable);
    const bool isArgument =
        (meaning.kind == Local || meaning.kind == Host) && tagOf(meaning.entry) == DW_TAG_formal_parameter;
    const bool hasPart = read.part != read.variable;
    const auto found = parameterNamed(meaning.kind == Member ? "this" : read.variable, scope);
    if (!found || !(meaning.kind == Member || (isArgument && (scope.fortran || read.indirect || hasPart)))) {
        return {};
    }
    const CalledFunction function(found->first, scope);
    const bool isOnlyUser = function.isOnlyUserOf(found->second);
    if ((isOnlyUser || (scope.fortran && function.isCalledInUnit())) && read.variable != "this" &&
        !function.uses(read.variable, false)) {
        return read.variable;
    }
    return isOnlyUser && hasPart && !function.uses(read.part, true) ? read.part : "";
}

/// For an argument on the stack, Flang describes the slot that holds its address.
bool isMisplaced(const std::string& name, const Scope& scope) {
    const auto found = textOf(scope.unit, DW_AT_producer).find("flang") != std::string_view::npos
                           ? parameterNamed(name, scope)
                           : std::nullopt;
    return found && tagOf(found->first) == DW_TAG_subprogram &&
           directPlaceOf(found->second).kind == debuginfo::Anchor::Kind::FromFrameBase;
}

} // namespace

std::string doubtAboutArguments(const std::string& expression, const Scope& scope) try {
    const std::vector<source::Token> tokens = scope.fortran
                                                  ? source::scanFortran(expression, source::Form::FreeFortran)
                                                  : source::scanC(expression);
    for (const AssignedName& read : designatorsIn({tokens, scope.fortran})) {
        if (scope.optimised && isMisplaced(read.variable, scope)) {
            return "the caller may have another value for " + read.variable +
                   ", whose place Flang describes wrongly";
        }
        if (const std::string name = scope.optimised ? unusedNameIn(read, scope) : ""; !name.empty()) {
            return "the caller may not have stored " + name + ", which this function does not use";
        }
    }
    return {};
} catch (const Unsupported&) { // the parameter's location is unreadable, so it has no value either
    return {};
}

} // namespace stopline::expression
