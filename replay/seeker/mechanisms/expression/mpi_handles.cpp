#include "replay/seeker/mechanisms/expression/mpi_handles.h"

#include "replay/seeker/mechanisms/expression/classes.h"
#include "replay/seeker/mechanisms/expression/operands.h"

#include <algorithm>
#include <array>
#include <dwarf.h>

namespace stopline::expression {

namespace {

/// The way may lead through arrays, pointers and other typedefs.
bool leadsToHandleType(Dwarf_Die declaration) {
    constexpr std::array<std::string_view, 11> kHandles{
        "MPI_Comm", "MPI_Datatype", "MPI_Op",         "MPI_Request", "MPI_Group",  "MPI_Info",
        "MPI_Win",  "MPI_File",     "MPI_Errhandler", "MPI_Message", "MPI_Session"};
    constexpr int kLongestWay = 32;
    std::optional<Dwarf_Die> type = names::referenceOf(declaration, DW_AT_type);
    for (int i = 0; type && i < kLongestWay; ++i) {
        if (tagOf(*type) == DW_TAG_typedef && std::ranges::contains(kHandles, nameOf(*type))) {
            return true;
        }
        type = names::referenceOf(*type, DW_AT_type);
    }
    return false;
}

bool isDeclaredAsHandle(const Syntax& syntax, const Scope& scope) {
    if (syntax.kind == Syntax::Kind::Index || (syntax.kind == Syntax::Kind::Unary && syntax.text == "*")) {
        return isDeclaredAsHandle(syntax.operands[0], scope);
    }
    if (syntax.kind == Syntax::Kind::Name) {
        const Dwarf_Die entry = names::resolve(scope, syntax.text).entry;
        return entry.addr != nullptr && leadsToHandleType(entry);
    }
    if (syntax.kind != Syntax::Kind::Member) {
        return false;
    }
    const Operand whole = compileOperand(syntax.operands[0], scope);
    return whole.object && findInLineage(ownerOf(whole, syntax.text), [&syntax](const Object& part) {
               return std::ranges::any_of(childrenOf(part.type), [&syntax](Dwarf_Die member) {
                   return nameOf(member) == syntax.text && leadsToHandleType(member);
               });
           });
}

} // namespace

bool namesMpiHandle(const std::string& text, const Scope& scope) {
    return scope.dialect() == Dialect::C && isDeclaredAsHandle(parse(text, Dialect::C), scope);
}

} // namespace stopline::expression
